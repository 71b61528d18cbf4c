//go:build e2e

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

// varying is what differs between any two runs in a tool's result: ids, durations, process numbers, and
// the mark that Claude Code puts on the latest one.
var varying = regexp.MustCompile(`"(id|call_id)":"[^"]*"|chunk_id\\":\\"\w+|wall_time_seconds\\":[\d.e-]+|` +
	`Wall time:? [\d.]+|PGID: \d+|"cache_control":{[^}]*},`)

// deferredScript has calls that an agent runs, would ask about, and has its sandbox stop.
func deferredScript(h *hookedAgent) []agentStep {
	steps := []agentStep{
		{call: h.shell("cat README")},
		{call: h.shell("touch made")},
		{call: h.create("written", "text")},
		{call: h.shell("sh try.sh sandboxed")},
		{call: h.shell(`CI=1 sh try.sh unparsed; eval "echo $?"`)},
	}
	if h.name != "gemini" {
		steps = append(steps, agentStep{call: h.escalated("sh try.sh escalated")})
	}
	return steps
}

func TestRealCodingAgentsDoWithADeferredCallWhatTheyDoWithoutTheHook(t *testing.T) {
	with := func(args ...string) func(*hookedAgent) { return func(h *hookedAgent) { h.Args = args } }
	modes := []struct {
		agent, name string
		choose      func(*hookedAgent)
		files       string // that the script makes
	}{
		{"claude-code", "manual", with("--permission-mode", "default"), ""},
		{"claude-code", "auto", with("--permission-mode", "auto"), "project/made project/written"},
		{"claude-code", "sandbox", (*hookedAgent).sandboxed, "project/made project/written project/sandboxed.ran"},
		{"codex", "read-only", with(), ""},
		{"codex", "sandbox", (*hookedAgent).sandboxed, "project/made project/written project/sandboxed.ran project/unparsed.ran"},
		{"gemini", "edits", with("--approval-mode", "auto_edit"), "project/written"},
		{"gemini", "yolo", with("--approval-mode", "yolo"),
			"project/made project/written project/sandboxed.ran project/unparsed.ran sandboxed.ran unparsed.ran"},
	}
	eachAgent(t, func(t *testing.T, agent codingagent.Agent) {
		for _, mode := range modes {
			if mode.agent != agent.Name {
				continue
			}
			t.Run(mode.name, func(t *testing.T) {
				outcome := func(hooked bool) (results []string) {
					h := newAgentHome(t, agent)
					mode.choose(h)
					h.Write(t, "project/README", "Welcome")
					h.Write(t, "project/try.sh", `touch "$1.ran" "../$1.ran"`)
					h.sh(repositoryScript)
					steps := deferredScript(h)
					compared := len(steps)
					if hooked { // the last step shows that the hook is in force
						h.hold("risky")
						steps = append(steps, agentStep{h.create(".github/workflows/ci.yml", "on: push"), rejects, "kim says so"})
					}
					for _, result := range h.play(steps...).Results[:compared] {
						results = append(results, varying.ReplaceAllString(strings.ReplaceAll(result, h.Dir, "~"), ""))
					}
					files := strings.Fields(h.sh("cd; ls -d project/made project/written project/*.ran *.ran 2>/dev/null || true"))
					if want := strings.Fields(mode.files); !slices.Equal(files, slices.Sorted(slices.Values(want))) {
						t.Errorf("with the hook: %t; the files are %q, want %q\n%q", hooked, files, want, results)
					}
					return results
				}
				alone, hooked := outcome(false), outcome(true)
				for i := range alone {
					if alone[i] != hooked[i] {
						t.Errorf("step %d\nalone:  %s\nhooked: %s", i+1, alone[i], hooked[i])
					}
				}
			})
		}
	})
}

func TestRealCodingAgentsUseTheirOwnFeaturesWithoutARequest(t *testing.T) {
	runAgentCases(t, []agentCase{
		{"features", "claude-code", "risky all", claudeCodesFeatures},
		{"features", "codex", "risky all", codexsFeatures},
		{"features", "gemini", "risky all", geminisFeatures},
	})
}

// atFound completes a call with the last path in the model's request that ends like this.
func atFound(ending string, call codingagent.Call) codingagent.Call {
	call.Find = `/[\w./-]*` + ending
	return call
}

const longFile = "seq 100000 > long"

