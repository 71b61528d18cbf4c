package main

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestFieldPrintsOneValueOfTheResult(t *testing.T) {
	s := newShell(t)
	var version map[string]string
	s.json(&version, "version")
	for _, more := range [][]string{nil, {"--json"}} {
		if got := s.ok(append([]string{"version", "--field", "platform"}, more...)...); got != version["platform"]+"\n" {
			t.Errorf("with %v the field is %q, want %q", more, got, version["platform"])
		}
	}
	if got := s.ok("call", "--field", "0.action"); got != "true\n" && got != "false\n" {
		t.Errorf("a boolean in an array is printed as %q", got)
	}
}

func TestAMalformedFieldRunsNothing(t *testing.T) {
	s := newShell(t)
	for _, path := range []string{"", ".id", "items[0]"} {
		s.fails(cli.ExitUsage, "usage", "agent", "new", "ada", "--field", path)
	}
	if _, err := os.Stat("keys"); !os.IsNotExist(err) {
		t.Errorf("the command has run: %v", err)
	}
}

func TestAMissingFieldLosesNothing(t *testing.T) {
	s := newShell(t)
	text := s.fails(cli.ExitRefused, cli.CodeNoField, "agent", "new", "ada", "--field", "nonsense")
	_, printed, _ := strings.Cut(text, "\nresult: ")
	var result struct{ ID string }
	if err := json.Unmarshal([]byte(printed), &result); err != nil || result.ID != "ada" || !strings.Contains(text, "has the fields") {
		t.Errorf("the error lacks the result or its fields (%v):\n%s", err, text)
	}
	_, _, text = s.run("agent", "new", "ben", "--field", "nonsense", "--json")
	var answer struct {
		Error struct {
			Data struct {
				Fields []string
				Result struct{ ID string }
			}
		}
	}
	err := json.Unmarshal([]byte(text), &answer)
	if data := answer.Error.Data; err != nil || data.Result.ID != "ben" || !slices.Contains(data.Fields, "id") {
		t.Errorf("the JSON error lacks the result or its fields (%v):\n%s", err, text)
	}
}

func TestWithFieldAnErrorStaysOutOfTheOutput(t *testing.T) {
	newShell(t).fails(cli.ExitRefused, "no_identity", "peers", "--field", "0.node_id")
}
