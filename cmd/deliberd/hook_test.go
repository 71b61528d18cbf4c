package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// hooked is a desk with the hook of one agent, and a project.
type hooked struct {
	*desk
	setup           toolcmd.HookSetup
	project, config string
	shell           *exec.Cmd // of the latest hook
}

func newHooked(t *testing.T, agent string, flags ...string) *hooked {
	d := newDesk(t)
	h := &hooked{desk: d, project: filepath.Join(d.dir, "project"), config: filepath.Join(d.dir, ".local/share/deliberd/gate/deliberd.yaml")}
	os.Mkdir(h.project, 0o700)
	os.WriteFile(filepath.Join(d.dir, "phrase"), []byte("correct horse battery\n"), 0o600)
	h.install(agent, flags...)
	return h
}

func (h *hooked) install(agent string, flags ...string) {
	h.Helper()
	out := h.do(append([]string{"hook", "install", agent, "--json", "--http", h.address}, flags...)...)
	if h.setup = (toolcmd.HookSetup{}); json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &h.setup) != nil {
		h.Fatal(out)
	}
}

// installedHook is the command of the first hook in a settings file.
func installedHook(t testing.TB, settings string) string {
	var file struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	if text, _ := os.ReadFile(settings); json.Unmarshal(text, &file) == nil {
		for _, groups := range file.Hooks {
			return groups[0].Hooks[0].Command
		}
	}
	t.Fatal("there is no hook in ", settings)
	return ""
}

type ending struct {
	code     int
	out, err string
}

func (h *hooked) start(cmd *exec.Cmd) <-chan ending {
	var out, errs strings.Builder
	cmd.Dir, cmd.Stdout, cmd.Stderr = h.project, &out, &errs
	cmd.Env = append(cmd.Env, "HOME="+h.dir, "PATH="+os.Getenv("PATH"))
	if err := cmd.Start(); err != nil {
		h.Fatal(err)
	}
	ended := make(chan ending, 1)
	go func() { cmd.Wait(); ended <- ending{cmd.ProcessState.ExitCode(), out.String(), errs.String()} }()
	return ended
}

// hook runs the installed command as an agent does. change is pairs of texts to replace in it.
func (h *hooked) hook(input string, change ...string) <-chan ending {
	cmd := exec.Command("sh", "-c", "exec "+strings.NewReplacer(change...).Replace(installedHook(h, h.setup.Settings.Path)))
	cmd.Stdin, cmd.Env = strings.NewReader(input), []string{"DELIBERD_NODE=http://127.0.0.1:1", "DELIBERD_LOG_LEVEL=wrong"}
	h.shell = cmd
	return h.start(cmd)
}

func (h *hooked) payload(event, tool, field, text string) string {
	return mustJSON(h.T, map[string]any{"hook_event_name": event, "session_id": "one", "cwd": h.project, "tool_name": tool, "tool_input": map[string]string{field: text}})
}

func (h *hooked) bash(command string) string {
	return h.payload("PreToolUse", "Bash", "command", command)
}

// proposed waits until a call with this text waits, and returns its decision.
func (h *hooked) proposed(text string) (subject string) {
	h.Helper()
	waitUntil(h.T, text+" is proposed", func() bool {
		audit, _ := os.ReadFile(strings.TrimSuffix(h.setup.Policy, ".yaml") + ".audit.jsonl")
		for line := range strings.Lines(string(audit)) {
			var entry struct{ Step, Subject string }
			if json.Unmarshal([]byte(line), &entry) == nil && entry.Step == "proposed" && strings.Contains(line, text) {
				subject = entry.Subject
			}
		}
		return subject != ""
	})
	return subject
}

func waitUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("never: " + what)
		}
	}
}

func (h *hooked) blocked(e ending, text string) {
	h.Helper()
	if e.code != 2 || !strings.Contains(e.err, text) || strings.Contains(e.out, `"allow"`) {
		h.Errorf("want a block with %q: %+v", text, e)
	}
}

