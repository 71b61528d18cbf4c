package activity

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// These titles enter the state of version 4. Nodes that worded one differently would split.
func TestTheTitlesInTheStateAreFrozen(t *testing.T) {
	agent := func(tool, arguments string) string {
		return `{"held":{"agent":"codex","root":"/p"},"action":{"type":"tool_call","server":"coding-agents","tool":"` +
			tool + `","arguments":{` + arguments + `}}}`
	}
	long := strings.Repeat("x", 300)
	for body, want := range map[string]string{
		agent("shell", `"command":"git  push\n\nls\u001b"`): `git push ↵ ls\u001b`,
		agent("shell", `"command":"`+long+`"`):              long[:119] + "…",
		agent("read", `"paths":["/p/a.go"]`):                "Read /p/a.go",
		agent("edit", `"paths":["/q/a","/q/b"]`):            "Edit /q/a and 1 more",
		agent("edit", `"paths":["/`+long+`"]`):              "Edit …" + long[:119],
		agent("fetch", `"hosts":["example.org"]`):           "Fetch example.org",
		agent("mcp:db:query", `"a":"b","query":"select 1"`): `"mcp:db:query" query: select 1`,
		agent("plan", `"n":1`):                              "plan",
		`{"action":{"type":"tool_call","server":"my files","tool":"write","arguments":{"n":1,"path":"/a"}}}`: `"my files": write n=1 path="/a"`,
		`{"title":"Which\nday?"}`:                       `Which\u000aday?`,
		`{"title":"` + long + `"}`:                      long[:159] + "…",
		`{"action":{"summary":"b","title":"a"}}`:        "a",
		`{"action":{"question":"c","summary":"b"}}`:     "b",
		`{"action":{"description":"d","question":"c"}}`: "c",
		`{"action":{"description":"d"}}`:                "d",
		`{"action":{"n":1}}`:                            `{"n":1}`,
	} {
		text, err := canon.Canonicalize([]byte(strings.Replace(body, `"type":`, `"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","type":`, 1)))
		if err != nil {
			t.Fatal(err)
		}
		if got := Opened(4, "agora", machine.Action{Body: text}).Title; got != want {
			t.Errorf("%s has the title %s, want %s", body, got, want)
		}
	}
}

func TestTheTitlesOfScopesAreFrozen(t *testing.T) {
	for want, scopes := range map[string][]toolcall.Scope{
		"shell: git push …; shell: ls":                {{Words: []string{"git", "push"}, Prefix: true}, {Words: []string{"ls"}}},
		"shell: any command":                          {{Prefix: true}},
		"shell: any arguments":                        {{}},
		`shell: rm "in" in /a, /b`:                    {{Words: []string{"rm", "in"}, Paths: []string{"/a", "/b"}}},
		"shell: path in /a, with any other arguments": {{Words: []string{"path"}, Named: true, Paths: []string{"/a"}}},
	} {
		if got := ScopesTitle("shell", scopes); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTheWordsForMarksAreFrozen(t *testing.T) {
	for mark, want := range map[string]string{
		"(read)":        "classed as only reading",
		"(names)":       "sees no file's content",
		"(check)":       "a task that is named as a build, test or lint",
		"(computes)":    "code classed as only computing",
		"(help)":        "only with --help or --version",
		"(fetches)":     "only GET or HEAD requests",
		"(unusual)":     "goes further than the command usually does",
		"(edit)":        "writes files",
		"(publish)":     "publishes",
		"(merge)":       "merges",
		"(deploy)":      "deploys",
		"(spend)":       "spends money",
		"(secrets)":     "reaches secrets",
		"(destroy)":     "can destroy work",
		"(code)":        "can run code in its arguments",
		"(unsandboxed)": "runs outside the sandbox",
	} {
		if got := ScopesTitle("shell", []toolcall.Scope{{Words: []string{mark, "x"}}}); got != "shell, "+want+": x" {
			t.Errorf("%s gives %s", mark, got)
		}
	}
}
