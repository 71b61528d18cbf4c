package toolcall

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

var hooked = &machine.Held{Agent: "codex"}

func changing(tool, change string) Call {
	return Call{Server: "team", Tool: tool, Arguments: []byte(`{"change":` + change + `,"command":"make && git push"}`)}
}

func TestAHeadlineLeadsWithTheHeldPartAndKeepsTheCommand(t *testing.T) {
	long := strings.Repeat("x", 200)
	for change, want := range map[string]string{
		`{"held":"git  push"}`:      "git push — from: make && git push",
		`{"held":"make"}`:           "make && git push",
		`{"held":"a\n\u001b"}`:      `a ↵ \u001b — from: make && git push`,
		`{"held":"` + long + `"}`:   long[:79] + "… — from: make && git push",
		`{"held":"ls","unknown":1}`: "make && git push",
		`{"HELD":"ls"}`:             "make && git push",
		`{}`:                        "make && git push",
		`null`:                      "make && git push",
	} {
		call := changing("shell", change)
		if got := call.Headline(hooked); got != want || call.Title(hooked) != "make && git push" {
			t.Errorf("%s: headline %q, title %q", change, got, call.Title(hooked))
		}
	}
}

func TestAModelsArgumentIsNoChange(t *testing.T) {
	if changing("mcp:db:run", `{}`).Change(hooked) != nil || changing("shell", `{}`).Change(&machine.Held{}) != nil {
		t.Error("the argument of an MCP tool was read as git's facts")
	}
}

func TestASummaryNamesSharedRefsFirst(t *testing.T) {
	push := func(updates string) string { return `{"pushes":[{"updates":[` + updates + `]}]}` }
	for want, change := range map[string]string{
		"pushes 3 commits to main":    push(`{"ref":"refs/heads/main","commits":[{}],"more_commits":2}`),
		"creates tag v1":              push(`{"ref":"refs/tags/v1","old":"00"}`),
		"creates a with 1 commit":     push(`{"ref":"refs/heads/a","old":"00","commits":[{}]}`),
		`loses a\u000a and 4 more`:    `{"lost":[{"path":"a\n"}],"more_lost":4}`,
		"pushes to an unknown target": `{"pushes":[{"unknown":"why","updates":null}]}`,
		"loses 2 files":               `{"more_lost":2}`,
		"":                            `7`,

		`pushes to a at fork\u000a, pushes to a at an unnamed remote`: `{"pushes":[
			{"remote":"fork\n","url":"u","updates":[{"ref":"a"}]},{"url":"u","updates":[{"ref":"a"}]}]}`,

		"may drop commits and force-pushes to a": push(`{"ref":"a","forced":true}`),
		"drops 3 commits and force-pushes to a":  push(`{"ref":"a","forced":true,"dropped":[{}],"more_dropped":2}`),
		"deletes d, pushes to a, pushes to b and 1 more": push(
			`{"ref":"a"},{"ref":"b"},{"ref":"c"},{"ref":"d","new":"00","shared":true}`),
	} {
		if got := changing("shell", change).Change(hooked).Summary(); got != want {
			t.Errorf("%s: %q", change, got)
		}
	}
}
