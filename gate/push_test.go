//go:build unix

package gate_test

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
)

const pushPolicy = `server: coding-agents
git: {}
secrets: [token]
otherwise: defer
rules:
  - {name: never, tools: [shell], commands: [dd], then: deny}
  - {name: ada, tools: [shell], does: [shared], takeover: true, standing: true, agora: {voters: [ada]}}
  - {name: ben, tools: [shell], does: [publish, destroy], standing: true, agora: {voters: [ben]}}
`

// pusher is an agent in a clone. Each rule of its policy has the name of its approver, who always says yes.
type pusher struct {
	gittree.Home
	t         *testing.T
	cluster   *cluster
	input     map[string]any       // besides the command
	meanwhile func(subject string) // runs before the yes
}

// call checks who is asked and how the call ends. It returns the arguments that the approver has seen.
func (p pusher) call(command, wantAsked, wantCode string) map[string]json.RawMessage {
	p.t.Helper()
	audit := must(gate.OpenAudit(p.Path("audit")))
	defer audit.Close()
	me := p.cluster.as("eve", client.Proven())
	g := must(gate.New(gate.Config{Policy: must(policy.Parse([]byte(pushPolicy))), Client: me, Audit: audit}))
	p.input["command"] = command
	call := agentcall.Payload{Session: "one", Dir: p.Path("shop"), Tool: "Bash", Input: p.input}.Call("codex", "")
	var asked struct {
		Rule, Subject string
		Call          struct{ Arguments map[string]json.RawMessage } `json:"tool_call"`
	}
	waiting := func(string) {
		before := asked.Subject
		lines := bytes.Split(must(os.ReadFile(p.Path("audit"))), []byte("\n"))
		if must(0, json.Unmarshal(lines[len(lines)-2], &asked)); asked.Subject != before {
			p.meanwhile(asked.Subject)
			p.cluster.vote(p.t, asked.Subject, asked.Rule+":yes")
		}
	}
	ran, code := false, ""
	err := g.Guard(p.t.Context(), call, waiting, func([]*gate.Decision) gate.Ending {
		ran = true
		return takeover.Unknown
	})
	if refusal, ok := machine.IsRefusal(err); ok {
		code = refusal.Code
	}
	if asked.Rule != wantAsked || code != wantCode || ran != (wantCode == "") {
		p.t.Fatalf("%s: asked %q, ran %t, %v; want %q and %q", command, asked.Rule, ran, err, wantAsked, wantCode)
	}
	return asked.Call.Arguments
}

func TestAnApprovalCoversExactlyOnePush(t *testing.T) {
	c := &cluster{Cluster: testcluster.Start(t, embedded.Config{Nodes: 1}), members: map[string]*client.Identity{}}
	must(0, demo.Cast(t.Context(), c.Cluster, c.members))
	p := pusher{gittree.New(t), t, c, map[string]any{"change": "nothing"}, func(string) {}}
	commit := func(string) { p.Git("shop", "commit --allow-empty -m more") }
	p.Git("origin.git", "init --bare -b main")
	p.Repository("shop")
	p.Git("shop", "remote add origin ../origin.git")
	p.Git("shop", "config push.default upstream")
	p.Git("shop", "push -u origin @:main @:draft")
	p.Git("shop", "branch -u origin/main")

	p.call("git push", "", gate.CodeDeferred)
	p.call("git commit -m x && git push", "", "push_separately")
	p.call("dd && git push", "", gate.CodeDenied)

	commit("")
	seen := p.call("git status && git push", "ada", "")
	var change toolcall.Change
	must(0, json.Unmarshal(seen["change"], &change))
	head := strings.TrimSpace(p.Git("shop", "rev-parse @"))
	if change.Held != "git push" || change.Pushes[0].Updates[0].New != head || seen["agent_change"] == nil {
		t.Errorf("the approver has seen %s", seen)
	}

	p.Write("shop/sync.sh", "git push origin HEAD:main\n")
	if seen := p.call("bash sync.sh", "ada", ""); !bytes.Contains(seen["change"], []byte(head)) {
		t.Errorf("of a script's push, the approver has seen %s", seen["change"])
	}
	p.Write("shop/sync.sh", "git push origin HEAD:discount\n")
	p.call("chmod +x sync.sh && ./sync.sh", "ben", "")

	busy := p
	busy.meanwhile = commit
	busy.call("git push", "ada", "change_differs")
	p.Git("shop", "remote add gone ../gone.git")
	busy.call("git push gone @:main", "ada", "change_differs")
	p.call("git push gone @:main", "ada", "")

	offers := &trial{lab: &lab{t: t}, c: c, extended: map[string]bool{}}
	p.meanwhile = func(subject string) {
		offers.subject = subject
		offers.accept("ada", false)
		offers.accept("ben", false)
	}
	p.call("git push origin @:discount", "ben", "")
	commit("")
	p.call("git push origin @:other", "", "")
	p.call("git push origin :draft", "ben", "")
	p.call("git push", "ada", "")
	p.call("git push", "ada", "") // she has been offered nothing

	p.input["token"] = "sesame"
	if seen := p.call("git push", "ada", ""); !bytes.HasPrefix(seen["change"], []byte(`"`+toolcall.HiddenPrefix)) {
		t.Errorf("a call with a secret shows %s", seen["change"])
	}
}

func TestNobodyIsAskedForAnApprovalThatWouldBeWasted(t *testing.T) {
	h := gittree.New(t)
	h.Repository("shop")
	h.Git("shop", "branch -M main")
	h.Git("shop", "tag v1")
	h.Git("shop", "remote add origin ../silent.git")
	h.Git("shop", "remote add fork ../fork.git")
	audit := must(gate.OpenAudit(h.Path("audit")))
	defer audit.Close()
	text := strings.NewReplacer("[shell], does", `["*"], does`,
		"git: {}", "git: {servers: [{id: git, repository: "+h.Path("silent.git")+"}]}").Replace(pushPolicy)
	g := must(gate.New(gate.Config{Policy: must(policy.Parse([]byte(text))), Audit: audit, DryRun: true}))
	for input, want := range map[string]string{
		"git push origin main":                  "--global",
		"git push origin v1":                    "--global",
		"git -c push.default=current push":      "--global",
		"git push origin main:topic":            "",
		"git push fork main":                    "",
		"deliberd exec -- git push origin main": "without `deliberd exec",
		`{}`:                                    "in the shell",
		`{"branch":"x","remoteBranch":"main"}`:  "in the shell",
		`{"branch":"topic"}`:                    "",
	} {
		p := agentcall.Payload{Dir: h.Path("shop"), Tool: "mcp__git__git_push"}
		if json.Unmarshal([]byte(input), &p.Input) != nil {
			p.Tool, p.Input = "Bash", map[string]any{"command": input}
		}
		result, _ := machine.IsRefusal(g.Guard(t.Context(), p.Call("codex", ""), nil, nil))
		got := string(must(json.Marshal(result)))
		if !strings.Contains(got, want) || strings.Contains(got, `"refusal"`) != (want != "") {
			t.Errorf("%s: %s, want %q", input, got, want)
		}
	}
}
