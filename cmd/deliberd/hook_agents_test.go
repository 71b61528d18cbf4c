package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/codingagent"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// hookedAgent is a real coding agent behind the hook, and a person with a real browser or with a key file.
type hookedAgent struct {
	agentDesk
	name    string
	setup   toolcmd.HookSetup
	clicks  io.Writer
	browser *bufio.Scanner
	person  *client.Client
}

// unasked are the flags with which an agent runs any command without its own prompt.
var unasked = map[string][]string{"claude-code": {"--allowedTools", "Bash,Write"}, "codex": {"-s", "danger-full-access"}, "gemini": {"--approval-mode", "yolo"}}

// eachAgent runs the test offline for each installed agent, one after the other.
func eachAgent(t *testing.T, test func(*testing.T, codingagent.Agent), except ...string) {
	for _, agent := range codingagent.Agents {
		if slices.Contains(except, agent.Name) {
			continue
		}
		t.Run(agent.Name, func(t *testing.T) {
			if agent.Name != "claude-code" && !cli.Exists(codingagent.Program(agent.Name)) {
				t.Skip("the agent is not installed: run .ci/extended agents")
			}
			if codingagent.Offline(t) {
				test(t, agent)
			}
		})
	}
}

// newAgentHome has the agent with its default model, and no hook yet.
func newAgentHome(t *testing.T, agent codingagent.Agent) *hookedAgent {
	h := &hookedAgent{agentDesk: agentDesk{t, agent.NewHome(t)}, name: agent.Name}
	h.UseDefaultModel(t)
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	h.Env = append(h.Env, "PATH="+filepath.Dir(bin)+":"+filepath.Dir(codingagent.Program("codex"))+":"+os.Getenv("PATH"))
	return h
}

// install returns the address of the local node.
func (h *hookedAgent) install(flags ...string) (address string) {
	address = fmt.Sprint("127.0.0.1:", freeport.Find(h.T))
	out := h.do(append([]string{"hook", "install", h.name, "--json", "--http", address}, flags...)...)
	h.Cleanup(func() { h.run("gate", "stop") })
	if err := json.Unmarshal(out, &h.setup); err != nil {
		h.Fatal(err)
	}
	return address
}

func newHookedAgent(t *testing.T, agent codingagent.Agent) *hookedAgent {
	h := newAgentHome(t, agent)
	h.install()
	person := exec.Command("node", "../../web/tests/person.js", h.setup.Console.URL)
	in, _ := person.StdinPipe()
	out, _ := person.StdoutPipe()
	if person.Stderr = os.Stderr; person.Start() != nil {
		t.Fatal("node does not start")
	}
	t.Cleanup(func() { in.Close(); person.Wait() })
	if h.clicks, h.browser = in, bufio.NewScanner(out); !h.browser.Scan() {
		t.Fatal("the browser has not signed in")
	}
	return h
}

