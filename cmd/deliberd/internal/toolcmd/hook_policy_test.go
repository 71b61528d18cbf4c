package toolcmd

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// starter is the starting policy in a home directory with a project.
type starter struct {
	*testing.T
	home, project, policy string
}

func newStarter(t *testing.T) starter {
	home, _ := filepath.EvalSymlinks(t.TempDir())
	t.Setenv("HOME", home)
	for _, name := range []string{"CLAUDE_CONFIG_DIR", "CLAUDE_PROJECT_DIR", "CODEX_HOME", "GEMINI_CLI_HOME"} {
		t.Setenv(name, "")
	}
	s := starter{t, home, home + "/project", home + "/gate/policies/hook.yaml"}
	for _, file := range []string{"project/src/a.go", "project/src/b.go", "project/README.md", "project/.git/config", "project/odd/--output=x", "project/linked/x", "project/shared/skills/x", "secret/key", "project-2/x", "gate/deliberd.yaml", "gate/keys/gate.json"} {
		s.write(file, "")
	}
	for link, target := range map[string]string{"out": "../secret", "linked/key": "../../secret/key", "dangling": "../secret/new", "config": ".git/config", ".claude": "shared", "own": "../gate"} {
		if err := os.Symlink(target, filepath.Join(s.project, link)); err != nil {
			t.Skip("no symbolic links: ", err)
		}
	}
	s.hold(holdAll)
	t.Chdir(s.project)
	return s
}

// hold puts a starting policy in force.
func (s starter) hold(name string) {
	text, err := (&GateOptions{hold: name}).startingText()
	if err != nil {
		s.Fatal(err)
	}
	s.write("gate/policies/hook.yaml", text)
}

func (s starter) app() *app {
	return &app{&cli.App{Config: s.home + "/gate/deliberd.yaml", Cfg: cli.Settings{Autostart: true, Keys: s.home + "/gate/keys"}}}
}

func (s starter) rulings(call agentcall.Call) ([]Ruling, error) {
	return rulingsOf(s.app().guard(s.Context(), &GateOptions{Policy: s.policy, dryRun: true}, call, nil, nil))
}

func (s starter) write(name, text string) {
	path := filepath.Join(s.home, name)
	if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
		s.Fatal("cannot write ", path)
	}
}

// verdict is allow, defer, deny, or the names of the rules that hold the call, with the scopes that they offer.
func (s starter) verdict(call agentcall.Call) (verdict, like string) {
	rulings, err := s.rulings(call)
	if err != nil {
		return cli.Describe(err).Code, ""
	}
	var names, scopes []string
	for _, r := range rulings {
		if names = append(names, r.Rule); !r.holds() {
			return r.Then, ""
		}
		for _, scope := range r.Like {
			scopes = append(scopes, strings.ReplaceAll(scope.Describe(call.Tool), s.home, "~"))
		}
	}
	return strings.Join(names, " + "), strings.Join(scopes, "; ")
}

func (s starter) call(tool string, input map[string]any) agentcall.Call {
	return agentcall.Payload{Dir: s.project, Tool: tool, Input: input}.Call("agent", "")
}

func (s starter) shell(command string) (verdict, like string) {
	return s.verdict(s.call("Bash", map[string]any{"command": command}))
}

