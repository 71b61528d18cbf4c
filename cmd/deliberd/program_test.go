package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// programDir holds the programs that tests start. TestMain removes it.
var programDir string

// TestMain makes the test binary double as the program: started under the name
// deliberd, it runs main. No test has to link the program again.
func TestMain(m *testing.M) {
	if strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") == "deliberd" {
		main()
	}
	flag.Set("test.parallel", "8") // most of a test's time is waiting for processes
	os.Setenv("GOGC", "400")       // for the many short commands, which start a fifth faster
	var err error
	if programDir, err = os.MkdirTemp("", "deliberd-bin-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(programDir)
	os.Setenv("XDG_DATA_HOME", filepath.Join(programDir, "data")) // no test finds the developer's local node
	m.Run()
}

// buildOnce returns the path of the program, at no cost: see TestMain.
var buildOnce = sync.OnceValues(func() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	bin := filepath.Join(programDir, "deliberd"+strings.TrimPrefix(filepath.Ext(self), ".test"))
	// Not a symbolic link: the program starts itself again by the name of its executable.
	if os.Link(self, bin) == nil {
		return bin, nil
	}
	if out, err := exec.Command("cp", self, bin).CombinedOutput(); err != nil {
		return "", fmt.Errorf("copy the test binary: %w: %s", err, out)
	}
	return bin, nil
})

// buildHostile links the program with the tag byzantine.
var buildHostile = sync.OnceValues(func() (string, error) {
	bin := filepath.Join(programDir, "deliberd-byzantine")
	if out, err := exec.Command("go", "build", "-C", home, "-ldflags=-s -w", "-tags", "byzantine", "-o", bin, ".").CombinedOutput(); err != nil {
		return "", fmt.Errorf("build with the tag byzantine: %w: %s", err, out)
	}
	return bin, nil
})

// The example programs are linked once for all tests and guides.
var buildNotes, buildSafety = buildExample("gate/notes"), buildExample("agents/safety")

func buildExample(dir string) func() (string, error) {
	return sync.OnceValues(func() (string, error) {
		bin := filepath.Join(programDir, filepath.Base(dir))
		if out, err := exec.Command("go", "build", "-C", home, "-ldflags=-s", "-o", bin, "../../examples/"+dir).CombinedOutput(); err != nil {
			return "", fmt.Errorf("build examples/%s: %w: %s", dir, err, out)
		}
		return bin, nil
	})
}

// aloneEnv names the one test that this process runs for [ranAlone].
const aloneEnv = "DELIBERD_TEST_ALONE"

// ranAlone runs the calling test in parallel, in a process of its own, and
// returns true; in that process it returns false. Tests with a shell change the
// working directory and the environment, so a slow one would hold up all others.
func ranAlone(t *testing.T) bool {
	t.Helper()
	if os.Getenv(aloneEnv) == t.Name() {
		return false
	}
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=10m", fmt.Sprint("-update=", *update))
	cmd.Env = append(os.Environ(), aloneEnv+"="+t.Name())
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Fatalf("the test did not pass in its own process (%v):\n%s", err, out)
	}
	return true
}