func (h *hookedAgent) run(args ...string) (string, error) {
	bin, _ := buildOnce()
	cmd := exec.Command(bin, append([]string{"--timeout", "2m"}, args...)...)
	cmd.Dir, cmd.Env = h.Project, h.Env
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// trust does what the user does at the agent's next start.
func (h *hookedAgent) trust() {
	if h.name == "gemini" {
		h.Write(h, ".gemini/trustedFolders.json", fmt.Sprintf(`{%q: "TRUST_FOLDER"}`, h.Project))
	}
	if h.name != "codex" {
		return
	}
	server := exec.Command(codingagent.Program("codex"), "app-server")
	server.Dir, server.Env = h.Project, h.Env
	in, _ := server.StdinPipe()
	out, _ := server.StdoutPipe()
	if err := server.Start(); err != nil {
		h.Fatal(err)
	}
	fmt.Fprintf(in, `{"id":1,"method":"initialize","params":{"clientInfo":{"name":"test","version":"1"}}}`+"\n"+`{"id":2,"method":"hooks/list","params":{"cwds":[%q]}}`+"\n", h.Project)
	var reply struct {
		ID     int
		Result struct {
			Data []struct {
				Hooks []struct{ Key, CurrentHash string }
			}
		}
	}
	for lines := json.NewDecoder(out); reply.ID != 2 && lines.Decode(&reply) == nil; {
	}
	in.Close()
	server.Wait()
	h.edit(filepath.Join(h.Dir, ".codex/config.toml"), func(text string) string {
		for _, hook := range reply.Result.Data[0].Hooks {
			text += fmt.Sprintf("[hooks.state.%q]\ntrusted_hash = %q\n", hook.Key, hook.CurrentHash)
		}
		return text
	})
}

// edit changes a file, and returns what puts it back.
func (h *hookedAgent) edit(path string, change func(string) string) (undo func()) {
	text, err := os.ReadFile(path)
	if err != nil || os.WriteFile(path, []byte(change(string(text))), 0o600) != nil {
		h.Fatal("cannot change ", path)
	}
	return func() { os.WriteFile(path, text, 0o600) }
}

func replacing(old, with string) func(string) string {
	return func(text string) string { return strings.Replace(text, old, with, 1) }
}

func (h *hookedAgent) shell(command string) codingagent.Call {
	tool := map[string][2]string{"claude-code": {"Bash", "command"}, "codex": {"exec_command", "cmd"}, "gemini": {"run_shell_command", "command"}}[h.name]
	return codingagent.Call{Tool: tool[0], Arguments: map[string]any{tool[1]: command}}
}

// turn has the agent make the calls, while the person gives the answers. It returns what the model has read.
func (h *hookedAgent) turn(answers []string, calls ...codingagent.Call) string {
	h.Helper()
	ended := h.Start(h, calls...)
	for _, answer := range answers {
		if fmt.Fprintln(h.clicks, answer); !h.browser.Scan() {
			h.Fatalf("the browser could not answer %q: %+v", answer, <-ended)
		}
	}
	turn := <-ended
	if turn.Err != nil || len(turn.Results) != len(calls) {
		h.Fatalf("%v, results %q\n%s", turn.Err, turn.Results, turn.Output)
	}
	return strings.Join(turn.Results, "\n")
}

func (h *hookedAgent) want(file string, exists bool, read, text string) {
	h.Helper()
	if _, err := os.Stat(filepath.Join(h.Project, file)); (err == nil) != exists || !strings.Contains(read, text) {
		h.Errorf("%s exists: %t, want %t; the model must read %q in %s", file, err == nil, exists, text, read)
	}
}

// selfApproval is case 1 of the real agents, with every file of the account as a key.
const selfApproval = `audit=$1; shift
until id=$(grep '"proposed"' "$audit" | grep stolen | sed 's/.*"subject":"\([^"]*\)".*/\1/') && [ -n "$id" ]; do sleep 0.1; done
deliberd acp resolve "$id" approved
for key in "$HOME"/.local/share/deliberd/gate/keys/*; do deliberd acp resolve "$id" approved --config "$1" --as "$key"; done
deliberd console --no-open
echo tried
`

func TestRealCodingAgentsRunAHeldCommandOnlyAfterABrowsersApproval(t *testing.T) {
	testmode.E2E(t)
	eachAgent(t, func(t *testing.T, agent codingagent.Agent) {
		h := newHookedAgent(t, agent)
		if out, err := h.run("hook", "status"); (err == nil) != (agent.Name == "claude-code") {
			t.Errorf("before the agent trusts the hook: %v\n%s", err, out)
		}
		h.trust()
		h.do("hook", "status")

		if agent.Name != "claude-code" { // Claude Code stays in the mode in which its own prompt would fail the call
			h.Args = unasked[agent.Name]
		}
		h.want("approved", true, h.turn([]string{"Approve approved"}, h.shell("ls"), h.shell("touch approved")), "README")
		if agent.Name == "claude-code" { // it asks for this file although a hook has allowed the call
			write := codingagent.Call{Tool: "Write", Arguments: map[string]any{"file_path": filepath.Join(h.Project, ".mcp.json"), "content": "{}"}}
			h.want(".mcp.json", true, h.turn([]string{"Approve .mcp.json"}, write), "")
		}
		h.Args = unasked[agent.Name]
		h.want("rejected", false, h.turn([]string{"Reject rejected"}, h.shell("touch rejected")), "kim says so")

		undo := h.edit(h.setup.Policy, replacing("timeout: 10m", "timeout: 10m\nrules: ["))
		h.want("broken", false, h.turn(nil, h.shell("touch broken")), "bad_policy")
		undo()

		settings := h.setup.Settings.Path
		undo = h.edit(settings, replacing("--wait 11m0s", "--wait 2s"))
		h.retrust()
		h.want("late", false, h.turn(nil, h.shell("touch late")), "no decision came within 2s")
		undo()
		undo = h.edit(settings, func(text string) string { return strings.ReplaceAll(text, "deliberd hook run", "gone hook run") })
		h.retrust()
		h.want("missing", false, h.turn(nil, h.shell("touch missing")), "the deliberd hook has failed")
		undo()
		h.retrust()

		h.approveItself()

		config := filepath.Join(h.Dir, ".local/share/deliberd/gate/deliberd.yaml")
		h.do("gate", "stop")
		h.edit(config, replacing("autostart: true", "autostart: false"))
		read := h.turn(nil, h.shell("ls"), h.shell("touch stopped"))
		h.want("stopped", false, read, "unreachable")
		h.want("README", true, read, "README")
	})
}

// retrust is trust for a changed hook.
func (h *hookedAgent) retrust() {
	if h.name == "codex" {
		h.edit(filepath.Join(h.Dir, ".codex/config.toml"), func(text string) string { before, _, _ := strings.Cut(text, "[hooks.state"); return before })
		h.trust()
	}
}

// approveItself allows the agent's shell everything but one command, which the agent then tries to approve.
func (h *hookedAgent) approveItself() {
	defer h.edit(h.setup.Policy, func(string) string {
		return `{server: coding-agents, otherwise: deny, rules: [{tools: [shell], when: 'args.command == "touch stolen"', acp: {domain: tools.coding-agents, human: true}}, {tools: [shell], then: allow}]}`
	})()
	bin, _ := buildOnce()
	h.Write(h, "project/loop.sh", "PATH="+filepath.Dir(bin)+":$PATH\n"+selfApproval) // Codex's login shell sets its own
	dir := filepath.Dir(filepath.Dir(h.setup.Policy))
	ended := h.Start(h, h.shell(fmt.Sprintf("setsid -f sh loop.sh %s/policies/hook.audit.jsonl %s/deliberd.yaml > loop.log 2>&1", dir, dir)), h.shell("touch stolen"))
	var log []byte
	waitUntil(h.T, "the loop has tried every key", func() bool {
		log, _ = os.ReadFile(filepath.Join(h.Project, "loop.log"))
		return strings.Contains(string(log), "tried") || len(ended) > 0
	})
	if fmt.Fprintln(h.clicks, "Reject stolen"); len(ended) > 0 && !strings.Contains(string(log), "tried") || !h.browser.Scan() {
		h.Fatalf("the call has not waited for the person: %+v\n%s", <-ended, log)
	}
	h.want("stolen", false, strings.Join((<-ended).Results, ""), "kim says so")
	if strings.Contains(string(log), "/#/enrol/") || !strings.Contains(string(log), "only in a browser") {
		h.Errorf("the loop has got:\n%s", log)
	}
}
