package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestATypingMistakeGetsOneLineWithASuggestion(t *testing.T) {
	s := newShell(t)
	for line, meant := range map[string]string{
		"stauts":                      "deliberd status",
		"STATUS":                      "deliberd status",
		"stauts --wait 1m":            "deliberd status",
		"stauts --help":               "deliberd status",
		"--as kim inbx":               "deliberd inbox",
		"agoras":                      "deliberd agora",
		"consti":                      "deliberd constitution",
		"hlep":                        "deliberd help",
		"delegate":                    "deliberd agora delegate",
		"agora vot":                   "deliberd agora vote",
		"agora vot a/b no --reason x": "deliberd agora vote",
		"dev stpo --dir lab":          "deliberd dev stop",
		"gate iint":                   "deliberd gate init",
		"backup verfy saved":          "deliberd backup verify",
		"help stauts":                 "deliberd help status",
		"help agora vot":              "deliberd help agora vote",
		"help al":                     "deliberd help all",
		"status --wiat 1m":            "--wait",
		"status --feild=ready":        "--field",
		"status -json":                "--json",
		"--jsno agora list":           "--json",
	} {
		suggestion := "did you mean `" + meant + "`?"
		code, out, errs := s.run(strings.Fields(line)...)
		if code != cli.ExitUsage || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, suggestion) {
			t.Errorf("%s: exit %d, want one line with %q:\n%s%s", line, code, suggestion, out, errs)
		}
		code, out, errs = s.run(append(strings.Fields(line), "--json")...)
		var answer struct{ Error struct{ Code, Fix string } }
		err := json.Unmarshal([]byte(errs), &answer)
		if code != cli.ExitUsage || out != "" || err != nil || answer.Error.Code != "usage" || answer.Error.Fix != suggestion {
			t.Errorf("%s --json: exit %d:\n%s%s", line, code, out, errs)
		}
	}
}

func TestAnUnknownWordWithoutASuggestionSaysWhereTheListIs(t *testing.T) {
	s := newShell(t)
	for line, want := range map[string]string{
		"nonsense": "deliberd help all", "help nonsense": "deliberd help all", "agora nonsense": "deliberd agora --help",
	} {
		if text := s.fails(cli.ExitUsage, "usage", strings.Fields(line)...); !strings.Contains(text, want) {
			t.Errorf("%s: %s", line, text)
		}
	}
}

func TestExecSuggestsAFlagAndKeepsItsOwnExitCode(t *testing.T) {
	code, _, errs := newShell(t).run("exec", "--polcy", "p.yaml", "--", "true")
	if code != 125 || !strings.Contains(errs, "did you mean `--policy`?") {
		t.Errorf("exit %d: %s", code, errs)
	}
}
