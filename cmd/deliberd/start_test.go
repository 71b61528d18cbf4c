package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// Bounds on the bytes that package initialization allocates. The test binary stands in
// for the program, so they include the variables of tests, but not the libraries that only tests link.
const (
	maxOwnInitBytes = 640 << 10
	maxInitBytes    = 3968 << 10 // with all dependencies; the JSON Schema library's metaschemas take 1,660 KiB
)

// versionProcess prepares `deliberd version` with the collector's default settings.
func versionProcess(t testing.TB, env ...string) *exec.Cmd {
	t.Helper()
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(bin, "version")
	cmd.Env = append(append(os.Environ(), "GOGC=", "GOMEMLIMIT="), env...)
	return cmd
}

func TestTheProgramAllocatesLittleAtStartAndCollectsNoGarbage(t *testing.T) {
	testmode.E2E(t)
	// A sync.Pool keeps its buffers for each processor, so with several the total would depend on the scheduler.
	trace, err := versionProcess(t, "GODEBUG=inittrace=1,gctrace=1", "GOMAXPROCS=1").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, trace)
	}
	linked, err := os.ReadFile(filepath.Join(home, "dependencies.txt"))
	if err != nil {
		t.Fatal(err)
	}
	var own, all int
	var largest strings.Builder
	for line := range strings.Lines(string(trace)) {
		if strings.HasPrefix(line, "gc ") {
			t.Errorf("the command collected garbage: %s", line)
		}
		var path string
		var at, clock float64
		var size int
		if _, err := fmt.Sscanf(line, "init %s @%f ms, %f ms clock, %d bytes", &path, &at, &clock, &size); err != nil {
			continue
		}
		host, _, _ := strings.Cut(path, "/")
		isOwn, isStandard := strings.HasPrefix(path, "github.com/deliberd/deliberd/"), !strings.Contains(host, ".")
		isListed := bytes.Contains(linked, []byte("\t"+strings.ReplaceAll(path, "%2e", ".")+"\n"))
		if !isOwn && !isStandard && !isListed {
			continue
		}
		all += size
		if isOwn {
			own += size
		}
		if size > 50<<10 {
			fmt.Fprintf(&largest, "%8d %s\n", size, path)
		}
	}
	report := fmt.Sprintf("initialization allocates %d bytes, %d of them in this module; the largest packages:\n%s", all, own, &largest)
	if own == 0 || own > maxOwnInitBytes || all > maxInitBytes {
		t.Fatalf("%swant at most %d and %d: build values on first use (sync.OnceValue, lazyregexp)", report, maxInitBytes, maxOwnInitBytes)
	}
	t.Log(report)
}

func TestEveryLazyPatternCompiles(t *testing.T) {
	if lazyregexp.CompileAll() == 0 {
		t.Error("the program declares no pattern")
	}
}

// Kinds and Queries panic on a wrong declaration, also of a former form.
func TestEveryDeclaredMethodHasItsSchemas(t *testing.T) {
	methods := standard.Methods()
	check := func(name string, action bool, schema, result json.RawMessage) {
		m := methods[name]
		if !json.Valid(schema) || !json.Valid(result) || m.Action != action || !bytes.Equal(m.Schema(), schema) {
			t.Errorf("%s takes %s and returns %s, but is listed as %+v", name, schema, result, m)
		}
		delete(methods, name)
	}
	machines, err := standard.New(nil, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range machines.Kinds() {
		check(k.Name, true, k.Schema, k.Result)
	}
	for _, q := range machines.Queries() {
		check(q.Name, false, q.Schema, q.Result)
	}
	for name := range methods {
		t.Errorf("%s is neither a kind nor a query", name)
	}
}

func TestTheHookAndVersionBuildOnlyTheirOwnCommandButAdviseWithAll(t *testing.T) {
	whole := &app{&cli.App{}}
	all := whole.root()
	for _, args := range [][]string{{"hook", "run", "codex"}, {"version"}} {
		part := &app{&cli.App{}}
		root := part.rootFor(args)
		if n := len(root.Commands()); n != 1 {
			t.Errorf("%v builds %d top-level commands, want 1", args, n)
		}
		got, _, _ := root.Find(args)
		want, _, _ := all.Find(args)
		if got.UsageString() != want.UsageString() {
			t.Errorf("%v has the usage\n%s\nbut among all commands\n%s", args, got.UsageString(), want.UsageString())
		}
		const advice = "answer with agora.vote"
		if typed := part.Typed(advice); typed != whole.Typed(advice) || !strings.Contains(typed, "`deliberd agora vote`") {
			t.Errorf("%v gives the advice %q", args, typed)
		}
	}
}