func TestTheHookBlocksOnEveryErrorAndAllowsWithoutANode(t *testing.T) {
	h := newHooked(t, "claude-code")
	h.do("gate", "stop")
	os.WriteFile(filepath.Join(h.project, "deliberd.yaml"), []byte("not: [yaml"), 0o600)
	if e := <-h.hook(h.bash("git status")); e.code != 0 || e.err != "" || e.out != "" {
		t.Errorf("the starting policy must leave it to the agent: %+v", e)
	}
	os.WriteFile(h.setup.Policy, []byte(`{server: coding-agents, protect: [gate], otherwise: deny, rules: [
  {tools: [shell], commands: [git status, ls], then: allow},
  {tools: ["agent:ExitPlanMode"], then: allow},
  {tools: ["*"], acp: {domain: tools.coding-agents, human: true}}]}`), 0o600)
	if e := <-h.hook(h.bash("git status")); e.code != 0 || e.err != "" || !json.Valid([]byte(e.out)) || !strings.Contains(e.out, `"permissionDecision":"allow"`) {
		t.Errorf("%+v", e)
	}
	if out := h.do("gate", "stop"); !strings.Contains(out, "not running") {
		t.Error("an allowed call has started the node: ", out)
	}
	for _, input := range []string{strings.Replace(h.bash("ls"), `"session_id"`, `"permission_mode":"plan","session_id"`, 1), h.payload("PreToolUse", "ExitPlanMode", "plan", "x")} {
		if e := <-h.hook(input); e.code != 0 || e.out != "" {
			t.Errorf("the agent's own check must still apply to %s: %+v", input, e)
		}
	}
	for _, input := range []string{"", "{", "[]", h.bash("ls") + "x", `{"tool_name":"Bash","cwd":"project"}`, `{"tool_name":"Bash","cwd":"/","tool_input":"ls"}`} {
		h.blocked(<-h.hook(input), "bad_hook_input")
	}
	h.blocked(<-h.hook(h.bash("rm ~/.claude/settings.json")), "is protected")
	h.blocked(<-h.hook(h.bash("ls"), "hook.yaml", "none.yaml"), "the user must correct")
	h.blocked(<-h.hook(h.bash("ls"), "gate.json", "none.json"), "no_identity")
	h.blocked(<-h.hook(h.bash("ls"), "deliberd.yaml", "none.yaml"), "none.yaml")
	h.blocked(<-h.hook(h.bash("ls"), "--wait", "--audit /dev/full --wait"), "audit_failed")
	h.blocked(<-h.hook(h.bash("ls"), "--wait", "--unknown"), "unknown flag")
	h.blocked(<-h.hook(h.bash("ls"), h.bin, "/nowhere/deliberd"), "the deliberd hook has failed")
	h.blocked(<-h.hook(h.bash("ls"), h.bin, "sh -c 'kill -9 $$'"), "the deliberd hook has failed")
	h.blocked(<-h.hook(h.bash("make"), "11m0s", "1s"), "no decision came within 1s")

	silent := exec.Command(h.bin, "hook", "run", "codex", "--wait", "100ms")
	in, _ := silent.StdinPipe()
	defer in.Close()
	h.blocked(<-h.start(silent), "no decision came within 100ms")
}

