package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/codingagent"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// agentDesk is a person with a coding agent, and the filesystem server on their project.
type agentDesk struct {
	*testing.T
	*codingagent.Home
}

func (d agentDesk) do(args ...string) []byte {
	d.Helper()
	bin, err := buildOnce()
	if err != nil {
		d.Fatal(err)
	}
	var stderr strings.Builder
	cmd := exec.Command(bin, append([]string{"--timeout", "2m"}, args...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = d.Project, d.Env, &stderr
	out, err := cmd.Output()
	if err != nil {
		d.Fatalf("%q: %v\n%s%s", args, err, out, &stderr)
	}
	return out
}

// write has the agent write a file. The person gives this answer to every request of the gate.
func (d agentDesk) write(name, answer string) (result string, prompts int, written bool) {
	d.Helper()
	path, began := filepath.Join(d.Project, name), time.Now()
	call := codingagent.Call{Server: "secure-filesystem-server", Tool: "write_file", Arguments: map[string]any{"path": path, "content": "Ship on Monday."}}
	if strings.HasSuffix(d.Name(), "gemini") { // headless, it hides every tool that is named like its own write_file
		d.Write(d, "project/draft", "Ship on Monday.")
		call.Tool, call.Arguments = "move_file", map[string]any{"source": filepath.Join(d.Project, "draft"), "destination": path}
	}
	ended := d.Start(d, call)
	for len(ended) == 0 {
		var inbox struct{ Asks []struct{ Subject string } }
		if err := json.Unmarshal(d.do("agent", "inbox", "--json", "--wait", "1s", "--config", filepath.Join(d.Dir, ".local/share/deliberd/gate/deliberd.yaml")), &inbox); err != nil {
			d.Fatal(err)
		}
		for _, request := range inbox.Asks {
			if _, err := os.Stat(path); err == nil {
				d.Errorf("%s exists before the person has answered", name)
			}
			prompts++
			d.do("acp", "resolve", request.Subject, answer, "--note", "kim says so")
		}
	}
	turn := <-ended
	if turn.Err != nil || len(turn.Results) != 1 {
		d.Fatalf("%v, results %q\n%s", turn.Err, turn.Results, turn.Output)
	}
	d.Logf("%s, %.1f s: the model reads %s", name, time.Since(began).Seconds(), turn.Results[0])
	text, _ := os.ReadFile(path)
	return turn.Results[0], prompts, string(text) == "Ship on Monday."
}

func TestRealCodingAgentsWriteAFileAfterOnlyTheGatesPrompt(t *testing.T) {
	testmode.E2E(t)
	if !codingagent.Offline(t) {
		return
	}
	for _, agent := range codingagent.Agents {
		t.Run(agent.Name, func(t *testing.T) {
			d := agentDesk{t, agent.NewHome(t)}
			d.do("gate", "init", "--client", agent.Name, "--", codingagent.Program("mcp-server-filesystem"), d.Project)
			defer d.do("gate", "stop")

			if result, prompts, written := d.write("approved.md", "approved"); prompts != 1 || !written || !strings.Contains(result, "Successfully") {
				t.Errorf("after %d approvals, written: %t", prompts, written)
			}
			result, prompts, _ := d.write("rejected.md", "rejected")
			if _, err := os.Stat(filepath.Join(d.Project, "rejected.md")); prompts != 1 || !os.IsNotExist(err) {
				t.Errorf("after %d rejections, the file: %v", prompts, err)
			}
			if !strings.Contains(result, "kim says so") || strings.Contains(result, "proof") {
				t.Error("the model must read the objection, and not the proof")
			}

			d.askAgain()
			if _, prompts, written := d.write("asked-twice.md", "approved"); prompts != 0 || written {
				t.Errorf("the agent's own prompt does not stop a call, so this test cannot detect one: %d requests", prompts)
			}
		})
	}
}

// askAgain turns the agent's own prompt back on.
func (d agentDesk) askAgain() {
	for name, setting := range map[string][2]string{
		".claude/settings.json": {"mcp__secure", "mcp__other"},
		".codex/config.toml":    {"default_tools_approval_mode", "#"},
		".gemini/settings.json": {`"trust": true`, `"trust": false`},
	} {
		if text, err := os.ReadFile(filepath.Join(d.Dir, name)); err == nil {
			d.Write(d, name, strings.Replace(string(text), setting[0], setting[1], 1))
		}
	}
}
