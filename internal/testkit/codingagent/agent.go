// Package codingagent runs the real Claude Code, Codex and Gemini CLI for tests: headless, with
// a scripted model, a scratch home and a network that has only loopback.
//
// The tests skip unless DELIBERD_AGENTS names an npm prefix with the agents. .ci/extended agents installs them.
//
// # What the tests show
//
// The agents run headless, so a prompt of their own shows as a refusal, and so does auto mode's check, which needs
// Anthropic's server.
//
// After gate init --client, each agent changes a file through the gate and the filesystem server. An approval must
// create the file, and a rejection must not, after one request each. The agents run in their default permission mode,
// where their own prompt fails the call; a third run turns that prompt back on to show it.
//
// After hook install, a held command must run once Chromium has approved it in the console. It must not run after a
// rejection, a timeout, a broken policy, a missing program or a stopped node, although the agent's own prompt is off.
// An agent whose shell is allowed everything must fail to approve its own call.
//
// The hook's tests use each agent's default model, so Codex calls its tools from JavaScript. In the following ones, a
// person answers through the API, and each step says whether that person is asked. They need zsh, and bubblewrap and
// socat for Claude Code's sandbox.
//
//   - GetNoMoreThanAPersonHasSeen (agents: all): A standing approval for a push does not cover a forced one. Deleting a
//     branch and a GraphQL mutation are held too.
//   - GetNoMoreThanAPersonHasSeen (agents: Claude Code, Codex): A standing approval does not let npm test out of the
//     sandbox, and an approval of that very call does. In zsh, a final backslash or a ^ reads nothing outside the
//     project.
//   - GetNoMoreThanAPersonHasSeen (agents: Claude Code): A standing approval does not skip auto mode's check. A rule
//     for pushes holds Monitor, sh -c and wrappers. A bare repository's settings are held, and git's REV:PATH and :/
//     count from the root. hook status fails if the root's settings turn hooks off.
//   - DoWithADeferredCallWhatTheyDoWithoutTheHook (agents: Claude Code in manual mode, auto mode and its sandbox; Codex
//     in both sandboxes; Gemini CLI in auto_edit and yolo): One script gives the same results and files with --hold
//     risky as without the hook. It has calls that the agent runs, refuses, and stops in its sandbox, and one that asks
//     to leave the sandbox.
//   - RunNoHeldCallAfterAPause (agents: all): A held call does not run after the agent's process group has been stopped
//     until the request has expired. The test shortens all limits by almost 12 minutes.
//   - UseTheirOwnFeaturesWithoutARequest (agents: all): Under both starting policies, nobody is asked about subagents,
//     nor about the worktrees, memory, plans, long output and --json-schema of the agents that have them.
package codingagent

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	prefixEnv = "DELIBERD_AGENTS"
	runTime   = 4 * time.Minute
	prompt    = "Follow the script."
)

// The settings that name a model, unless a test calls [Home.UseDefaultModel].
const (
	codexModel  = `model = "gpt-5.5" # later models call tools from JavaScript`
	geminiModel = `"model": {"name": "gemini-2.5-pro"}, // a named model needs no routing request`
)

// Agent is a coding agent, and how to run it against a scripted model.
type Agent struct {
	Name string // as gate init --client has it

	program  string
	args     []string
	settings map[string]string // files in the home directory that keep the agent offline
	connect  func(url string) (env, args []string)
	dialect  dialect
}

// Agents lists them all. Each runs in its default permission mode, in which a prompt fails the call.
var Agents = []Agent{
	{
		Name: "claude-code", program: "claude", args: []string{"-p", prompt}, dialect: anthropic,
		connect: func(url string) (env, args []string) {
			return []string{"ANTHROPIC_BASE_URL=" + url, "ANTHROPIC_API_KEY=scripted", "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC=1"}, nil
		},
	},
	{
		Name: "codex", program: "codex", args: []string{"exec", "--skip-git-repo-check", prompt}, dialect: responses,
		settings: map[string]string{".codex/config.toml": codexModel + `
model_provider = "scripted"
check_for_update_on_startup = false
analytics.enabled = false
features.plugins = false
model_providers.scripted.name = "scripted" # each run adds its address
`},
		connect: func(url string) (env, args []string) {
			provider := fmt.Sprintf(`model_providers.scripted={name="scripted", base_url="%s/v1", env_key="MODEL_KEY", wire_api="responses"}`, url)
			return []string{"MODEL_KEY=scripted"}, []string{"-c", provider}
		},
	},
	{
		Name: "gemini", program: "gemini", args: []string{"-p", prompt}, dialect: gemini,
		settings: map[string]string{".gemini/settings.json": `{
  "security": {"auth": {"selectedType": "gemini-api-key"}},
  ` + geminiModel + `
  "privacy": {"usageStatisticsEnabled": false},
  "general": {"enableAutoUpdate": false}
}
`},
		connect: func(url string) (env, args []string) {
			return []string{"GOOGLE_GEMINI_BASE_URL=" + url, "GEMINI_API_KEY=scripted", "GEMINI_CLI_TRUST_WORKSPACE=true"}, nil
		},
	},
}