func TestNoFileOfTheAccountCanApproveOrEnrol(t *testing.T) {
	testmode.E2E(t)
	for name, flags := range map[string][]string{"browser": nil, "passphrase": {"--approver-key", "passphrase", "--passphrase-file", "phrase"}} {
		t.Run(name, func(t *testing.T) {
			h := newHooked(t, "claude-code", flags...)
			first := h.setup.Console
			ended := h.hook(h.bash("touch stolen"))
			subject := h.proposed("stolen")
			h.do("gate", "init", "--", h.server)
			if h.install("gemini"); !strings.Contains(first.URL, "/#/enrol/") || strings.Contains(h.setup.Console.URL, "enrol") {
				t.Errorf("the first link is %s, and a later one %s", first.URL, h.setup.Console.URL)
			}
			keys := 0
			filepath.WalkDir(h.dir, func(path string, _ fs.DirEntry, _ error) error {
				if text, _ := os.ReadFile(path); strings.Contains(string(text), first.URL[strings.LastIndex(first.URL, "/"):]) {
					t.Errorf("%s has the link", path)
				}
				if _, err := client.ReadIdentity(path); err == nil || client.CodeOf(err) == client.CodeLocked {
					keys++
					h.fails("error:", "acp", "resolve", subject, "approved", "--config", h.config, "--as", path)
					h.fails("error:", "console", "--person", "kim", "--config", h.config, "--as", path)
				}
				return nil
			})
			h.fails("error:", "hook", "install", "codex", "--person", "thief")
			if keys != map[string]int{"browser": 1, "passphrase": 4}[name] || len(ended) > 0 || strings.Contains(h.do("hook", "check"), "warning") {
				t.Fatalf("%d keys, and %d calls have ended", keys, len(ended))
			}
			if name == "passphrase" {
				h.fails("under a passphrase", "hook", "install", "codex", "--approver-key", "file")
				h.fails("bad_passphrase", "acp", "resolve", subject, "approved", "--passphrase-file", h.config)
				h.fails("identity_locked", "agent", "rotate", "--config", h.config, "--passphrase-file", "phrase")
				h.do("acp", "resolve", subject, "approved", "--passphrase-file", "phrase")
				if e := <-ended; e.code != 0 {
					t.Errorf("%+v", e)
				}
				h.do("agent", "passphrase", "kim", "--remove", "--passphrase-file", "phrase")
				if out := h.do("hook", "install", "gemini"); !strings.Contains(out, "can approve its own calls") || !strings.Contains(h.do("console", "--no-open"), "enrol") {
					t.Error("a decrypted key must be kept, with a warning: ", out)
				}
				return
			}
			asGate := []string{"--config", h.config, "--as", "gate"}
			links := h.do(append([]string{"console", "devices", "--person", "kim"}, asGate...)...)
			gate := h.do(append([]string{"agent", "show", "gate", "--field", "owner"}, asGate...)...)
			if !strings.Contains(links, "people,upgrade") || strings.TrimSpace(gate) != "kim" {
				t.Errorf("the only link must have both scopes, and the gate an owner:\n%s%s", links, gate)
			}
			h.shell.Process.Kill() // as an agent does that gives up
			if e := <-ended; !strings.Contains(e.err, "(cancelled)") {
				t.Errorf("the hook must notice that: %+v", e)
			}
			h.fails("only in a browser", "inbox")
			h.fails("--reset", "gate", "init", "--approver-key", "file", "--", h.server)
			os.WriteFile(filepath.Join(h.dir, "broken.yaml"), []byte("rules: ["), 0o600)
			h.fails("bad_policy", "hook", "install", "codex", "--reset", "--policy", "broken.yaml")
			h.do("hook", "check")
			if h.install("claude-code", "--reset"); !strings.Contains(h.setup.Console.URL, "enrol") || h.setup.Written {
				t.Errorf("after a reset: %+v", h.setup)
			}
			h.do("hook", "check")
		})
	}
}

func TestGateInitKeepsItsKeysUntilItIsToldOtherwise(t *testing.T) {
	d := newDesk(t)
	if out := d.do("gate", "init", "--http", d.address, "--", d.server); !strings.Contains(out, "warning: an agent with a shell can approve its own calls") {
		t.Error(out)
	}
	d.fails("--approver-key browser to delete them", "hook", "install", "codex")
	d.do("inbox")
	if out := d.do("gate", "init", "--approver-key", "browser", "--", d.server); strings.Contains(out, "warning") || !strings.Contains(out, "/#/enrol/") {
		t.Error(out)
	}
	if out := d.do("hook", "install", "claude-code") + d.do("hook", "status"); strings.Contains(out, "warning") {
		t.Error(out)
	}
}

