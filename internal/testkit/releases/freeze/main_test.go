package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestAReleaseIsNeverFrozenAgain(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	head, err := exec.CommandContext(t.Context(), "git", "rev-parse", "HEAD").Output()
	if err != nil {
		t.Skipf("this is no git checkout: %v", err)
	}
	out := t.TempDir()
	frozen := mkdir(out, fixturesDir, string(head[:7]))
	if err := freeze(t.Context(), "HEAD", options{out: out}); err == nil || !strings.Contains(err.Error(), "never frozen again") {
		t.Errorf("freezing HEAD again: got %v, want a refusal", err)
	}
	if written, err := os.ReadDir(frozen); err != nil || len(written) > 0 {
		t.Errorf("the release now holds %v (%v), want it unchanged", written, err)
	}
}
