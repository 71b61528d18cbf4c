package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/constitution"
)

// constitutions copies the example's files into the shell's folder.
func constitutions(t *testing.T) *shell {
	t.Helper()
	s := newShell(t)
	if err := os.CopyFS(".", os.DirFS(filepath.Join(home, "..", "..", "examples", "constitution"))); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAConstitutionIsChecked(t *testing.T) {
	s := constitutions(t)
	golden(t, "constitution_check", s.ok("constitution", "check", "v1.yaml"))
	golden(t, "constitution_check_json", s.ok("constitution", "check", "v1.yaml", "--json"))
	s.in = "name: x\nversion: 1\n"
	golden(t, "constitution_check_empty", s.ok("constitution", "check", "-"))
	text := strings.Replace(string(readFile(t, "v1.yaml")), "consent.explicit", "consent.explicite", 1)
	golden(t, "constitution_misspelt", s.fails(cli.ExitRefused, constitution.CodeUnknownFact, "constitution", "check", s.write("typo.yaml", text)))
	s.fails(cli.ExitUsage, "usage", "constitution", "check", "missing.yaml")
}

func TestConstitutionsAreCompared(t *testing.T) {
	s := constitutions(t)
	golden(t, "constitution_diff", s.ok("constitution", "diff", "v1.yaml", "v2.yaml"))
	golden(t, "constitution_diff_json", s.ok("constitution", "diff", "v1.yaml", "v2.yaml", "--json"))
	if out := s.ok("constitution", "diff", "v1.yaml", "v1.yaml"); out != "no changes\n" {
		t.Error(out)
	}
	for _, files := range [][2]string{{"cases.yaml", "v1.yaml"}, {"v1.yaml", "cases.yaml"}} {
		if text := s.fails(cli.ExitRefused, constitution.CodeSameID, "constitution", "diff", files[0], files[1]); !strings.HasPrefix(text, "error: cases.yaml: line ") {
			t.Error(text)
		}
	}
}

func TestAConstitutionIsTestedAgainstCases(t *testing.T) {
	s := constitutions(t)
	golden(t, "constitution_test", s.ok("constitution", "test", "v1.yaml", "--case", "cases.yaml"))
	cases := strings.Replace(string(readFile(t, "cases.yaml")), "token_budget: 950", "token_budget: 850", 1)
	code, out, errs := s.run("constitution", "test", "v1.yaml", "--case", s.write("wrong.yaml", cases))
	if code != cli.ExitRefused {
		t.Errorf("exit %d", code)
	}
	golden(t, "constitution_test_differs", out+errs)
	s.fails(cli.ExitUsage, "usage", "constitution", "test", "v1.yaml")
	s.fails(cli.ExitRefused, constitution.CodeUnknownFact, "constitution", "test", "v2.yaml", "--case", "cases.yaml")
}
