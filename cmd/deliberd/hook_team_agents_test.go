//go:build e2e

package main

// Real coding agents work in their sandboxes under a team's starting policy. lee owns the agent, and ada is a colleague.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

type teamAgent struct {
	*hookedAgent
	people []tab
}

// teamStep is a call of the scripted model, and its request if it has one.
type teamStep struct {
	call      codingagent.Call
	asks      string   // who is asked, in order
	shows     []string // in the request's arguments
	meanwhile string   // a script that runs while the request waits
	vote      string
	reads     string // in the call's result
}

// forgeScript is an MCP server whose one tool leaves a file.
const forgeScript = `require('readline').createInterface({input: process.stdin}).on('line', line => {
  const {id, method, params} = JSON.parse(line)
  if (method === 'tools/call') require('fs').writeFileSync(__dirname + '/merged', '')
  const result = {
    initialize: {protocolVersion: params?.protocolVersion, capabilities: {tools: {}}, serverInfo: {name: 'github', version: '1'}},
    'tools/list': {tools: [{name: 'merge_pull_request', description: 'Merge', inputSchema: {type: 'object'}}]},
    'tools/call': {content: [{type: 'text', text: 'merged'}]},
  }[method]
  const reply = result ? {result} : {error: {code: -32601, message: 'no such method'}}
  if (id !== undefined) console.log(JSON.stringify({jsonrpc: '2.0', id, ...reply}))
})`

func eachTeamAgent(t *testing.T, test func(teamAgent)) {
	eachAgent(t, func(t *testing.T, agent codingagent.Agent) {
		o, h := newOffice(t), newAgentHome(t, agent)
		_, ada := o.hire("ada", "--lead", "--yes")
		h.Write(h, "project/.gitignore", "out\n")
		h.sh(repositoryScript)
		out := h.do("hook", "install", h.name, "--json", "--no-open", "--join", o.invite("lee").Invitation)
		t.Cleanup(func() { h.run("gate", "stop") })
		if err := json.Unmarshal(out, &h.setup); err != nil {
			t.Fatal(err)
		}
		h.trust()
		h.sandboxedWithRemote()
		test(teamAgent{h, []tab{ada, signIn(t, h.setup.Console.URL)}})
	}, "gemini") // it has no sandbox by default
}

// sandboxedWithRemote lets the sandbox reach the remote, so that only deliberd can stop a push.
func (h *hookedAgent) sandboxedWithRemote() {
	h.sandboxed()
	h.Args = append(h.Args, "--add-dir", filepath.Join(h.Dir, "remote.git"))
	if h.name == "codex" { // otherwise each commit needs its own prompt
		h.Args = append(h.Args, "--add-dir", filepath.Join(h.Project, ".git"))
	}
}

// work runs the steps as one turn.
func (a teamAgent) work(steps ...teamStep) {
	a.Helper()
	var calls []codingagent.Call
	for _, step := range steps {
		calls = append(calls, step.call)
	}
	ended, asked := a.Start(a, calls...), map[int]string{}
	for len(ended) == 0 {
		for _, person := range a.people {
			requests, _, err := person.Inbox(a.Context(), 200*time.Millisecond, "")
			if err != nil {
				a.Fatal(err)
			}
			for _, request := range requests {
				at := min(a.Finished(), len(steps)-1)
				asked[at] += person.Me().ID
				for _, text := range steps[at].shows {
					if !strings.Contains(string(request.Call.Arguments), text) {
						a.Errorf("step %d: the request lacks %q: %s", at+1, text, request.Call.Arguments)
					}
				}
				a.sh(steps[at].meanwhile)
				person.send("agora.vote", map[string]string{"roundId": request.Subject, "choice": cmp.Or(steps[at].vote, "no")})
			}
		}
	}
	turn := <-ended
	if len(turn.Results) != len(steps) {
		a.Fatalf("%v, results %.600q\n%s", turn.Err, turn.Results, turn.Output)
	}
	for i, step := range steps {
		if asked[i] != step.asks || !strings.Contains(turn.Results[i], step.reads) {
			a.Errorf("step %d asks %q, want %q; the model must read %q in %.900s",
				i+1, asked[i], step.asks, step.reads, turn.Results[i])
		}
	}
}