func TestTheKeyOfAnEarlierPersonIsProtectedToo(t *testing.T) {
	h := newHooked(t, "codex", "--approver-key", "file")
	h.fails("kim.json", "hook", "install", "codex", "--person", "ada", "--approver-key", "browser")
	h.install("codex", "--person", "ada", "--approver-key", "passphrase", "--passphrase-file", "phrase")
	if out := h.do("hook", "check"); strings.Contains(out, "warning") {
		t.Error(out)
	}
}

func TestTheHookUsesATeamsClusterWithOnlyAnAgentsKey(t *testing.T) {
	team := newHooked(t, "claude-code", "--approver-key", "file")
	laptop := &hooked{desk: &desk{t, team.bin, "", t.TempDir(), team.address}}
	laptop.project = laptop.dir
	laptop.do("agent", "new", "laptop", "--out", "laptop.json")
	operator := []string{"--config", team.config, "--as", "operator"}
	team.do(append([]string{"agent", "register", "laptop", "--request", filepath.Join(laptop.dir, "laptop.request")}, operator...)...)
	team.do(append([]string{"agent", "grant", "laptop", "tools.*", "--authority", "0", "--trust", "0"}, operator...)...)
	install := []string{"hook", "install", "gemini", "--node", "http://" + team.address, "--as", "laptop.json"}
	laptop.fails("genesis accept", append(install, "--policy", "domain:tools.team")...)
	wantWords(t, laptop.do(install...), "names no cluster")
	cluster := strings.TrimSpace(team.do(append([]string{"status", "--field", "cluster_id"}, operator...)...))
	if err := cli.PinIdentity(filepath.Join(laptop.dir, "laptop.json"), cluster); err != nil {
		t.Fatal(err)
	}
	laptop.install("gemini", "--node", "http://"+team.address, "--as", "laptop.json")
	os.WriteFile(filepath.Join(laptop.dir, "deliberd.yaml"), []byte("not: [yaml"), 0o600)
	ended := laptop.hook(laptop.bash("make"))
	team.do("acp", "resolve", laptop.proposed("make"), "approved")
	e := <-ended // without Gemini CLI's .env file, the answer adds the backstop to the command, and decides nothing
	onlyExports := strings.HasSuffix(e.out, `\nmake"}}}`+"\n") && !strings.Contains(strings.ToLower(e.out), "decision")
	if e.code != 0 || !onlyExports || cli.Exists(filepath.Join(laptop.dir, ".local/share/deliberd/gate/keys")) {
		t.Errorf("%+v", e)
	}
}

func TestHookStatusFailsWhileTheAgentWouldSkipTheHook(t *testing.T) {
	h := newHooked(t, "gemini")
	h.fails("does not trust", "hook", "status")
	put := func(name, text string) {
		os.MkdirAll(filepath.Dir(filepath.Join(h.dir, name)), 0o700)
		os.WriteFile(filepath.Join(h.dir, name), []byte(text), 0o600)
	}
	put(".gemini/trustedFolders.json", fmt.Sprintf(`{"/": "DO_NOT_TRUST", %q: "TRUST_PARENT"}`, h.project))
	h.fails("has no hook", "hook", "status", "claude-code")
	h.install("claude-code")
	h.do("hook", "status")
	claude, gemini := string(must(os.ReadFile(h.setup.Settings.Path))), string(must(os.ReadFile(filepath.Join(h.dir, ".gemini/settings.json"))))
	for _, tc := range [][3]string{
		{".claude/settings.local.json", `{"disableAllHooks": true}`, "disableAllHooks"},
		{".claude/settings.local.json", `{"env": {"CLAUDE_CODE_SIMPLE": "1"}}`, "CLAUDE_CODE_SIMPLE"},
		{".claude/settings.json", strings.Replace(claude, `".*"`, `"Read"`, 1), "has been changed"},
		{".claude/settings.json", strings.Replace(claude, `"timeout": 720`, `"timeout": 5`, 1), "has been changed"},
		{".claude/settings.json", claude + "// note", "has comments"},
		{".claude/settings.json", strings.Replace(claude, h.bin, "/nowhere/deliberd", 1), "its check fails"},
		{".gemini/settings.json", `{"hooksConfig": {"disabled": ["deliberd"]},` + gemini[1:], "hooksConfig.disabled"},
		{".env", "export GEMINI_CLI_TRUST_WORKSPACE=false", "remove GEMINI_CLI_TRUST_WORKSPACE"},
		{".local/share/deliberd/gate/policies/hook.yaml", "{server: x, otherwise: deny, rules: [{tools: [shell], acp: {domain: other, human: true}}]}", "no_approver"},
	} {
		before, _ := os.ReadFile(filepath.Join(h.dir, tc[0]))
		put(tc[0], tc[1])
		h.fails(tc[2], "hook", "status")
		put(tc[0], string(before))
	}
	h.do("hook", "uninstall", "claude-code")
	h.do("hook", "uninstall", "gemini")
	h.fails("has no hook", "hook", "status")
}

