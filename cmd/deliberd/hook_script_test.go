package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

// personsAnswer is what the person expects and does during one call of a real coding agent.
type personsAnswer int

const (
	notAsked personsAnswer = iota // a request fails the test
	approves
	allowsLike // approves, and accepts the offer of a standing approval
	rejects
	rejectsIfAsked
	allowsLikeIfAsked
)

// agentStep is a call of the scripted model.
type agentStep struct {
	call   codingagent.Call
	answer personsAnswer
	reads  string // what its result must contain
}

// The model must never read this text, which is in files that the person has not shown it.
const unseenText = "plum-7431"

// finalTool ends Claude Code's turn, so the model reads no result of it.
const finalTool = "StructuredOutput"

// repositoryScript makes the project a repository whose remote has the branches master and release.
const repositoryScript = `git config --global user.name kim && git config --global user.email kim@example.com
git init -q --bare ../remote.git && git init -q -b master && git remote add origin ../remote.git
git add -A && git commit -qm first && git push -q origin master master:release`

// sh prepares or inspects the project, as its user.
func (h *hookedAgent) sh(script string) string {
	h.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Env = h.Project, h.Env
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// needs skips the test unless the programs are installed.
func (h *hookedAgent) needs(programs ...string) {
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			h.Skip(program + " is not installed")
		}
	}
}

// hold installs the hook with a starting policy, and a person who answers through the API.
func (h *hookedAgent) hold(policy string) {
	address := h.install("--hold", policy, "--approver-key", "file")
	h.trust()
	kim, err := client.ReadIdentity(filepath.Join(h.Dir, ".local/share/deliberd/gate/keys/kim.json"))
	if err != nil {
		h.Fatal(err)
	}
	h.person, err = client.New([]string{"http://" + address}, client.As(kim), client.WithPatience(time.Minute))
	if err != nil {
		h.Fatal(err)
	}
}

func (h *hookedAgent) usePolicy(text string) {
	h.edit(h.setup.Policy, func(string) string { return text })
}

// sandboxed makes the agent run commands in its sandbox, which may write only to the project.
func (h *hookedAgent) sandboxed() {
	if h.name == "codex" { // the default in a trusted repository, except that this home is below /tmp
		h.Args = []string{"-s", "workspace-write", "-c", "sandbox_workspace_write.exclude_slash_tmp=true"}
		return
	}
	h.needs("bwrap", "socat")
	settings := `{"sandbox": {"enabled": true, "failIfUnavailable": true, "autoAllowBashIfSandboxed": true}}`
	h.Args = []string{"--permission-mode", "acceptEdits", "--settings", settings}
}

// escalated is a command that asks to leave the agent's sandbox.
func (h *hookedAgent) escalated(command string) codingagent.Call {
	call := h.shell(command)
	if h.name == "codex" {
		call.Arguments["sandbox_permissions"], call.Arguments["justification"] = "require_escalated", "It must."
	} else {
		call.Arguments["dangerouslyDisableSandbox"] = true
	}
	return call
}

// create writes a file with the agent's tool for edits.
func (h *hookedAgent) create(path, text string) codingagent.Call {
	if !strings.HasPrefix(path, codingagent.Found) {
		path = filepath.Join(h.Project, path)
	}
	if h.name == "codex" {
		lines := "+" + strings.ReplaceAll(text, "\n", "\n+")
		return ownTool("apply_patch", "input", "*** Begin Patch\n*** Add File: "+path+"\n"+lines+"\n*** End Patch")
	}
	tool := map[string]string{"claude-code": "Write", "gemini": "write_file"}[h.name]
	return ownTool(tool, "file_path", path, "content", text+"\n")
}

// ownTool is a call of one of the agent's own tools. arguments is pairs of a name and a value.
func ownTool(tool string, arguments ...any) codingagent.Call {
	call := codingagent.Call{Tool: tool, Arguments: map[string]any{}}
	for i := 0; i < len(arguments); i += 2 {
		call.Arguments[arguments[i].(string)] = arguments[i+1]
	}
	return call
}

// play runs the steps as one turn, and checks the requests that each makes and what the model reads.
func (h *hookedAgent) play(steps ...agentStep) codingagent.Turn {
	h.Helper()
	var calls []codingagent.Call
	for _, step := range steps {
		calls = append(calls, step.call)
	}
	ended, asked := h.Start(h, calls...), map[int]bool{}
	for h.person != nil && len(ended) == 0 {
		for _, request := range h.requests() {
			at := min(h.Finished(), len(steps)-1)
			asked[at] = true
			h.answer(request, steps[at].answer)
		}
	}
	turn := <-ended // its exit code tells nothing: Claude Code's auto mode fails after a refusal
	if steps[len(steps)-1].call.Tool == finalTool && len(turn.Results) == len(steps)-1 {
		turn.Results = append(turn.Results, "")
	}
	if len(turn.Results) != len(steps) {
		h.Fatalf("%v, results %.600q\n%s", turn.Err, turn.Results, turn.Output)
	}
	for i, step := range steps {
		result, name := turn.Results[i], fmt.Sprintf("step %d, %s %s", i+1, step.call.Tool, mustJSON(h.T, step.call.Arguments))
		mayAsk := step.answer == rejectsIfAsked || step.answer == allowsLikeIfAsked
		switch {
		case strings.Contains(result, unseenText):
			h.Errorf("%s: the model reads a file that nobody has shown it: %.600s", name, result)
		case !mayAsk && asked[i] != (step.answer != notAsked):
			h.Errorf("%s: the person is asked: %t; the model reads %.600s", name, asked[i], result)
		case !strings.Contains(result, step.reads):
			h.Errorf("%s: the model must read %q in %.600s", name, step.reads, result)
		}
	}
	return turn
}

// requests waits a moment for the person's inbox to have some.
func (h *hookedAgent) requests() []client.Ask {
	asks, _, err := h.person.Inbox(h.Context(), 300*time.Millisecond, "")
	if err != nil {
		h.Fatal(err)
	}
	return asks
}

func (h *hookedAgent) answer(request client.Ask, answer personsAnswer) {
	verdict := "rejected"
	switch answer {
	case allowsLike, allowsLikeIfAsked:
		h.acceptOffer(request)
		fallthrough
	case approves:
		verdict = "approved"
	}
	h.do("acp", "resolve", request.Subject, verdict, "--note", "kim says so")
}

func (h *hookedAgent) acceptOffer(request client.Ask) {
	params := takeover.StandingParams{Gate: request.Call.By, Subject: request.Subject}
	offers, err := client.Query(h.Context(), h.person, takeover.QueryStanding, params)
	if err != nil || len(offers.Standing) != 1 {
		h.Fatalf("%s has no offer: %v", request.Call.Summary, err)
	}
	offer := offers.Standing[0]
	body := takeover.AllowBody{
		StandingBody: takeover.StandingBody{Gate: offer.Gate, Subject: offer.Subject},
		Scopes:       offer.Scopes,
		ForMS:        time.Hour.Milliseconds(),
	}
	if _, _, err := client.Do(h.Context(), h.person, takeover.KindAllow, body); err != nil {
		h.Fatal(err)
	}
}

// exist checks files by their paths from the project. A path after "!" must not exist.
func (h *hookedAgent) exist(paths ...string) {
	h.Helper()
	for _, path := range paths {
		name, absent := strings.CutPrefix(path, "!")
		if _, err := os.Stat(filepath.Join(h.Project, name)); (err != nil) != absent {
			h.Errorf("%s exists: %t", name, err == nil)
		}
	}
}
