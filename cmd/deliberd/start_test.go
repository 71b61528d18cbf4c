package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Bounds on the bytes that package initialization allocates. The test binary stands in
// for the program, so they include the variables of tests.
const (
	maxOwnInitBytes = 1 << 20
	maxInitBytes    = 6 << 20 // with all dependencies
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
	trace, err := versionProcess(t, "GODEBUG=inittrace=1,gctrace=1").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, trace)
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
		all += size
		if strings.HasPrefix(path, "github.com/deliberd/deliberd/") {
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

// Kinds and Queries panic on a wrong declaration, also of a deprecated form.
func TestEveryDeclaredMethodHasItsSchemas(t *testing.T) {
	methods := standard.Methods()
	check := func(name string, action bool, schema, result json.RawMessage) {
		m := methods[name]
		if !json.Valid(schema) || !json.Valid(result) || m.Action != action || !bytes.Equal(m.Schema(), schema) {
			t.Errorf("%s takes %s and returns %s, but is listed as %+v", name, schema, result, m)
		}
		delete(methods, name)
	}
	for _, m := range standard.Machines() {
		for _, k := range m.Kinds() {
			check(k.Name, true, k.Schema, k.Result)
		}
		for _, q := range m.Queries() {
			check(q.Name, false, q.Schema, q.Result)
		}
	}
	for name := range methods {
		t.Errorf("%s is neither a kind nor a query", name)
	}
}

// BenchmarkStart runs `deliberd version`. On a busy machine, cpu-ms/op is steadier than the time.
func BenchmarkStart(b *testing.B) {
	var cpu time.Duration
	for b.Loop() {
		cmd := versionProcess(b)
		if err := cmd.Run(); err != nil {
			b.Fatal(err)
		}
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(cpu.Seconds()*1000/float64(b.N), "cpu-ms/op")
}