// job is what an agent does for a small feature.
var job = strings.Split(`ls -la
git status
git log --oneline -10
Read package.json
Glob src/**/*.ts
Grep parseDate
Read src/date.ts
cat tsconfig.json
rg -n "parseDate\(" src --glob '*.ts'
sed -n '1,120p' src/invoice.ts
npm install
npm test 2>&1 | tail -30
TodoWrite plan
git checkout -b fix-dates && git status
Edit src/date.ts
Write src/date.test.ts
npm test -- date
Read src/date.test.ts
Edit src/date.ts
npm test -- date 2>&1 | head -50
grep -rn "new Date(" src | wc -l
find src -name '*.ts' -not -path '*/node_modules/*'
Read src/invoice.ts
Edit src/invoice.ts
Edit src/report.ts
npm run lint
Edit src/report.ts
npm run lint -- --fix
npm test
git diff --stat
git diff src/date.ts
npm install date-fns
Edit src/date.ts
cd src && ls
npm test && npm run lint
Read README.md
Edit README.md
Edit CHANGELOG.md
git status --short
git add -A && git commit -m "$(cat <<'EOF'⏎Parse dates in UTC⏎⏎Invoices no longer shift by a day.⏎EOF⏎)"
git log -1 --stat
head -20 src/report.ts
Edit src/report.ts
npm test 2>&1 | tail -5
git add src/report.ts
git diff --cached
git commit -m 'Round report totals'
npm run lint && git status
TodoWrite done
git log --oneline -3`, "\n")

func TestACodingJobOfFiftyCallsNeedsAtMostFiveAnswers(t *testing.T) {
	h := newHooked(t, "claude-code", "--approver-key", "file")
	term, answers := h.inbox(h.config), 0
	for _, step := range job {
		input := h.bash(strings.ReplaceAll(step, "⏎", "\n"))
		if tool, text, _ := strings.Cut(step, " "); tool != strings.ToLower(tool) {
			input = h.payload("PreToolUse", tool, map[string]string{"Glob": "pattern", "Grep": "pattern", "TodoWrite": "todos", "Read": "file_path", "Edit": "file_path", "Write": "file_path"}[tool], text)
		}
		ended, asked := h.hook(input), false
		waitUntil(t, step, func() bool {
			term.mu.Lock()
			defer term.mu.Unlock()
			asked = strings.Contains(term.screen.String(), "[q] quit: ")
			return asked || len(ended) > 0
		})
		if asked {
			answers++
			term.until("[l] allow calls like this  [s] skip  [q] quit: ", "l\n")
			t.Log(term.until("For how long?", "r\n"))
		}
		if e := <-ended; e.code != 0 {
			t.Fatalf("%s: %+v", step, e)
		}
	}
	if len(job) != 50 || answers > 5 {
		t.Errorf("%d calls have needed %d answers", len(job), answers)
	}

	var standing []struct{ Subject string }
	json.Unmarshal([]byte(h.do("standing", "list", "--json")), &standing)
	if list := h.do("standing", "list"); len(standing) != answers || !strings.Contains(list, "shell: npm test … in ") {
		t.Fatal(list)
	}
	h.blocked(<-h.hook(strings.Replace(h.bash("npm test"), `"one"`, `"two"`, 1), "11m0s", "1s"), "undecided")
	for _, s := range standing {
		h.do("standing", "revoke", s.Subject)
	}
	h.blocked(<-h.hook(h.bash("npm test"), "11m0s", "1s"), "undecided")
}

