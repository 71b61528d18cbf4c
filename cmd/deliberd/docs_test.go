package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// Blocks that begin with ```sh are commands that readers are told to run.
var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")

// follow runs the commands of documents, one after the other, as their readers do,
// who work in the clone: here in an empty folder, with free ports, and on a busy machine.
func follow(t *testing.T, docs ...string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("starts processes")
	}
	var blocks [][][]byte
	for _, doc := range docs {
		text, err := os.ReadFile("../../" + doc)
		if err != nil {
			t.Fatal(err)
		}
		found := shellBlock.FindAllSubmatch(text, -1)
		if len(found) < 2 {
			t.Fatalf("%s has %d blocks of commands", doc, len(found))
		}
		blocks = append(blocks, found...)
	}
	var script bytes.Buffer
	script.WriteString("set -eu\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n")
	for _, b := range blocks {
		script.Write(b[1])
	}
	if _, err := exec.LookPath("curl"); err != nil && strings.Contains(script.String(), "curl ") {
		t.Skip("the commands use curl")
	}
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	commands := strings.NewReplacer(
		"go run ./cmd/deliberd dev --demo --exit", bin+" dev --demo --exit --http 127.0.0.1:0 --timeout 2m",
		"go build -o deliberd ./cmd/deliberd", "ln -sf "+bin+" deliberd", // linked once for all documents
		"go build -o notes-server", "go build -C "+root+" -o "+filepath.Join(dir, "notes-server"),
		"127.0.0.1:7700", "127.0.0.1:0", "./deliberd ", "./deliberd --timeout 2m ", " examples/", " "+root+"/examples/",
	).Replace(script.String())
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", commands)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		lab, _ := os.ReadFile(filepath.Join(dir, "lab.log"))
		t.Fatalf("%v\n%s\nlab.log:\n%s", err, out, lab)
	}
	return string(out)
}

func TestTheCommandsOfTheReadmeWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "README.md")
	for _, want := range []string{"approved, 2 yes and 1 no", "wrote plan", "agora.resolved", "fast path", "conflict path", "all nodes agree: true", "running  [1 2 3 4]", "gap", "done and dissolved", "Find two hours next week"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
	if strings.Contains(out, "all nodes agree: false") {
		t.Error("nodes disagree")
	}
}

func TestTheCommandsOfTheConstitutionGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/constitution.md", "docs/reputation.md")
	for _, want := range []string{"pass  An ordinary position passes", "changed boundary budget", `version 1 of "Harbour operations" was ratified by operator`, "(missing_facts)", "(constitution_violated)",
		"token_budget <= 0.9 * task.allocated_tokens", "preference", "+0.12", "two thirds of the participants, a human's review (no-way-back, people)",
		"the review of operator", "certified by", "rejected the winner", "vindicated  operator", "vindicated  6.0"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheEvidenceGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/evidence.md")
	for _, want := range []string{"VINDICATED", "ben", "proven", `"pump A" by ada`, "wrote  pump.pdf", "wrote  pump.csv", `"traceId":"4bf92f3577b34da6a3ce929d0e0e4736"`, `"name":"deliberatic.fast"`} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}
