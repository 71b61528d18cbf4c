package mutate

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

const (
	source = "package p\n\nfunc One() int {\n\treturn 1\n}\n"
	tests  = `package p
import ("os/exec"; "testing")
func TestOne(t *testing.T) { if One() != 1 { t.Fail() } }
func TestBlind(t *testing.T) { One() }
func TestBroken(t *testing.T) { t.Fail() }
func TestSkipped(t *testing.T) { t.Skip() }
func TestProgram(t *testing.T) { if exec.Command("go", "test", "-vet=off", "-run=TestOne").Run() != nil { t.Fail() } }
`
)

// module writes a module, and a mutant that replaces its statement "return 1".
func module(t *testing.T, source, statement string) (root string, mutants []Mutant) {
	t.Helper()
	root = t.TempDir()
	patch := "Fault: Not one.\nCheck: test ./p\n\n--- a/p/p.go\n+++ b/p/p.go\n@@ -4 +4 @@\n-\treturn 1\n+\t" + statement + "\n"
	files := map[string]string{"go.mod": "module m\ngo 1.26\n", "p/p.go": source, "p/p_test.go": tests, "m.patch": patch}
	for name, text := range files {
		if err := writeFile(filepath.Join(root, name), []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	return root, load(t, root)
}

func load(t *testing.T, paths ...string) []Mutant {
	t.Helper()
	mutants, err := Load(paths...)
	if err != nil || len(mutants) == 0 {
		t.Fatalf("no mutants in %v: %v", paths, err)
	}
	return mutants
}

func TestAPatchFollowsItsLinesOnlyWhileTheyAreUnique(t *testing.T) {
	testmode.E2E(t)
	for text, want := range map[string]string{
		"// Moved.\n\n" + source:                      "One() int {\n\treturn 2",
		source + "func Twin() int {\n\treturn 1\n}\n": "several places",
		strings.Replace(source, "1", "+1", 1):         "does not apply",
	} {
		root, mutants := module(t, text, "return 2")
		if got := fmt.Sprint(mutants[0].apply(root)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}

func TestAMutantIsCaughtOnlyByATestThatPassesWithoutIt(t *testing.T) {
	testmode.E2E(t)
	for _, c := range []struct {
		statement, test, want string
		judged                bool
	}{
		{"return 2", "TestBlind|TestOne", "caught: TestOne", true},
		{"return 2", "TestProgram", "caught: TestProgram", true},
		{"return 2", "TestBlind", "NOT CAUGHT: survived", true},
		{"return 2", "TestBroken", "NOT CAUGHT: the unchanged code fails too", true},
		{"return 2", "TestSkipped|TestMisspelled", "NOT CAUGHT: no test", false},
		{"return two", "TestOne", "NOT CAUGHT: ./p does not compile", false},
		{"go panic(0); select {}", "TestOne", "NOT CAUGHT: the tests of ./p end with", false},
	} {
		root, mutants := module(t, source, c.statement)
		trials, err := Run(t.Context(), root, mutants, 1, func(ctx context.Context, trial *Trial) error {
			return trial.Tests(ctx, "./p", c.test)
		})
		if len(trials) != 1 || !strings.HasPrefix(trials[0].outcome(), c.want) {
			t.Fatalf("%+v: %s%v", c, Table(trials), err)
		}
		if (err == nil) != trials[0].Caught() || (err == nil || isJudgment(err)) != c.judged {
			t.Errorf("%+v: the run ends with %v", c, err)
		}
	}
}

func TestPartsHoldEveryMatchingMutantOnce(t *testing.T) {
	all := []Mutant{{Name: "a"}, {Name: "x"}, {Name: "b"}, {Name: "c"}}
	for part, want := range map[string]string{"1/2": "ac", "2/2": "b", "4/4": "", "0/2": "", "3/2": "", "a/b": ""} {
		chosen, err := Select(all, "[a-c]", part)
		got := ""
		for _, m := range chosen {
			got += m.Name
		}
		if got != want || (err != nil) != (want == "") {
			t.Errorf("part %s is %q, want %q: %v", part, got, want, err)
		}
	}
}

func TestOnlyTheRowsOfMutantsThatRanChange(t *testing.T) {
	all := []Mutant{{Name: "ran"}, {Name: "skipped"}, {Name: "omitted"}, {Name: "redefined"}}
	var earlier []*Trial
	for _, m := range all {
		earlier = append(earlier, &Trial{Mutant: m, Finding: "earlier"})
	}
	all[3].Fault = "Another."
	now := []*Trial{{Mutant: all[0], Err: errors.New("two\nlines")}, {Mutant: all[1], Err: ErrSkipped}}
	got := updated("Before.\n"+Table(earlier)+"After.\n", all, now)
	if want := "Before.\n" + Table([]*Trial{now[0], earlier[1], earlier[2]}) + "After.\n"; got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