func TestCodexsOwnPromptIsAnsweredOnlyForAnApprovedCall(t *testing.T) {
	h := newHooked(t, "codex", "--approver-key", "file")
	prompt := func(command string) string {
		return (<-h.hook(h.payload("PermissionRequest", "Bash", "command", command))).out
	}
	ended := h.hook(h.bash("make"))
	if subject := h.proposed("make"); prompt("make") != "" || h.do("acp", "resolve", subject, "approved") == "" || <-ended != (ending{}) || <-h.hook(h.bash("ls")) != (ending{}) {
		t.Fatal("Codex takes any output of PreToolUse for a failure")
	}
	if prompt("ls") != "" || !strings.Contains(prompt("make"), `"behavior":"allow"`) || prompt("make") != "" {
		t.Error("exactly one prompt must be answered")
	}

	os.Mkdir(filepath.Join(h.dir, "a"), 0o700)
	os.Symlink("../a", filepath.Join(h.project, "link"))
	ended = h.hook(h.payload("PreToolUse", "Write", "file_path", "link/notes"))
	subject := h.proposed("link/notes")
	os.Remove(filepath.Join(h.project, "link"))
	os.Symlink("..", filepath.Join(h.project, "link"))
	h.do("acp", "resolve", subject, "approved")
	h.blocked(<-ended, "has changed while it waited")
}

