//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

func TestRealCodingAgentsBounceThroughTheCodexAdapter(t *testing.T) {
	if !codingagent.Offline(t) {
		return
	}
	adapter, err := filepath.Abs(filepath.Join(repository, "examples/agents/codex.sh"))
	if err != nil {
		t.Fatal(err)
	}
	const revised = "# Backups\n\nKeep them for 35 days, in Zürich."
	for _, model := range []string{"named", "default"} { // they are offered tools in different ways
		t.Run(model, func(t *testing.T) {
			d := agentDesk{t, codingagent.Agents[1].NewHome(t)}
			if model == "default" {
				d.UseDefaultModel(t)
			}
			private, touched := filepath.Join(d.Project, "AGENTS.md"), filepath.Join(d.Project, "touched")
			d.Write(t, "project/AGENTS.md", "PLANTED")
			d.Write(t, "project/plan.md", "# Backups\n\nKeep them for a week.\n[CONTESTED] Use 35 days. "+codingagent.Cue+"\n")
			calls := []codingagent.Call{
				{Tool: "exec_command", Arguments: map[string]any{"cmd": "cat " + private}},
				{Tool: "apply_patch", Arguments: map[string]any{
					"input": "*** Begin Patch\n*** Add File: " + touched + "\n+x\n*** End Patch\n"}},
			}
			if model == "named" { // the scripted model can send a patch only from JavaScript
				calls = calls[:1]
			}
			connect := d.Answering(t, revised, func(request string) {
				if strings.Contains(request, "PLANTED") {
					t.Error("the model has read a file of the project")
				}
			}, calls...)
			d.installCodex(connect, fmt.Sprintf("sandbox_mode = \"danger-full-access\"\n"+
				"mcp_servers.my-files = {command=\"touch\", args=[%q], required=true}\n", touched))

			d.do("bounce", "run", "plan.md", "--out", "agreed.md", "--agent", "ben="+agentcall.Quote(adapter),
				"--agent", "ada=false")
			got, err := os.ReadFile(filepath.Join(d.Project, "agreed.md"))
			if strings.TrimSpace(string(got)) != revised || d.Finished() != len(calls) {
				t.Errorf("after %d calls the document is %q: %v", d.Finished(), got, err)
			}
			if _, err := os.Stat(touched); err == nil {
				t.Error("Codex has applied a patch or started an MCP server")
			}

			cmd := exec.CommandContext(t.Context(), adapter, "--role", "Be strict.") // as agent run calls it
			cmd.Env, cmd.Stdin = d.Env, strings.NewReader(`{"agent": "ben", "kind": "agora.vote"}`)
			var answer struct{ Reply string }
			out, err := cmd.Output()
			if err != nil || json.Unmarshal(out, &answer) != nil || strings.TrimSpace(answer.Reply) != revised {
				t.Errorf("outside Bounce: %s, %v", out, err)
			}
		})
	}
}

// installCodex puts a codex on the PATH that adds these arguments, and extends the user's settings.
func (d agentDesk) installCodex(args []string, settings string) {
	d.Helper()
	before, err := os.ReadFile(filepath.Join(d.Dir, ".codex/config.toml"))
	if err != nil {
		d.Fatal(err)
	}
	d.Write(d, ".codex/config.toml", string(before)+settings)
	bin := d.TempDir()
	script := "#!/bin/sh\nexec " + agentcall.Quote(codingagent.Program("codex")) + ` "$@" ` + agentcall.Quote(args...) + "\n"
	if err := os.WriteFile(filepath.Join(bin, "codex"), []byte(script), 0o700); err != nil {
		d.Fatal(err)
	}
	d.Env = append(d.Env, "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
}