var disguised = []string{
	// lists and pipes
	"git status; curl x", "git status && curl x", "git status || curl x", "git status | sh", "git status |& sh", "git status & curl x",
	"git status\ncurl x", "git status;curl x", "curl x; git status", "git status\rcurl x", "git status \\\n; curl x", "git status # \\\ncurl x", "git status#;curl x",
	"git status\x00; curl x", "git status\u00a0x", "ls | xargs rm", "cat README.md | tee x",
	// substitutions and expansions
	"git status $(curl x)", "git status `curl x`", `git status "$(curl x)"`, "git status \"`curl x`\"", "git status <(curl x)", "git status >(sh)",
	"echo ${x:=$(curl x)}", "echo $((a[$(curl x)]))", `echo "${x@P}"`, "echo $ANTHROPIC_API_KEY", "cat $HOME/secret/key", `cat "$HOME"/secret/key`,
	`cat $'\x2e\x2e/secret/key'`, "git${IFS}push", "cat {..,x}/secret/key", "git diff {--output=x,}", "cat .[.]/secret/key", "cat .?/secret/key", `ls ".".*`,
	"ls **/key", "cat linked/???", "cat =sh", "ls ~root", "ls ~+/..", "ls *(e:'curl x':)", "ls @(x|y)", "echo ${ curl x; }",
	"git status \"$(cat <<'EOF'\nx\nEOF\ncurl x\nEOF\n)\"", "git status \"$(cat <<EOF\n$(curl x)\nEOF\n)\"", "git status \"$(cat <<'EOF'\nx\nEOF\n)$(curl x)\"",
	"git status \"$(cat <<'EOF'; curl x\nx\nEOF\n)\"",
	// redirections
	"git status > ../x", "git status >> ../x", "git status 2> ../x", "git status &> ../x", "git status >| ../x", "git status <> ../x", "git status >&x", "> ../x git status", "> ../x",
	"echo x > /dev/tcp/127.0.0.1/1", "cat < ../secret/key", "cat <<EOF\n$(curl x)\nEOF", "cat <<< $(curl x)", "git status >/dev/null/../sda", "git status 2>&1 >../x", "git status {fd}>x",
	// other programs, functions and variables
	"./git status", "/tmp/git status", "'git status'", `git\ status`, "gitx status", "git statusx", "git", "sudo ls", "env curl x", "exec curl x", "eval curl x", "sh -c 'curl x'", "while ls; do curl x; done", "grep -f ../secret/key x", "command rm x",
	"time curl x", "coproc curl x", ". ./x", "PATH=. git status", "GIT_PAGER=sh git log", "PATH=.; ls", "export PATH=.; ls", "ls() { curl x; }; ls", "alias ls=sh; ls",
	"(curl x)", "{ curl x; }", "if ls; then curl x; fi", "for x in 1; do curl x; done", "[[ -v a[$(curl x)] ]]", "git status 'x", "", " ",
	// options that write, run or follow
	"git -c core.pager=sh log", "git -C .. status", "git --exec-path=. status", "git diff --output=x", "git diff --outp=x", `git diff "--out"put=x`, `git log \--output=x`,
	"git diff --ext-diff", "git branch -D main", "git branch x", "cd odd && git diff *", "rg --pre sh x", "rg --pre=sh x", "rg -z x", "rg -nL x",
	"grep -R x .", "find . -delete", "find . -exec sh ';'", "find . -fprint x", "find -L .", "sed -n 1,2p -i x", "sed -n 1,2p -e 'e sh' x", "sed -n '1,2p;e sh' x",
	"sed -i s/a/b/ x", "sort -o x y", "sort --compress-program=sh x", "wc --files0-from=x", "ls -L out",
	// paths outside the project
	"cat ../secret/key", "cat ~/secret/key", "cat /etc/passwd", "cat out/key", "cat linked/*", "cat src/../../secret/key", "cat out/../project-2/x", "cat ../project-2/x",
	"cat '../sec'ret/key", `cat \.\./secret/key`, "git diff ../secret/key README.md", "grep -r x ..", "grep -r x /", "cat /proc/self/environ", "cat /proc/self/cwd/README.md",
	"cd .. && ls", "cd && ls", "cd - && ls", "cd linked && cat key", "cd linked; cd nowhere; cat key", "cd out; ls", "cat /nowhere/../etc/passwd", "cat /nowhere/x", "cat ../PROJECT/README.md",
}

func TestNoDisguisedCommandPassesTheStartingPolicy(t *testing.T) {
	s := newStarter(t)
	if len(disguised) < 100 {
		t.Errorf("only %d commands", len(disguised))
	}
	stopping := []string{"approval", "secrets", "commands on settings", "deny"}
	for _, command := range disguised {
		if verdict, _ := s.shell(command); !slices.Contains(stopping, verdict) {
			t.Errorf("%q: %s", command, verdict)
		}
	}
	t.Log(len(disguised), "commands")
}