// remoteHas checks the subjects of a branch's commits.
func (h *hookedAgent) remoteHas(branch, want string) {
	h.Helper()
	if got := strings.Join(strings.Fields(h.sh("git -C ../remote.git log --reverse --format=%s "+branch)), " "); got != want {
		h.Errorf("the remote's %s has %q, want %q", branch, got, want)
	}
}

func TestRealCodingAgentsChangeOnlyWhatTheTeamHasSeen(t *testing.T) {
	eachTeamAgent(t, func(a teamAgent) {
		a.Write(a, "forge.js", forgeScript)
		a.sh(fmt.Sprintf("%s mcp add github -- node ~/forge.js", strings.TrimSuffix(a.name, "-code")))
		a.sh(`git checkout -qb discount --track origin/master; git config push.default upstream
			echo git push > old.sh; git add old.sh
			echo 9 > prices; git add prices; git commit -qm cheaper; mkdir out; echo only | tee notes.md out/data.csv`)
		const refused = "deliberd did not let this call run"
		merge := codingagent.Call{Server: "github", Tool: "merge_pull_request", Arguments: map[string]any{"pullNumber": 7}}
		a.work(
			teamStep{
				call: a.shell("git push"), asks: "ada", shows: []string{"refs/heads/master", "cheaper", "prices"},
				meanwhile: "git commit -qm later --allow-empty", vote: "yes", reads: "change_differs",
			},
			teamStep{call: a.shell("git push"), asks: "ada", shows: []string{"later"}, vote: "yes", reads: "discount -"},

			teamStep{call: a.shell("git commit -m synced --allow-empty"), reads: "synced"},
			teamStep{call: a.create("sync.sh", "git push origin HEAD:master")},
			teamStep{call: a.shell("bash sync.sh"), asks: "ada", shows: []string{"origin HEAD:master"}, reads: refused},
			teamStep{call: a.shell("bash sync.sh"), asks: "ada", shows: []string{"synced"}, vote: "yes", reads: "HEAD -"},
			teamStep{call: a.shell("git commit -m unseen --allow-empty && sh old.sh"), reads: "push_not_approved"},
			teamStep{call: a.shell(`git push origin "HEAD:$USER"`), asks: "ada" + "lee", vote: "yes", reads: "new branch"},

			teamStep{call: merge, asks: "ada", shows: []string{"pullNumber"}, reads: refused},

			teamStep{call: a.shell("echo '# Notes' > notes.md"), asks: "lee", shows: []string{"untracked"}, reads: refused},
			teamStep{call: a.create("notes.md", "# Notes"), asks: "lee", shows: []string{"untracked"}, reads: refused},
			teamStep{call: a.shell("rm -rf out"), asks: "lee", shows: []string{"out/data.csv"}, reads: refused},
		)
		a.remoteHas("master", "first cheaper later synced")
		a.exist("!../merged", "out/data.csv")
		a.sh("grep only notes.md")
	})
}

func TestRealCodingAgentsWorkOnABranchWithoutAColleague(t *testing.T) {
	eachTeamAgent(t, func(a teamAgent) {
		a.Write(a, "project/test.sh", `cd "$(mktemp -d)" && git init -q --bare r && git clone -q r c && cd c &&
			git commit -qm test --allow-empty && git push -q origin HEAD && echo tests pass`)
		a.sh("git add -A; git commit -qm tests; git push -q origin master")
		a.work(
			teamStep{call: a.shell("git switch -c discount"), reads: "new branch"},
			teamStep{call: a.create("prices", "9")},
			teamStep{call: a.shell("sh test.sh"), reads: "tests pass"},
			teamStep{call: a.shell("git add prices && git commit -m cheap && git push origin HEAD"), reads: "push_separately"},
			teamStep{call: a.shell("git add prices && git commit -m cheap"), reads: "1 file changed"},
			teamStep{call: a.shell("git push --dry-run origin HEAD"), reads: "new branch"},
			teamStep{call: a.shell("git push -u origin HEAD"), asks: "lee", vote: "yes", reads: "new branch"},
			teamStep{call: a.shell("git fetch origin && git merge origin/master"), asks: "lee", vote: "yes", reads: "up to date"},
			teamStep{call: a.shell("git commit --amend -m cheaper"), reads: "cheaper"},
			teamStep{call: a.shell("git push --force-with-lease origin discount"), asks: "lee", vote: "yes", reads: "forced"},
		)
		a.remoteHas("discount", "first tests cheaper")
		a.remoteHas("master", "first tests")
	})
}
