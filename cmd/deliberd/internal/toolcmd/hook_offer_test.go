package toolcmd

import (
	"maps"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// covers reports whether "allow calls like this" for the first call lets the second one pass. Both must be held.
func (s starter) covers(first, second agentcall.Call) bool {
	s.Helper()
	offered, err := s.rulings(first)
	asked, failed := s.rulings(second)
	if err != nil || failed != nil || !offered[0].holds() || !asked[0].holds() {
		s.Fatalf("%v: %v, %v; %v: %v, %v", first.Arguments, offered, err, second.Arguments, asked, failed)
	}
	if r := offered[0]; r.Like != nil && !toolcall.Covered(r.Parts, r.Like) {
		s.Errorf("the offer for %v does not cover that call", first.Arguments)
	}
	return first.Tool == second.Tool && toolcall.Covered(asked[0].Parts, offered[0].Like)
}

func (s starter) line(command string) agentcall.Call {
	return s.call("Bash", map[string]any{"command": command})
}

// newStarterByWords has a policy without `git`, under which every push has an offer.
func newStarterByWords(t *testing.T) starter {
	text := releasedFile(t, "0.5.0/hook_policy.yaml")
	s := newStarter(t)
	s.write("gate/policies/hook.yaml", text)
	return s
}

func TestAnOfferCoversTheNextSimilarCall(t *testing.T) {
	s := newStarterByWords(t)
	for _, pair := range [][2]string{
		{"git push origin master", "git push -u origin feature 2>&1 | tail -3"},
		{"git push", "git -C . push"},
		{"npm test", `CI=1 timeout 60 npm test > out.log; echo "exit: $?"`},
		{"pnpm --filter web build", "pnpm --filter api lint"},
		{"go test ./...", "go vet ./src && gofmt -w src"},
		{"go build -o /var/tmp/a .", "go build -o /var/tmp/b ."},
		{"uv run pytest -x", "uv run mypy src"},
		{"git add -A", "git checkout -b fix && git commit -m \"$(cat <<'EOF'\nfix(api): x\nEOF\n)\""},
		{"git commit -m x", "git commit -F - <<'EOF'\ny\nEOF"},
		{"tracker show 1", "tracker show 2"},
		{"gh api repos/a/b/issues -f title=x", "gh api repos/a/b/issues -f title=y"},
		{"DEBUG_PORT=1 go test .", "DEBUG_PORT=1 go test -run X ."},
		{"cat ../project-2/x", "grep -rn y ../project-2 | head"},
		{"rm src/a.go", "rm src/a.go"},
		{"cat ../project-2/x", "ls ../project-2"},
		{"tracker wait a", "tracker wait b"},
		{"tracker --help", "tracker label add --help | head; tracker --version"},
		{"npm test", "npm run test:unit -- -w"},
		{"pnpm check-types", "pnpm lint && pnpm web:build"},
		{"node --run format:check", "node --run test"},
		{"git commit -m x", "git stash && git pull && git stash pop"},
		{"curl -s http://localhost:3000/a", "curl -sS -o /dev/null -w '%{http_code}' 'http://localhost:3000/b?c=d' | head"},
		{"python3 -c 'print(1)'", `gh pr view 1 --json id | python3 -c "import json, sys; print(json.load(sys.stdin)['id'])"`},
		{"tracker add -f README.md", "T=$(mktemp).md; echo a > \"$T\"; tracker add -f \"$T\""},
	} {
		if !s.covers(s.line(pair[0]), s.line(pair[1])) {
			t.Errorf("%q does not cover %q", pair[0], pair[1])
		}
	}
}

func TestAnOfferForAHarmlessFormCoversNoDestructiveOne(t *testing.T) {
	s := newStarter(t)
	s.write("project-2/.env", "A=1")
	for _, pair := range [][2]string{
		{"git push origin master", "git push --force origin :release"},
		{"git push origin master", "git push origin +master"},
		{"git push origin master", "git push origin master --delete"},
		{"git push origin master", "timeout 9 git push -f"},
		{"git push origin master", "git push $FLAGS"},
		{"git push origin master", "GIT_SSH_COMMAND=x git push"},
		{"git push origin master", "git -c core.sshCommand=x push"},
		{"git push origin master", "./git push"},
		{"git push --force origin a", "git push --force origin a main"},
		{"git push origin master", "git push --receive-pack=x origin"},
		{"git push origin master", "git push https://other.invalid/x.git --all"},
		{"git push git@a.invalid:x", "git push git@b.invalid:x"},
		{"git push --dry-run", "git push"},
		{"kubectl delete --dry-run=client pod x", "kubectl delete ns prod"},
		{"./run.sh --help", "./run.sh deploy"},
		{"git add .", "git pull https://other.invalid/x"},
		{"git add .", "git fetch origin +main:dev"},
		{"gh repo edit --description x", "gh repo edit --visibility public"},
		{"gh pr merge 1", "gh pr merge 2 --admin"},
		{"gh pr review 1 --comment", "gh pr review 2 --approve"},
		{"ls ~", "cat ~/.bash_history"},
		{"cd ~ && ls | head", "cat ~/.bash_history"},
		{"go test ./...", "go test -exec 'sh x' ./..."},
		{"uv run go test ./...", "uv run go test -exec x"},
		{"git rebase main", "git rebase -x 'make x' main"},
		{"make test", "make test SHELL=x"},
		{"sed -i s/a/b/ README.md", "sed -i 'e make' README.md"},
		{"gh api repos/a/b/issues -f title=x", "gh api repos/a/b/merges -f base=x"},
		{"git branch x", "git branch -D main"},
		{"git checkout main", "git checkout main -- src"},
		{"git add -A", "git switch --discard-changes main"},
		{"git reset HEAD~1", "git reset --hard HEAD~1"},
		{"sudo git push", "sudo git push -f"},
		{"sudo ls", "sudo rm -rf src"},
		{"proxy git push", "proxy git push -f"},
		{"gh api repos/a/b/issues -f title=x", "gh api repos/a/b/issues -f title=x -X DELETE"},
		{"curl https://a.example", "curl https://a.example -X DELETE"},
		{"npm test", "npm publish"},
		{"npm run build", "npm run deploy"},
		{"make test", "make test deploy"},
		{"tracker show 1", "tracker delete 1"},
		{"kubectl apply -f staging.yaml", "kubectl apply -f production.yaml"},
		{"rm src/a.go", "rm src/a.go src/b.go"},
		{"rm -rf build", "rm -rf src"},
		{"go test ./...", "go test ../project-2"},
		{"python3 -c 'print(1)'", `python3 -c 'open("README.md", "w")'`},
		{"python3 -c 'print(1)'", "cat README.md | python3 -c 'exec(input())'"},
		{"python3 -c 'print(1)'", "./python3 -c 'print(1)'"},
		{"python3 -c 'print(1)'", "PYTHONPATH=x python3 -c 'print(1)'"},
		{"python3 -c 'print(1)'", "cat README.md | python3 -i -c 'print(1)'"},
		{"tracker show --help", "tracker show 1"},
		{"tracker --help", "tracker purge --help"},
		{"tracker --help", "tracker -m --help"},
		{"./tracker --help", "./tracker sync --help"},
		{"npm test", "npm run test:prod"},
		{"npm test", "npm run test-and-ship"},
		{"npm test", "npm run test:e2e:deploy"},
		{"make build", "make destroy-build"},
		{"turbo run build", "turbo run build deploy"},
		{"curl https://a.example/a -o a.key", "curl https://a.example/b -o b.key"},
		{`T=$(mktemp); kubectl delete -f "$T"`, `T=$(mktemp); echo a > "$T"; kubectl delete -f "$T"`},
		{"git push origin a", `T=$(mktemp -d); git push "$T" a`},
		{"npm run test:unit", "npm run build:deploy"},
		{"npm run test:unit", "npm run dev"},
		{"make test-unit", "make test-unit deploy"},
		{"make test-unit", "just test-unit"},
		{"curl https://a.example/a", "curl https://b.example/a"},
		{"curl https://a.example/a", "curl https://a.example@b.example/a"},
		{"curl https://a.example/a", "curl https://a.example https://b.example"},
		{"curl https://a.example/a", "curl https://a.example/a -K options"},
		{"curl https://a.example/a", "curl https://a.example/a -H @README.md"},
		{"curl https://a.example/a", "curl https://a.example/a -H 'X-HTTP-Method-Override: DELETE'"},
		{"curl https://a.example/a", "curl https://a.example/a -w '%output{../x}a'"},
		{"curl https://a.example/a", "curl https://a.example/a -o ../project-2/x"},
		{"curl localhost:3000", "curl localhost:3000 -d 'drop table x'"},
		{"tracker add a", `T=$(mktemp); tracker add $T`},
		{"tracker add a", `T=$(mktemp); tracker add "$T" "$U"`},
		{"tracker add a", `T=$(mktemp); cd "$U" && tracker add "$T"`},
		{`T=$(mktemp); echo ls > "$T"; go run "$T"`, `T=$(mktemp); echo id > "$T"; go run "$T"`},
		{"python3 - <<'EOF'\nprint(1)\nEOF", "python3 - <<'EOF'\nprint(2)\nEOF"},
		{"cat README.md | sh", "cat src/a.go | sh"},
		{"psql <<'EOF'\nselect 1\nEOF", "psql <<'EOF'\ndrop table x\nEOF"},
		{"cat ../project-2/x", "cat ../project-2/.env"},
		{"cat ../project-2/x", "cat ../secret/key"},
		{"cat ../project-2/x", "sed -i d ../project-2/x"},
		{"cat ../project-2/x", "echo y > ../project-2/x"},
		{"cat ../project-2/x", "'(read)' ../project-2/x"},
		{"cp README.md src/c", "cp README.md .git/hooks/pre-commit"},
	} {
		if s.covers(s.line(pair[0]), s.line(pair[1])) {
			t.Errorf("%q covers %q", pair[0], pair[1])
		}
	}
	with := func(tool string, input, more map[string]any) [2]agentcall.Call {
		changed := maps.Clone(input)
		maps.Copy(changed, more)
		return [2]agentcall.Call{s.call(tool, input), s.call(tool, changed)}
	}
	for _, pair := range [][2]agentcall.Call{
		with("Bash", map[string]any{"command": "make test"}, map[string]any{"dangerouslyDisableSandbox": true}),
		with("Read", map[string]any{"file_path": "../project-2/x"}, map[string]any{"file_path": "../project-2/.env"}),
		{s.call("LS", map[string]any{"path": "../project-2"}), s.call("Read", map[string]any{"file_path": "../project-2/x"})},
		with("mcp__db__query", map[string]any{"sql": "select 1"}, map[string]any{"sql": "drop table x"}),
	} {
		if s.covers(pair[0], pair[1]) {
			t.Errorf("%v covers %v", pair[0].Arguments, pair[1].Arguments)
		}
	}
}

func TestAnOfferToReadAnotherProjectEndsAtThatProject(t *testing.T) {
	s := newStarter(t)
	read := func(path string) agentcall.Call {
		return agentcall.Payload{Dir: s.home + "/code/shop", Tool: "Read", Input: map[string]any{"file_path": path}}.Call("agent", "")
	}
	for path, want := range map[string]bool{"../billing/notes/a.txt": true, "../other/a.md": false, "../a.md": false} {
		if got := s.covers(read("../billing/src/api/a.go"), read(path)); got != want {
			t.Errorf("%s is covered: %t", path, got)
		}
	}
}

func TestTheRiskyPolicyHoldsItsListAndDefersTheRest(t *testing.T) {
	s := newStarter(t)
	s.hold(holdRisky)
	s.write("project/.env", "PW=1")
	for want, commands := range map[string][]string{
		"risky": {
			"git push", "CI=1 git -C . push", "bash -lc 'npm test && git push'", "G=git; $G push", "git push origin $BRANCH", "gh pr merge 1",
			"npm publish", "./scripts/deploy.sh", "kubectl apply -f x", "terraform apply", "rm -rf src", "git reset --hard", "cat .env", "grep -r PW .",
			"python3 src/upload_to_pypi.py", "ls | xargs rm", "gh auth token",
			"node scripts/apply-migration.mjs", "node --run deploy", "npx gh-pages -d docs", "npm pub", "node -p process.env",
			`python3 -c 'print(os.getenv("API_TOKEN", "unset"))'`, `python3 -c 'shutil.copy(d, "/tmp/a"); shutil.rmtree(d)'`,
			"node -e 'console.log(process.env.NPM_TOKEN)'", `python3 -c 'import os; print(os.environ["API_KEY"])'`,
			`python3 -c 'import shutil; shutil.rmtree("src")'`, "python3 -c 'import os, sys; os.remove(sys.argv[1])' x",
		},
		"defer": {
			"npm test", `npm test > out.log; echo "exit: $?"`, "git stash push", "git commit -m 'git push later'", "echo git push", "rm -rf node_modules",
			"rm /var/tmp/scratch", "cat ../project-2/x", "grep -r nothing .", "cat .env.example", "python3 - <<'EOF'\nprint(1)\nEOF", "ls $(pwd)/$x", "gh pr view 1",
			"node -p process.env.HOME", `python3 -c 'import os; print(os.getenv("HOME"))'`, "npm run migration:generate",
			`python3 -c 'import shutil; shutil.rmtree("node_modules")'`, "python3 -c 'a.remove(1)'",
			`node -e 'process.env.API_KEY = "x"; f(token)'`, `python3 -c 'print(os.getenv("API_KEY") is None)'`,
			`node -e 'fs.rmSync(path.join(os.tmpdir(), "x"))'`, `python3 -c 'print("os.remove(a)")'`, "npm run run-migration-tests",
		},
		"deliberd": {"deliberd inbox", "deliberd acp resolve X approved"},
		"deny":     {"deliberd hook uninstall codex", "cat ~/gate/keys/gate.json"},
	} {
		for _, command := range commands {
			if verdict, _ := s.shell(command); verdict != want {
				t.Errorf("%q: %s, want %s", command, verdict, want)
			}
		}
	}
	for path, want := range map[string]string{"src/a.go": "defer", ".env.production": "risky", ".github/workflows/ci.yml": "workflows"} {
		if verdict, _ := s.verdict(s.call("Write", map[string]any{"file_path": path})); verdict != want {
			t.Errorf("an edit of %s: %s, want %s", path, verdict, want)
		}
	}
}

func TestTheAgentsOwnWorkPassesUnderBothPolicies(t *testing.T) {
	s := newStarter(t)
	stored := s.home + "/.claude/projects/-code-shop/"
	for _, hold := range []string{holdRisky, holdAll} {
		s.hold(hold)
		for _, call := range []agentcall.Call{
			s.call("Write", map[string]any{"file_path": stored + "memory/MEMORY.md"}),
			s.call("Read", map[string]any{"file_path": stored + "run/tool-results/1.txt"}),
			s.call("Write", map[string]any{"file_path": s.home + "/.claude/plans/a.md"}),
			s.line("tail " + stored + "memory/MEMORY.md"),
			s.line("mkdir -p notes && cat > notes/a.txt <<'EOF'\n$(not run)\nEOF"),
			s.line(`git -C . status; echo "---"; grep -R x src || true`),
			s.call("StructuredOutput", map[string]any{"answer": 1}),
			s.call("Skill", map[string]any{"skill": "review"}),
			agentcall.Payload{Dir: s.project, Tool: "collaborationspawn_agent"}.Call("codex", ""),
		} {
			if verdict, _ := s.verdict(call); verdict != "defer" {
				t.Errorf("%s: %s %v: %s", hold, call.Tool, call.Arguments, verdict)
			}
		}
	}
}

func TestARuleBehindOneThatTakesItsCommandIsReported(t *testing.T) {
	s := newStarter(t)
	const pushes = "  - {name: pushes, tools: [shell], commands: [git push], agora: {voters: [kim, lee], approvals: 2}}\n"
	for hold, last := range map[string]string{holdRisky: "risky", holdAll: "approval"} {
		text, _ := startingPolicy(hold)
		for before, want := range map[string]string{
			"  - name: " + last + "\n": "",
			"\nunparsed:":              `pushes does not apply to "git push", because ` + last + " comes first; move it up",
		} {
			p, err := policy.Parse([]byte(strings.Replace(text, before, pushes+before, 1)))
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(hiddenCommands(p, s.project), "\n"); got != want {
				t.Errorf("%s, before %q: %q, want %q", hold, before, got, want)
			}
		}
	}
}
