package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// Blocks that begin with ```sh are commands that readers are told to run.
var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")

// preamble ends whatever a page has left running, also when one of its commands fails.
const preamble = `set -eu
top=$PWD
finish() {
  kill $(jobs -p) 2>/dev/null || true
  [ ! -d "$top/lab" ] || deliberd dev stop --dir "$top/lab" >/dev/null 2>&1 || true
  wait
}
trap finish EXIT
`

// installed returns a directory for the PATH, with a deliberd that allows for a busy machine.
func installed(t *testing.T, bin string) string {
	t.Helper()
	dir := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\nexec '%s' --timeout 2m \"$@\"\n", bin)
	if err := os.WriteFile(filepath.Join(dir, "deliberd"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}

// follow runs the commands of documents, one after the other, as their readers do,
// who work in the clone: here in an empty folder, with free ports, and on a busy machine.
func follow(t *testing.T, docs ...string) string {
	t.Helper()
	return followWith(t, nil, docs...)
}

// followWith is follow with further environment variables.
func followWith(t *testing.T, env []string, docs ...string) string {
	t.Helper()
	return followIn(t, func(*testing.T) []string { return env }, docs...)
}

// followIn is followWith for variables that name something that the commands change, such as a home directory.
// If the last release's guide has other commands, those run too, in an environment of their own.
func followIn(t *testing.T, environment func(*testing.T) []string, docs ...string) string {
	t.Helper()
	testmode.E2E(t)
	var current, released string
	for _, doc := range docs {
		current += commandsOf(t, doc)
		released += commandsOf(t, asReleased(doc))
	}
	if released != current {
		t.Run("as released", func(t *testing.T) { runCommands(t, environment(t), released) })
	}
	return runCommands(t, environment(t), current)
}

// commandsOf joins the blocks of commands in a document.
func commandsOf(t *testing.T, doc string) (commands string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, doc))
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range shellBlock.FindAllSubmatch(text, -1) {
		commands += string(block[1])
	}
	if commands == "" {
		t.Fatalf("%s has no block of commands", doc)
	}
	return commands
}

// runCommands returns the output of a script, all of whose commands must succeed.
func runCommands(t *testing.T, env []string, script string) string {
	t.Helper()
	for _, tool := range []string{"curl", "jq"} {
		if _, err := exec.LookPath(tool); err != nil && strings.Contains(script, tool+" ") {
			t.Skipf("the commands use %s", tool)
		}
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
	free := func() string { return fmt.Sprint(freeport.Find(t)) }
	commands := strings.NewReplacer(
		"init lab", "init lab"+ports(), "monday.backup restored", "monday.backup restored"+ports(), "@b.invitation b", "@b.invitation b"+ports(),
		"@e.invitation e", "@e.invitation e"+ports(), "@spare.invitation spare", "@spare.invitation spare"+ports(),
		"@third.invitation third", "@third.invitation third"+ports(), "@watcher.invitation watcher", "@watcher.invitation watcher"+ports(),
		"@$org.invitation $org", "@$org.invitation $org $([ $org = c ] && echo"+ports()+" || echo"+ports()+")",
		"127.0.0.1:7800", fmt.Sprint("127.0.0.1:", freeport.Find(t)), "tcp/7801", fmt.Sprint("tcp/", freeport.Find(t)),
		"tcp/7711", "tcp/"+free(), ":7712", ":"+free(), ":7713", ":"+free(), ":7714", ":"+free(),
		":7721", ":"+free(), ":7722", ":"+free(), ":7723", ":"+free(), ":7724", ":"+free(),
		"dev --detach", "dev --detach --http 127.0.0.1:0",
		"hook install claude-code", fmt.Sprint("hook install claude-code --http 127.0.0.1:", freeport.Find(t)),
		"go run ./cmd/deliberd dev --demo --exit", bin+" dev --demo --exit --http 127.0.0.1:0 --timeout 2m",
		"go build -o deliberd ./cmd/deliberd", "ln -sf "+bin+" deliberd", // linked once for all documents
		"NODE=http://127.0.0.1:7700\n", "NODE=$(grep -o 'http://[0-9.:]*' lab/deliberd.yaml | head -1)\n",
		"127.0.0.1:7700", "127.0.0.1:0", "./deliberd ", "./deliberd --timeout 2m ", " examples/", " "+root+"/examples/",
	).Replace(withExamplesBuilt(t, preamble+script))
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", commands)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+installed(t, bin)+string(os.PathListSeparator)+os.Getenv("PATH"))
	cmd.Env = append(cmd.Env, env...)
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

// wantGuideOutput runs the commands of a page and looks for each wanted string in
// their output, in which every run of white space counts as one space.
func wantGuideOutput(t *testing.T, page string, wanted ...string) {
	t.Helper()
	out := follow(t, page)
	words := strings.Join(strings.Fields(out), " ")
	for _, want := range wanted {
		if !strings.Contains(words, want) {
			t.Errorf("the commands of %s do not print %q; they print:\n%s", page, want, out)
		}
	}
}