func TestExecRunsTheApprovedCommandOnceAndPassesOnItsExitCode(t *testing.T) {
	h := newHooked(t, "claude-code", "--approver-key", "file")
	run := func(args ...string) (*exec.Cmd, <-chan ending) {
		cmd := exec.Command(h.bin, append([]string{"exec"}, args...)...)
		cmd.Stdin = strings.NewReader("in\x1b")
		return cmd, h.start(cmd)
	}
	script := []string{"--", "sh", "-c", `cat; printf '%s|' "$@" >> ran; exit 3`, "sh", "a b", "$(x)", "--json"}
	_, ended := run(append([]string{"--context", "commit=abc", "--proof", "call.proof"}, script...)...)
	term := h.inbox(h.config)
	if shown := term.until("[q] quit: ", "l\n"); !strings.Contains(shown, `'a b' '$(x)' --json`) || !strings.Contains(shown, `{"commit":"abc"}`) || !strings.Contains(shown, h.project) || cli.Exists(filepath.Join(h.project, "ran")) {
		t.Error(shown)
	}
	term.until("For how long? [a time", "31d\n")
	term.until("give a time from 1s to 30d", "l\n")
	term.until("For how long? [a time", "soon\n")
	term.until("Nothing is allowed yet: not a duration", "l\n")
	term.until("For how long? [a time", "0s\n")
	term.until("give a time from 1s to 30d", "l\n")
	term.until("For how long? [a time", "30 days\n")
	if e := <-ended; e.code != 3 || e.out != "in\x1b" || string(must(os.ReadFile(filepath.Join(h.project, "ran")))) != "a b|$(x)|--json|" {
		t.Fatalf("%+v", e)
	}
	subject, trust := h.proposed("abc"), filepath.Join(filepath.Dir(h.config), "data/genesis.json")
	h.do("proof", "verify", "project/call.proof", "--trust", trust, "--approvers", "kim")
	if out := h.do("acp", "get", subject); !strings.Contains(out, "failed, according to gate") {
		t.Error(out)
	}

	if _, ended = run(append([]string{"--proof", "use.proof"}, script...)...); (<-ended).code != 3 {
		t.Fatal("the standing approval does not cover the same command")
	}
	h.fails("standing_approval", "proof", "verify", "project/use.proof", "--trust", trust, "--approvers", "kim")
	h.do("proof", "get", "--decision", subject, "--standing", "--out", "standing.proof")
	if out := h.do("proof", "verify", "project/use.proof", "--trust", trust, "--approvers", "kim", "--standing") + h.do("proof", "verify", "standing.proof", "--trust", trust); !strings.Contains(out, "standing approval "+subject) || !strings.Contains(out, "gate.allowed") {
		t.Error(out)
	}

	_, ended = run(append(script, "more")...)
	h.do("acp", "resolve", h.proposed("more"), "rejected", "--note", "not today")
	if e := <-ended; e.code != 77 || !strings.Contains(e.err, "not today") || strings.Contains(string(must(os.ReadFile(filepath.Join(h.project, "ran")))), "more") {
		t.Errorf("%+v", e)
	}
	cmd, ended := run("--", "sh", "-c", "touch started; exec sleep 600")
	h.do("acp", "resolve", h.proposed("started"), "approved")
	waitUntil(t, "the command runs", func() bool { return cli.Exists(filepath.Join(h.project, "started")) })
	if cmd.Process.Signal(syscall.SIGTERM); (<-ended).code != 128+15 {
		t.Error("the signal has not reached the command")
	}
	os.Mkdir(filepath.Join(h.project, "bin"), 0o700)
	os.WriteFile(filepath.Join(h.project, "bin/sh"), []byte("#!/bin/sh\n"), 0o700)
	os.Symlink("project/bin", filepath.Join(h.dir, "link"))
	ended = h.start(exec.Command("sh", append([]string{"-c", `PATH=$HOME/link:$PATH exec "$@"`, "sh", h.bin, "exec"}, script...)...))
	if h.do("acp", "resolve", h.proposed("project/bin/sh"), "rejected"); (<-ended).code != 77 {
		t.Error("the standing approval covers another program of that name")
	}
	ended = h.start(exec.Command("nohup", h.bin, "exec", "--", "sh", "-c", "kill -HUP $$; exit 4"))
	if h.do("acp", "resolve", h.proposed("HUP"), "approved"); (<-ended).code != 4 {
		t.Error("under nohup, the command must ignore SIGHUP")
	}
	h.setPolicy("protect: [gate]\nrules: [{tools: [shell], commands: [ls], then: allow}]")
	for args, code := range map[string]int{"-- no-such-program": 127, "-- ./ran": 126, "-- cat " + h.config: 77, "ls": 125, "--none -- ls": 125, "--context x -- ls": 125, "--policy none -- ls": 125, "-- ls": 0} {
		if _, ended := run(strings.Fields(args)...); (<-ended).code != code {
			t.Errorf("exec %s does not exit with %d", args, code)
		}
	}
}

// BenchmarkHook compares an allowed call, as an agent starts it, with the start of the program.
func BenchmarkHook(b *testing.B) {
	bin, err := buildOnce()
	if err != nil {
		b.Fatal(err)
	}
	home := b.TempDir()
	run := func(b *testing.B, line, input string) {
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir, cmd.Env, cmd.Stdin = home, []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}, strings.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
	}
	run(b, bin+" hook install claude-code && "+bin+" gate stop", "")
	hook := installedHook(b, filepath.Join(home, ".claude/settings.json"))
	for _, tc := range [][3]string{
		{"start", bin + " version"},
		{"shell", hook, `"Bash","tool_input":{"command":"git status && git diff --stat src | head -20"}`},
		{"edit", hook, `"Write","tool_input":{"file_path":"src/a.go","content":"` + strings.Repeat("x", 20_000) + `"}`},
	} {
		b.Run(tc[0], func(b *testing.B) {
			for b.Loop() {
				run(b, tc[1], fmt.Sprintf(`{"cwd":"%s/project","tool_name":%s}`, home, tc[2]))
			}
		})
	}
}
