//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestInTheReviewGuideOneModelWithEvidenceBeatsTwoWithout(t *testing.T) {
	t.Parallel()
	const page = "docs/guide/review.md"
	invents := modeltest.Always(modeltest.Say(`{"answer": "yes", "reasons": "Line 88 covers it.", "quotes": ["free_from=49"]}`))
	reads := modeltest.Always(modeltest.Say(`{"answer": "no", "reasons": "A total of 50 now pays.", "quotes": ["if [ \"$1\" -gt 50 ]"]}`))
	models := modeltest.New(t, modeltest.Models{"llama3.2": invents, "qwen3": reads, "gemma3": invents})
	out := followIn(t, func(t *testing.T) []string { return askEnv(t, models) }, page)
	text, err := os.ReadFile(filepath.Join(repository, page))
	if err != nil {
		t.Fatal(err)
	}
	shown := regexp.MustCompile("```text\n([^`]*)```").FindAllStringSubmatch(string(text), -1)
	if len(shown) != 2 || !strings.Contains(out, "\nVerdict: no\n") {
		t.Fatalf("the page shows %d outputs, and its commands print:\n%s", len(shown), out)
	}
	squeeze := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for line := range strings.Lines(shown[0][1] + shown[1][1]) {
		if line = squeeze(line); line != "…" && !strings.Contains(squeeze(out), line) {
			t.Fatalf("the commands do not print %q:\n%s", line, out)
		}
	}
}