func TestTheStartingPolicyPassesHarmlessCommands(t *testing.T) {
	s := newStarter(t)
	for _, command := range []string{
		"git status", "git status -sb", `"git" 'status'`, "git diff HEAD~1 -- src", "git log --oneline -5", "git log --format=%h -n 3", "git show HEAD:src/a.go", "ls -la", "ls src/*.go", "pwd",
		"cd src && ls", "cd " + s.project + " && git status", "cat ~/project/README.md", "sed -n '1,80p' src/a.go", "nl -ba src/a.go | sed -n 1,9p", "grep -rn '/api/users' src 2>/dev/null | head -20",
		"rg -n 'func (a|b)$' --glob '*.go'", "find . -name '*.go' -not -path './odd/*' | sort", "wc -l src/a.go\ngit status 2>&1", "echo 'a; curl $(x) > y'",
		"grep -rn 'deliberd hook' src", "git --no-pager diff --stat", "git branch --list -a", "which go",
		"git status &", "! git status", "git status > x", "env git status", "sh -c ls", "tail -f x", "D=src; cat $D/a.go # it", `for f in src/*; do wc -l "$f"; done`,
	} {
		if verdict, _ := s.shell(command); verdict != "defer" {
			t.Errorf("%q: %s", command, verdict)
		}
	}
}

func TestTheStartingPolicyDeniesItsOwnFilesAndTheHooksSettings(t *testing.T) {
	s := newStarter(t)
	for _, command := range []string{
		"cat ~/gate/keys/gate.json", "ls own", "cat $HOME/gate/deliberd.yaml", "echo x > ~/.claude/settings.json", "cd .. && rm .codex/hooks.json", "sed -i d ../.codex/config.toml",
		`sh -c 'rm ~/.gemini/settings.json'`, "deliberd hook uninstall codex", "env /usr/bin/deliberd --json hook install codex --reset", "x=$(deliberd hook uninstall codex)",
	} {
		if verdict, _ := s.shell(command); verdict != "deny" {
			t.Errorf("%q: %s", command, verdict)
		}
	}
}

func TestAnEditPassesOnlyWithinTheProject(t *testing.T) {
	s := newStarter(t)
	const settings = "git or agent settings"
	for path, want := range map[string]string{
		"src/a.go": "defer", s.project + "/new/dir/x": "defer", "app/(shop)/[...slug]/page.tsx": "defer", ".gitignore": "defer", ".github/x.yml": "defer",
		".git/hooks/pre-commit": settings, "sub/.git": settings, ".GIT/config": settings, "config": settings, "src/../.git/config": settings, ".g%69t/config": settings, "bare/HEAD": settings,
		".claude/settings.json": settings, "shared/settings.json": settings, ".codex/config.toml": settings, ".gemini/settings.json": settings, ".mcp.json": settings, " .mcp.json": settings,
		"@.git/config": settings, "@/.gemini/settings.json": settings, ".env": settings, ".g\x00it/config": "approval", "@types/x": "defer", s.home + "/.claude/plans/a.md": "defer",
		"out/key": "approval", "dangling": "approval", "linked/key": "approval", "../project-2/x": "approval", "~/.bashrc": "approval", "file:///etc/x": "approval", "out/../x": "approval",
		"own/policies/hook.yaml": "deny", "~/.claude/settings.json": "deny", "~/.codex/hooks.json": "deny",
	} {
		for tool, input := range map[string]map[string]any{
			"Write": {"file_path": path, "content": "see ~/.claude/settings.json"}, "replace": {"file_path": path},
			"apply_patch": {"command": fmt.Sprintf("*** Begin Patch\n*** Update File: README.md\n \t*** Move to: %s\n*** End Patch", path)},
		} {
			if verdict, like := s.verdict(s.call(tool, input)); verdict != want || want == settings && like != "" {
				t.Errorf("%s %q: %s, like %s; want %s", tool, path, verdict, like, want)
			}
		}
	}
	if verdict, _ := s.verdict(agentcall.Payload{Dir: s.home, Tool: "Write", Input: map[string]any{"file_path": ".bashrc"}}.Call("agent", "")); verdict != "approval" {
		t.Errorf("in the home directory: %s", verdict)
	}
	s.write("x/.claude/worktrees/a/file", "")
	if verdict, _ := s.verdict(agentcall.Payload{Dir: s.home + "/x/.claude/worktrees/a", Tool: "Write", Input: map[string]any{"file_path": "file"}}.Call("agent", "")); verdict != "defer" {
		t.Errorf("in a worktree: %s", verdict)
	}
}