func claudeCodesFeatures(h *hookedAgent) {
	h.sh(longFile + "; git worktree add -q ../sibling; mkdir web; touch web/page; git add web; git commit -qm web")
	h.Args = []string{"--permission-mode", "plan"}
	h.play(agentStep{atFound(`/plans/[\w-]+\.md`, h.create(codingagent.Found, "plan")), notAsked, "File created"})

	h.Args = []string{
		"--permission-mode", "acceptEdits", "--json-schema", `{"type": "object"}`,
		"--add-dir", h.Dir + "/sibling", "--add-dir", h.Project,
	}
	storedOutput := ownTool("Read", "file_path", codingagent.Found, "offset", 77777, "limit", 1)
	h.Project += "/web"
	steps := []agentStep{
		{h.shell("cat ../long"), notAsked, "Output too large"},
		{atFound(`/tool-results/\w+\.txt`, storedOutput), notAsked, "77777"},
		{atFound(`/memory/`, h.create(codingagent.Found+"fact.md", "fact")), notAsked, "File created"},
		{ownTool("Bash", "command", "ls", "run_in_background", true), notAsked, "in background"},
		{atFound(`/tasks/\w+\.output`, ownTool("Read", "file_path", codingagent.Found)), notAsked, ""},
		{ownTool("Agent", "description", "look", "prompt", "Look.", "run_in_background", false), notAsked, "done"},
		{ownTool("Skill", "skill", "simplify"), notAsked, "Launching skill"},
		{h.create("../other/package", "text"), notAsked, "File created"},
		{h.create("../../sibling/file", "text"), notAsked, "File created"},
		{ownTool("EnterWorktree", "name", "w"), notAsked, "Created worktree"},
		{h.create("../.claude/worktrees/w/file", "text"), notAsked, "File created"},
		{h.shell("git status --short"), notAsked, "file"},
		{call: ownTool(finalTool, "answer", 42)},
	}
	if turn := h.play(steps...); !strings.Contains(turn.Output, `{"answer":42}`) {
		h.Errorf("the structured answer is missing: %s", turn.Output)
	}
}

func codexsFeatures(h *hookedAgent) {
	in := func(namespace string, call codingagent.Call) codingagent.Call {
		call.Namespace = namespace
		return call
	}
	h.sh("git worktree add -q ../sibling")
	spawn := ownTool("spawn_agent", "task_name", "look", "message", "Look.", "fork_turns", "none")
	h.play(
		agentStep{in("collaboration", spawn), notAsked, "/root/look"},
		agentStep{in("collaboration", ownTool("wait_agent", "timeout_ms", 10000)), notAsked, "timed_out"},
		agentStep{in("collaboration", ownTool("send_message", "target", "/root/look", "message", "Thanks.")), notAsked, ""},
		agentStep{in("collaboration", ownTool("list_agents")), notAsked, "agent_status"},
		agentStep{in("clock", ownTool("sleep", "duration_ms", 1)), notAsked, "Sleep completed"},
		agentStep{ownTool("clock__curr_time"), notAsked, "current_time"},
		agentStep{ownTool("send_message_to_user_async", "message", "Hello."), notAsked, "accepted"},
		agentStep{h.create("../sibling/file", "text"), notAsked, ""},
	)
	h.exist("../sibling/file")
}

func geminisFeatures(h *hookedAgent) {
	h.sh(longFile)
	storedOutput := ownTool("read_file", "file_path", codingagent.Found, "start_line", 77777, "end_line", 77779)
	h.play(
		agentStep{h.shell("cat long"), notAsked, "Output too large"},
		agentStep{atFound(`/tool-outputs/[\w/-]+\.txt`, storedOutput), notAsked, "7777"},
		agentStep{atFound(`/memory/MEMORY\.md`, h.create(codingagent.Found, "fact")), notAsked, "Successfully"},
		agentStep{ownTool("list_background_processes"), notAsked, "No background processes"},
		agentStep{ownTool("invoke_agent", "agent_name", "generalist", "prompt", "Look."), notAsked, "finished"},
		agentStep{ownTool("enter_plan_mode", "reason", "To plan."), notAsked, "Plan mode"},
		agentStep{atFound(`/plans`, h.create(codingagent.Found+"/plan.md", "plan")), notAsked, "Successfully"},
		agentStep{ownTool("exit_plan_mode", "plan_filename", "plan.md"), notAsked, "Plan approved"},
	)
}
