//go:build unix

package gate_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/machine"
)

const lossPolicy = `server: coding-agents
git: {}
secrets: ["*token"]
otherwise: defer
rules:
  - {tools: [read], paths: ["**/diary.md"], then: deny}
  - {tools: ["*"], does: [publish, destroy], agora: {voters: [ada]}}
`

func TestAnApproverSeesWhatWouldBeLost(t *testing.T) {
	c, home := newCluster(t, 1), gittree.At(t, t.TempDir())
	home.Repository("shop")
	home.Write("shop/notes.md", "mine\n")
	home.Write("shop/diary.md", "mine\n")
	audit := must(gate.OpenAudit(home.Path("audit")))
	defer audit.Close()
	rules, meanwhile := lossPolicy, func() {}
	// call returns the reason and the change that ada has approved.
	call := func(tool string, input map[string]any, wantCode string) string {
		t.Helper()
		g := must(gate.New(gate.Config{
			Policy: must(policy.Parse([]byte(rules))), Client: c.as("eve", client.Proven()), Audit: audit,
		}))
		var asked struct {
			Subject string
			Call    struct {
				Reason    string
				Arguments map[string]json.RawMessage
			} `json:"tool_call"`
		}
		approve := func(string) {
			if lines := bytes.Split(must(os.ReadFile(home.Path("audit"))), []byte("\n")); asked.Subject == "" {
				must(0, json.Unmarshal(lines[len(lines)-2], &asked))
				meanwhile()
				c.vote(t, asked.Subject, "ada:yes")
			}
		}
		payload := agentcall.Payload{Session: "one", Dir: home.Path("shop"), Tool: tool, Input: input}
		err := g.Guard(t.Context(), payload.Call("claude-code", ""), approve,
			func([]*gate.Decision) gate.Ending { return takeover.Unknown })
		if refusal, refused := machine.IsRefusal(err); (err == nil) != (wantCode == "") || refused && refusal.Code != wantCode {
			t.Fatalf("%v: %v, want %q", input, err, wantCode)
		}
		return asked.Call.Reason + string(asked.Call.Arguments["change"])
	}
	write := func(file, content, wantCode string) string {
		t.Helper()
		return call("Write", map[string]any{"file_path": file, "content": content}, wantCode)
	}

	for _, text := range []string{"ls\n", "export GH_TOKEN=s3cret\ngit push origin HEAD:main\n"} {
		write("sync.sh", text, gate.CodeDeferred)
		home.Write("shop/sync.sh", text)
	}
	sync := map[string]any{"command": "bash sync.sh"}
	if seen := call("Bash", sync, ""); !strings.Contains(seen, "HEAD:main") || strings.Contains(seen, "s3cret") {
		t.Errorf("of the script, ada sees %s", seen)
	}
	for file, shown := range map[string]bool{"notes.md": true, "diary.md": false} {
		if seen := write(file, "x\n", ""); !strings.Contains(seen, "untracked") || strings.Contains(seen, "-mine") != shown {
			t.Errorf("of %s, ada sees %s", file, seen)
		}
	}
	viaServer := map[string]any{"path": "notes.md", "content": "x\n"}
	if seen := call("mcp__fs__write_file", viaServer, ""); seen != `git could not restore "notes.md" (untracked, 5 bytes)` {
		t.Errorf("of an MCP tool, ada sees %s", seen)
	}
	viaServer["token"] = "s3cret"
	if seen := call("mcp__fs__write_file", viaServer, ""); seen != "" {
		t.Errorf("of a call with secrets, ada sees %s", seen)
	}

	meanwhile = func() { home.Write("shop/sync.sh", "git push origin HEAD:next\n") }
	call("Bash", sync, "change_differs")
	meanwhile = func() { home.Write("shop/notes.md", "more\n") }
	write("notes.md", "x\n", "change_differs")
	must(0, os.Chtimes(home.Path("shop/notes.md"), time.Time{}, time.Now().Add(-time.Minute)))
	meanwhile = func() { home.Write("shop/notes.md", "MORE\n") } // of the same size
	call("Bash", map[string]any{"command": "rm notes.md"}, "change_differs")
	home.Repository("shop/clone")
	meanwhile = func() { must(0, os.Chtimes(home.Path("shop/clone/.git"), time.Time{}, time.Now().Add(time.Minute))) }
	if seen := call("Bash", map[string]any{"command": "rm -rf clone"}, ""); !strings.Contains(seen, "clone/.git") {
		t.Errorf("of a repository, ada sees %s", seen)
	}
	meanwhile = func() { home.Write("shop/.env", "TARGET=production\n") }
	home.Write("shop/.env", "TARGET=staging\n")
	call("Bash", map[string]any{"command": ". ./.env; npm publish"}, "change_differs")
	for _, command := range []string{"commit --allow-empty -m more", "branch old", "branch copy", "reset HEAD~1"} {
		home.Git("shop", command)
	}
	meanwhile = func() { home.Git("shop", "branch -D copy") } // which leaves old as the only ref to its commit
	call("Bash", map[string]any{"command": "git branch -D old; npm publish"}, "change_differs")
	home.Write("shop/db/0.sql", "DROP TABLE a;\n")
	for i, line := range []string{"cat db/*.sql | psql", `for f in db/*.sql; do psql < "$f"; done`, "rm db/*.sql"} {
		meanwhile = func() {}
		call("Bash", map[string]any{"command": line}, "")
		meanwhile = func() { home.Write(fmt.Sprintf("shop/db/%d.sql", i+1), "DROP TABLE b;\n") } // the glob finds it
		call("Bash", map[string]any{"command": line}, "change_differs")
	}
	home.Write("shop/dist/app.js", "\n")
	rules = strings.Replace(rules, "rules:\n", "rules:\n  - {tools: [read], paths: [\"**/notes.md\"], agora: {voters: [ben]}}\n", 1)
	for _, file := range []string{"diary.md", "notes.md"} { // which other rules deny or hold
		meanwhile = func() { home.Link("shop/dist/"+file+".js", "shop/"+file) }
		call("Bash", map[string]any{"command": "npm publish < dist/" + file + ".js"}, "change_differs")
		must(0, os.Remove(home.Path("shop/dist/"+file+".js")))
	}
	home.Write("keys/id", "s3cret\n")
	rules += fmt.Sprintf("protect: [%q]\n", home.Path("keys"))
	meanwhile = func() { must(0, os.Symlink(home.Path("keys/id"), home.Path("shop/dist/more.js"))) }
	call("Bash", map[string]any{"command": "npm publish dist/*.js"}, gate.CodeDenied)

	rules = strings.Replace(rules, "git: {}\n", "", 1)
	call("Bash", sync, gate.CodeDeferred)
	write("notes.md", "x\n", gate.CodeDeferred)
}