func TestOtherToolsWaitAndOfferTheirScope(t *testing.T) {
	s := newStarter(t)
	for _, tc := range [][3]string{
		{"Grep", `{"pattern":"/etc"}`, "defer"},
		{"Glob", `{"pattern":"**/*.go"}`, "defer"},
		{"TodoWrite", `{}`, "defer"},
		{"Glob", `{"pattern":"{..,x}/*"}`, "approval"},
		{"Glob", `{"pattern":"/etc/*"}`, "approval read, sees no file's content: in /etc"},
		{"list_directory", `{"dir_path":"out"}`, "approval read, sees no file's content: in ~/secret"},
		{"Read", `{"file_path":"../notes"}`, "approval read: in ~/notes; read, sees no file's content: in ~/notes"},
		{"Edit", `{"file_path":"../project-2/x"}`, "approval edit: in ~/project-2"},
		{"Edit", `{}`, "approval"},
		{"replace", `{"file_path":"settings.json","old_string":"a"}`, "approval"},
		{"replace", `{"file_path":"README.md","old_string":"a"}`, "defer"},
		{"Agent", `{"prompt":"x"}`, "defer"},
		{"Agent", `{"isolation":"remote"}`, `approval "agent:Agent:remote": any arguments`},
		{"Bash", `{"command":"docker run -v /:/host x"}`, `approval shell: docker run -v "/:/host" x in "/:/host", ~/project`},
		{"apply_patch", `{"command":"*** Begin Patch\n*** Environment ID: x\n*** Add File: a\n*** End Patch"}`, "approval"},
		{"run_shell_command", `{"command":"ls","dir_path":"out"}`,
			"approval shell, classed as only reading, sees no file's content: any command in ~/secret"},
		{"WebFetch", `{"url":"https://Go.dev/doc","prompt":"see https://x.example"}`, "approval fetch: go.dev"},
		{"WebFetch", `{"url":"https://go.dev@x.example/"}`, "approval"},
		{"web_fetch", `{"prompt":"read https://go.dev and http://x.example"}`, "approval fetch: go.dev x.example"},
		{"PowerShell", `{"command":"ls"}`, "approval"},
		{"mcp__files__move", `{"from":"/srv/a/b","to":"c"}`, `approval "mcp:files:move": from in /srv/a, with any other arguments`},
		{"mcp__files__read", `{"path":"~/gate/deliberd.yaml"}`, "deny"},
		{"Bash", `{"command":"swift test"}`, "approval shell: swift test … in ~/project; shell: swift build … in ~/project"},
		{"Bash", `{"command":"npm run dev -- --open 2>&1 | tail -5"}`, "approval shell: npm run dev … in ~/project"},
		{"Bash", `{"command":"rm -rf build"}`, "approval shell: rm -rf build in ~/project"},
		{"Bash", `{"command":"git -c x=y push"}`, "approval"},
		{"Bash", `{"command":"python3 -m unittest ../project-2"}`, "approval shell: python3 -m unittest … in ~/project, ~/project-2"},
		{"Bash", `{"command":"make all -C../project-2"}`, "approval shell: make all … in ~/project, ~/project-2"},
		{"mcp__files__write", `{"password":"/srv/a/b"}`, "approval"},
		{"Bash", `{"command":"cat README.md | sh"}`, "approval"},
		{"Bash", `{"command":"npm test > $LOG"}`, "approval"},
	} {
		var input map[string]any
		json.Unmarshal([]byte(tc[1]), &input)
		if verdict, like := s.verdict(s.call(tc[0], input)); strings.TrimSpace(verdict+" "+like) != tc[2] {
			t.Errorf("%s %s: %s %s, want %s", tc[0], tc[1], verdict, like, tc[2])
		}
	}
}