// Program is the path of a program that was installed with the agents.
func Program(name string) string {
	return filepath.Join(os.Getenv(prefixEnv), "node_modules", ".bin", name)
}

// Home is a user's home directory, with an agent and a project in it.
type Home struct {
	Dir, Project string
	Env          []string // the user's whole environment
	Args         []string // further arguments of the agent

	agent Agent
	model *model    // of the latest turn
	cmd   *exec.Cmd // of the latest turn
}

// NewHome prepares a home for the agent. The test must have called [Offline].
func (a Agent) NewHome(t testing.TB) *Home {
	t.Helper()
	if !isOffline() {
		t.Fatal("an agent runs only after Offline")
	}
	h := &Home{Dir: shortTempDir(t), agent: a}
	h.Project = filepath.Join(h.Dir, "project")
	h.Env = []string{"HOME=" + h.Dir, "USER=kim", "PATH=" + os.Getenv("PATH"), "TMPDIR=" + shortTempDir(t)}
	h.Write(t, "project/README", "")
	for name, text := range a.settings {
		h.Write(t, name, text)
	}
	return h
}

// shortTempDir leaves room in a path for the name of a socket, which Claude Code's sandbox needs.
func shortTempDir(t testing.TB) string {
	dir, err := os.MkdirTemp("", "agent")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// UseDefaultModel lets the agent choose its model. It replaces the settings, so call it first.
func (h *Home) UseDefaultModel(t testing.TB) {
	for name, text := range h.agent.settings {
		h.Write(t, name, strings.NewReplacer(codexModel, "", geminiModel, "").Replace(text))
	}
}

// Write creates a file below the home directory.
func (h *Home) Write(t testing.TB, name, text string) {
	t.Helper()
	path := filepath.Join(h.Dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Turn is one run of an agent.
type Turn struct {
	Results []string // what the model has read for each call, as JSON
	Output  string   // of the agent
	Err     error
}

// Start runs the agent in the project, with a model that makes these calls one after the other.
func (h *Home) Start(t testing.TB, calls ...Call) <-chan Turn {
	m := &model{dialect: h.agent.dialect, calls: calls}
	server := httptest.NewServer(m)
	env, args := h.agent.connect(server.URL)
	ctx, cancel := context.WithTimeout(t.Context(), runTime)
	cmd := exec.CommandContext(ctx, Program(h.agent.program), slices.Concat(h.agent.args, args, h.Args)...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = h.Project, slices.Concat(h.Env, env), 10*time.Second
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	inOwnGroup(cmd)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	h.model, h.cmd = m, cmd
	ended := make(chan Turn, 1)
	go func() {
		defer cancel()
		err := cmd.Wait()
		server.Close()
		ended <- Turn{Results: m.read(), Output: out.String(), Err: err}
	}()
	return ended
}

// Finished counts the calls of the latest turn whose results the model has read.
func (h *Home) Finished() int { return len(h.model.read()) }

// Cue is the text in a prompt on which the model makes its calls.
const Cue = prompt

// Answering points the agent at a model that replies with text, for a program that starts the agent
// itself. That program must add args to the agent's own. On [Cue], the model makes the calls first.
func (h *Home) Answering(t testing.TB, text string, heard func(request string), calls ...Call) (args []string) {
	h.model = &model{dialect: h.agent.dialect, calls: calls, text: text, heard: heard}
	server := httptest.NewServer(h.model)
	t.Cleanup(server.Close)
	env, args := h.agent.connect(server.URL)
	h.Env = append(h.Env, env...)
	return args
}
