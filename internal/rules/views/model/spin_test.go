package model

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// memoryLimit is what a search may use, in MiB.
const memoryLimit = 8192

// build is the directory of the compiled verifiers.
var build string

func TestMain(m *testing.M) {
	var err error
	if build, err = os.MkdirTemp("", "model-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	_ = os.RemoveAll(build)
	os.Exit(code)
}

// verifiers compile each model once, and return the program's path.
var verifiers = map[string]func() (string, error){
	"cluster":  compileOnce("cluster", "-O1"),
	"disk":     compileOnce("disk", "-O1"),
	"deadline": compileOnce("deadline", "-O1"),
	"epochs":   compileOnce("epochs", "-O0"),
	"trace":    compileOnce("trace", "-O0", "-DVECTORSZ=65536"),
}

func compileOnce(model string, flags ...string) func() (string, error) {
	return sync.OnceValues(func() (string, error) {
		dir := filepath.Join(build, model)
		if err := os.CopyFS(dir, os.DirFS(".")); err != nil {
			return "", err
		}
		// Each model has one process, so partial order reduction has nothing to do.
		gcc := []string{"gcc", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DPRINTF", fmt.Sprint("-DMEMLIM=", memoryLimit)}
		for _, command := range [][]string{
			{"spin", "-o2", "-a", model + ".pml"},
			append(append(gcc, flags...), "-o", "pan", "pan.c"),
		} {
			cmd := exec.Command(command[0], command[1:]...)
			cmd.Dir = dir
			if out, err := cmd.CombinedOutput(); err != nil {
				return "", fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, out)
			}
		}
		return filepath.Join(dir, "pan"), nil
	})
}

func needSpin(t *testing.T) {
	t.Helper()
	for _, program := range []string{"spin", "gcc"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("needs %s; on Debian: apt-get install spin gcc", program)
		}
	}
}

// definitions finds the lists of properties, mutants and goals in a model.
var (
	definitions = regexp.MustCompile(`(?m)^/\* (Properties|Mutants|Goals)\. \*/\n((?:#define .*\n)+)`)
	definition  = regexp.MustCompile(`#define (\w+) (\d+)`)
)

// name is a property, a mutant or a goal.
type name struct {
	list   string
	number int
}

// names are those of all models.
var names = sync.OnceValue(func() map[string]name {
	all := map[string]name{}
	files, _ := filepath.Glob("*.pml") // errs on a bad pattern only
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			panic(err)
		}
		for _, list := range definitions.FindAllStringSubmatch(string(text), -1) {
			for _, m := range definition.FindAllStringSubmatch(list[2], -1) {
				number, _ := strconv.Atoi(m[2]) // the pattern has only digits
				all[m[1]] = name{list[1], number}
			}
		}
	}
	return all
})

// search is one run of a verifier.
type search struct {
	model  string
	bounds string // as in "heads=3 generations=2"
	mutant string // empty: none
	target string // the only property or goal; empty: all properties
	input  string
	large  bool
}

// result is what a verifier has printed.
type result struct {
	found  string // the property that is violated, or the goal that is reached; empty: none
	states int
	cpu    time.Duration
	output string
}

var (
	foundLine  = regexp.MustCompile(`(?m)^found (\d+)$`)
	statesLine = regexp.MustCompile(`(?m)^ *([\d.e+]+) states, stored`)
	cutOff     = regexp.MustCompile(`Search not completed|depth too small|out of memory|MEMLIM|VECTORSZ`)
)

var errIncomplete = errors.New("the search has neither found its target nor visited every state")

// run errs unless the search has found something or was exhaustive.
func (s search) run(ctx context.Context) (result, error) {
	pan, err := verifiers[s.model]()
	if err != nil {
		return result{}, err
	}
	dir, err := os.MkdirTemp(build, "run-") // for the trail
	if err != nil {
		return result{}, err
	}
	cmd := exec.CommandContext(ctx, pan, s.limits()...)
	cmd.Dir, cmd.Stdin, cmd.Env = dir, strings.NewReader(s.input), s.settings()
	out, err := cmd.CombinedOutput()
	if err != nil {
		return result{}, fmt.Errorf("%w\n%s", err, out)
	}
	r, err := parse(string(out))
	r.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return r, err
}

// limits are the depth of the search, and the size of its hash table.
func (s search) limits() []string {
	switch {
	case s.model == "trace":
		return []string{"-n", "-m10", "-w10"}
	case s.large:
		return []string{"-n", "-m2000000", "-w26"}
	}
	return []string{"-n", "-m200000", "-w20"}
}

func (s search) settings() []string {
	return append(strings.Fields(s.bounds),
		fmt.Sprint("mutant=", names()[s.mutant].number), fmt.Sprint("target=", names()[s.target].number))
}

func parse(output string) (result, error) {
	r := result{output: output}
	if m := statesLine.FindStringSubmatch(output); m != nil {
		states, _ := strconv.ParseFloat(m[1], 64) // only for the log
		r.states = int(states)
	}
	if m := foundLine.FindStringSubmatch(output); m != nil {
		for text, n := range names() {
			if strconv.Itoa(n.number) == m[1] {
				r.found = text
				return r, nil
			}
		}
	}
	if !strings.Contains(output, "errors: 0\n") || cutOff.MatchString(output) {
		return r, fmt.Errorf("%w:\n%s", errIncomplete, output)
	}
	return r, nil
}

func (s search) must(t *testing.T) result {
	t.Helper()
	r, err := s.run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestASearchThatIsCutOffIsNoProof(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	pan, err := verifiers[resets.model]()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), pan, "-n", "-m30")
	cmd.Dir, cmd.Env = t.TempDir(), resets.settings()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parse(string(out)); !errors.Is(err, errIncomplete) {
		t.Errorf("a search of depth 30 counts as exhaustive:\n%s", out)
	}
}
