package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// Blocks that begin with ```sh are commands that readers are told to run.
var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")

// follow runs the commands of documents, one after the other, as their readers do,
// who work in the clone: here in an empty folder, with free ports, and on a busy machine.
func follow(t *testing.T, docs ...string) string {
	t.Helper()
	return followWith(t, nil, docs...)
}

// followWith is follow with further environment variables.
func followWith(t *testing.T, env []string, docs ...string) string {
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
		if len(found) == 0 {
			t.Fatalf("%s has no block of commands", doc)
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
	ports := func() string {
		return fmt.Sprintf(" --http 127.0.0.1:%d --listen /ip4/127.0.0.1/tcp/%d", freeport.Find(t), freeport.Find(t))
	}
	commands := strings.NewReplacer(
		"init lab", "init lab"+ports(), "monday.backup restored", "monday.backup restored"+ports(), "@b.invitation b", "@b.invitation b"+ports(),
		"hook install claude-code", fmt.Sprint("hook install claude-code --http 127.0.0.1:", freeport.Find(t)),
		"go run ./cmd/deliberd dev --demo --exit", bin+" dev --demo --exit --http 127.0.0.1:0 --timeout 2m",
		"go build -o deliberd ./cmd/deliberd", "ln -sf "+bin+" deliberd", // linked once for all documents
		"NODE=http://127.0.0.1:7700\n", "NODE=$(grep -o 'http://[0-9.:]*' lab/deliberd.yaml | head -1)\n",
		"127.0.0.1:7700", "127.0.0.1:0", "./deliberd ", "./deliberd --timeout 2m ", " examples/", " "+root+"/examples/",
	).Replace(withExamplesBuilt(t, script.String()))
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", commands)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		lab, _ := os.ReadFile(filepath.Join(dir, "lab.log"))
		t.Fatalf("%v\n%s\nlab.log:\n%s", err, out, lab)
	}
	return string(out)
}

// withExamplesBuilt replaces the commands that build an example program by links to one build.
func withExamplesBuilt(t *testing.T, script string) string {
	t.Helper()
	for _, example := range []struct {
		output, source string
		build          func() (string, error)
	}{{"notes-server", "./examples/gate/notes", buildNotes}, {"lab/safety", "examples/agents/safety/main.go", buildSafety}} {
		if command := "go build -o " + example.output + " " + example.source; strings.Contains(script, command) {
			bin, err := example.build()
			if err != nil {
				t.Fatal(err)
			}
			script = strings.ReplaceAll(script, command, "ln -sf "+bin+" "+example.output)
		}
	}
	return script
}

// These pages share the cluster of getting-started.md.
func TestTheCommandsOfTheReadmeAndTheFirstGuidesWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "README.md", "docs/start/getting-started.md")
	for page, wanted := range map[string][]string{
		"README.md": {"fast path", "conflict path", "all nodes agree: true", "done and dissolved"},
		"getting-started.md": {"approved, 2 yes and 1 no", "wrote plan", "agora.resolved", `"pump A" by ada`,
			"running  [1 2 3 4]", "Find two hours next week"},
	} {
		for _, want := range wanted {
			if !strings.Contains(out, want) {
				t.Errorf("the commands of %s do not print %q", page, want)
			}
		}
	}
	if strings.Contains(out, "all nodes agree: false") {
		t.Error("the demo's nodes disagree")
	}
	if t.Failed() {
		t.Log(out)
	}
}

func TestTheCommandsOfTheDeliberaticGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/protocols/deliberatic.md")
	for _, want := range []string{"0.27, above τ 0.15", "conflict: gap within tau", "deliberatic.certified"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

// The table in deliberatic.md must show what the program computes for the page's graph.
func TestTheWorkedStrengthsAreTheComputedOnes(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join(repository, "docs/protocols/deliberatic.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, graph, _ := strings.Cut(string(page), "<< 'END'\n")
	graph, _, _ = strings.Cut(graph, "END\n")
	var out bytes.Buffer
	if code := run(t.Context(), []string{"semantics", "-"}, strings.NewReader(graph), &out, &out); code != cli.ExitDone {
		t.Fatalf("semantics exited with %d, want 0:\n%s", code, &out)
	}
	rows := regexp.MustCompile(`(?m)^\| ([A-E]) \| (\S+) \| (\S+) \| (\S+) \| (\S+) \| .+ \| (\S+) \|$`).FindAllStringSubmatch(string(page), -1)
	if len(rows) != 5 {
		t.Fatalf("the table has %d arguments, want 5", len(rows))
	}
	for _, row := range rows {
		id, value, width, weight, rho, sigma := row[1], row[2], row[3], row[4], row[5], row[6]
		if given := fmt.Sprintf(`{"id": %q, "evidence": [{"value": %s, "width": %s}]`, id, value, width); !strings.Contains(graph, given) {
			t.Errorf("the table has %s, but the graph does not:\n%s", given, graph)
		}
		if computed := fmt.Sprintf(`(?m)^%s .* \Q%s\E +\Q%s\E +\S+ +\Q%s\E +exact$`, id, weight, rho, sigma); !regexp.MustCompile(computed).Match(out.Bytes()) {
			t.Errorf("the table gives %s w = %s, ρ = %s and σ = %s, but the program prints:\n%s", id, weight, rho, sigma, &out)
		}
	}
}

func TestTheCommandsOfTheConstitutionGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/protocols/constitution.md")
	for _, want := range []string{"pass  An ordinary position passes", "changed boundary budget", `version 1 of "Harbour operations" was ratified by operator`, "(missing_facts)", "(constitution_violated)",
		"token_budget <= 0.9 * task.allocated_tokens", "preference", "+0.12", "two thirds of the participants, a human's review (no-way-back, people)",
		"the review of operator", "certified by"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheReputationGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/protocols/reputation.md")
	for _, want := range []string{"rejected the winner", "vindicated  operator", "vindicated  6.0"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheEvidenceGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/protocols/evidence.md")
	for _, want := range []string{"VINDICATED", "ben", "proven", `"pump A" by ada`, `the verdict proved wrong; the correct answer is "pump B"; vindicated: ben`, "dissent vindicated",
		"wrote  pump.pdf", "wrote  pump.csv", `"traceId":"4bf92f3577b34da6a3ce929d0e0e4736"`, `"name":"deliberatic.fast"`} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheAPIGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/connect/api.md", `"deploy":"4.2.0"`, `"code":-32001`, `"code":"token_missing"`, "event: agora.proposed")
}