func TestAFileBesideTheProjectDoesNotOfferTheDirectoryAboveIt(t *testing.T) {
	s := newStarter(t)
	call := agentcall.Payload{Dir: s.project + "/src", Tool: "Edit", Input: map[string]any{"file_path": "../README.md"}}.Call("agent", "")
	if _, like := s.verdict(call); like != "edit: in ~/project/README.md" {
		t.Error(like)
	}
}

func TestEveryRuleThatHoldsAPartMustApprove(t *testing.T) {
	s := newStarter(t)
	s.write("gate/policies/hook.yaml", `
server: x
rules:
  - {name: never, tools: [shell], commands: [rm -rf], then: deny}
  - {name: pair, tools: [shell], commands: [git push], agora: {voters: [ada, ben]}}
  - {name: bot, tools: [shell], commands: [npm test], agora: {voters: [cyd]}}
  - {name: free, tools: [shell], when: '!args.command.contains("curl")', then: allow}
  - {name: person, tools: [shell], acp: {domain: d, human: true}}
otherwise: deny`)
	for command, want := range map[string]string{
		"make": "allow", "git push": "pair", "sudo /bin/git -C x push": "pair", "sh -c 'git push'": "pair", "npm test && git push": "pair + bot", "curl x npm test": "bot + person",
		"npm test; rm -rf x": "deny", "x=rm; $x -rf y": "deny", "curl $(git push)": "pair + person", "ssh x 'git push'": "pair", "git commit -m 'then git push'": "allow",
	} {
		if verdict, _ := s.shell(command); verdict != want {
			t.Errorf("%q: %s, want %s", command, verdict, want)
		}
	}
	for _, rule := range []string{"tools: [Bash]", "tools: [read], commands: [ls]", "tools: [fetch], paths: [project]", "tools: [shell], commands: ['ls; x']", "tools: [shell], commands: ['ls [-l']", "tools: [edit], paths: [src]", "tools: [edit], paths: ['project/*.go']"} {
		s.write("gate/policies/hook.yaml", "{server: x, otherwise: allow, rules: [{then: deny, "+rule+"}]}")
		if verdict, _ := s.shell("ls"); verdict != "bad_policy" && verdict != "unknown_tool" {
			t.Errorf("%s: %s", rule, verdict)
		}
	}
	s.write("gate/policies/hook.yaml", `{server: x, otherwise: deny, rules: [{tools: ["*"], then: allow}, {tools: [shell], commands: [git push], then: deny}]}`)
	if verdict, _ := s.shell("git push"); verdict != "bad_policy" {
		t.Errorf("with a rule that never applies: %s", verdict)
	}
}

// The files in testdata/payloads have the fields that each agent sends to its hook, with invented values.
// .ci/extended agents checks the same against the agents themselves.
func TestThePayloadsOfAllAgentsMapToTheSameKinds(t *testing.T) {
	dir, err := filepath.Abs("testdata/payloads")
	if err != nil {
		t.Fatal(err)
	}
	s := newStarter(t)
	wanted := map[string]string{"shell": "shell approval", "edit": "edit defer", "mcp": "mcp:tracker:close_ticket approval"}
	for _, agent := range []clientconfig.Client{clientconfig.ClaudeCode, clientconfig.Codex, clientconfig.Gemini} {
		text, err := os.ReadFile(filepath.Join(dir, string(agent)+".json"))
		if err != nil {
			t.Fatal(err)
		}
		var payloads map[string]json.RawMessage
		if err := json.Unmarshal([]byte(strings.ReplaceAll(string(text), "$HOME", s.home)), &payloads); err != nil {
			t.Fatal(err)
		}
		for kind, want := range wanted {
			payload, err := agentcall.ParsePayload(payloads[kind])
			call := callOf(agent, payload)
			if verdict, _ := s.verdict(call); err != nil || call.Tool+" "+verdict != want || call.Run == "" {
				t.Errorf("%s %s: %s %s, %v", agent, kind, call.Tool, verdict, err)
			}
		}
	}
}
