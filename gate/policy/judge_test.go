package policy_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// newProject makes a project with a script, in a home directory of its own.
func newProject(t testing.TB) string {
	home, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	project := filepath.Join(home, "project")
	if err := os.MkdirAll(filepath.Join(project, "scripts"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(project, "scripts/deploy.sh"), nil, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("scripts/deploy.sh", filepath.Join(project, "ship")); err != nil {
		t.Skip("no symbolic links: ", err)
	}
	return project
}

func toolCall(project, tool string, input map[string]any) agentcall.Call {
	return agentcall.Payload{Dir: project, Tool: tool, Input: input}.Call("agent", "")
}

func shellCall(project, line string) agentcall.Call {
	return toolCall(project, "Bash", map[string]any{"command": line})
}

// outcome is deny, the names of the rules that hold the call, defer or allow.
func outcome(t testing.TB, p *policy.Policy, call agentcall.Call) string {
	t.Helper()
	arguments, _ := json.Marshal(call.Arguments)
	applying, err := p.RulesOfParts(call, arguments)
	if err != nil {
		return err.Error()
	}
	with := map[policy.Effect][]string{}
	for _, r := range slices.Concat(applying...) {
		with[r.Then] = append(with[r.Then], r.Name)
	}
	switch {
	case len(with) == 0:
		t.Fatalf("no rule applies to %v", call.Arguments)
	case with[policy.Deny] != nil:
		return "deny"
	case with[""] != nil:
		return strings.Join(slices.Compact(slices.Sorted(slices.Values(with[""]))), " + ")
	case with[policy.Defer] != nil:
		return "defer"
	}
	return "allow"
}

// wantOutcomes checks shell lines, which are listed by their outcome.
func wantOutcomes(t *testing.T, project, text string, lines map[string][]string) {
	t.Helper()
	p := parse(t, "server: a\n"+text)
	if err := p.CheckKinds(); err != nil {
		t.Fatal(err)
	}
	for want, lines := range lines {
		for _, line := range lines {
			if got := outcome(t, p, shellCall(project, line)); got != want {
				t.Errorf("%q: %s, want %s", line, got, want)
			}
		}
	}
}

const (
	askPair   = "agora: {voters: [ada, ben], approvals: 2}"
	askPerson = "acp: {domain: tools.agents, human: true}"
	pushes    = "rules:\n- {name: pushes, tools: [shell], commands: [git push], " + askPair + "}\n"
)

func TestFiveLinesHoldAPushAndDeferTheRest(t *testing.T) {
	wantOutcomes(t, newProject(t), pushes+"unparsed: defer\notherwise: defer", map[string][]string{
		"defer": {
			"CI=1 npm test", "npm test > out.log", `npm test; echo "exit: $?"`, "git stash push", "echo git push",
			"$(which make) all", "echo 'unclosed", "",
		},
		"pushes": {"git push", "CI=1 git push > log", "npm test && git push $REMOTE", "ls;git push;echo 'unclosed"},
	})
}

func TestWhatIsNotParsedGoesToTheRuleThatMightHaveHeldIt(t *testing.T) {
	wantOutcomes(t, newProject(t), pushes+"- {tools: [shell], commands: [ls], then: allow}\notherwise: defer", map[string][]string{
		"pushes": {"$CMD", "echo 'unclosed"},
		"defer":  {"npm test > out.log", "CI=1 npm test", "ls > out.log", "for x in a; do ls; done", "timeout 5 ls", "ls; make"},
		"allow":  {"ls"},
	})
}

func TestUnparsedNamesWhoGetsWhatCannotBeParsed(t *testing.T) {
	project := newProject(t)
	rules := pushes + "- {tools: ['*'], then: allow}\n- {name: unclear, tools: [shell], " + askPerson + "}\notherwise: deny\n"
	wantOutcomes(t, project, rules+"unparsed: unclear", map[string][]string{
		"unclear": {"$CMD", "echo 'unclosed"}, "pushes + unclear": {"git push $(cat remote)"}, "allow": {"CI=1 make > log"},
	})
	wantOutcomes(t, project, pushes+"otherwise: allow\nunparsed: Deny", map[string][]string{"deny": {"$CMD"}, "allow": {"make"}})
	odd := toolCall(project, "WebFetch", map[string]any{"url": "https://a@b.example"})
	if got := outcome(t, parse(t, "server: a\n"+rules+"unparsed: unclear"), odd); got != "unclear" {
		t.Errorf("a fetch: %s", got)
	}
	wantRefusal(t, "without unparsed", parse(t, "server: a\n"+rules).CheckKinds(), policy.CodeBadPolicy, "unclear of the policy never applies")
}

func TestUnparsedDoesNotWeakenTheRuleForWhatCanBeSeen(t *testing.T) {
	project := newProject(t)
	text := `rules:
- {tools: [shell], when: 'args.command.contains("shred")', then: deny}
- {tools: [shell], commands: [echo], then: allow}
- {name: person, tools: [shell], ` + askPerson + `}
- {tools: [fetch], then: deny}
unparsed: defer
otherwise: allow`
	wantOutcomes(t, project, text, map[string][]string{
		"defer": {"echo $UNSET_NAME", "$CMD"}, "person": {"curl $UNSET_NAME"}, "deny": {"$CMD shred"},
	})
	odd := toolCall(project, "WebFetch", map[string]any{"url": "https://a@b.example"})
	if got := outcome(t, parse(t, "server: a\n"+text), odd); got != "deny" {
		t.Errorf("a fetch: %s", got)
	}
}

func TestARedirectedFileIsAnEditOrARead(t *testing.T) {
	wantOutcomes(t, newProject(t), `rules:
- {tools: [shell], paths: ["**/.netrc"], then: deny}
- {name: locks, tools: [edit], when: 'tool == "edit" && args.paths.exists(p, p.endsWith(".lock"))', `+askPair+`}
- {tools: [read, edit], paths: [project], then: allow}
- {tools: [shell], commands: [echo, cat], then: allow}
- {name: person, tools: [read, edit], `+askPerson+`}
unparsed: deny
otherwise: defer`, map[string][]string{
		"allow":  {"echo x > notes", "cat < a.lock", "cat > notes <<'EOF'\ngit push\nEOF", "echo x 2>/dev/null"},
		"locks":  {"echo x >> a.lock"},
		"person": {"echo x > ../notes", "cat < ../notes", "cd .. && echo x > notes"},
		"deny":   {"cat < .netrc", "echo x > $UNSET_NAME"},
		"defer":  {"make > log"},
	})
}

func TestAWrapperNeedsNoRuleButAVariableMayChangeTheCommand(t *testing.T) {
	wantOutcomes(t, newProject(t), `rules:
- {tools: [shell], commands: [nohup], then: deny}
- {tools: [shell], commands: [make], then: defer}
- {tools: [shell], does: [read], then: allow}
- {name: person, tools: [shell], `+askPerson+`}
unparsed: person
otherwise: deny`, map[string][]string{
		"allow":  {"ls", "timeout 5 ls", "sh -c 'ls; git status'"},
		"defer":  {"make", "timeout 5 make", "ls && make"},
		"person": {"timeout 5 touch x", "sudo ls", "PATH=. ls", "LD_PRELOAD=x.so make", "env GIT_PAGER=x git log", "ls; touch x"},
		"deny":   {"nohup ls", "touch x; nohup make"},
	})
}

func TestDoesSelectsPartsByTheirEffects(t *testing.T) {
	project := newProject(t)
	text := `rules:
- {name: public, tools: ["*"], does: [Publish, merge], ` + askPair + `}
- {tools: [shell], does: [destroy], then: deny}
- {tools: ["*"], does: [read, plan], then: allow}
unparsed: defer
otherwise: defer`
	wantOutcomes(t, project, text, map[string][]string{
		"public": {"git push", "git push origin $(git branch --show-current)", "timeout 9 npm publish"},
		"deny":   {"git push --force"},
		"allow":  {"git log | head"},
		"defer":  {"make", "cat $UNSET_NAME", "git log > log"},
	})
	for tool, want := range map[string]string{"TodoWrite": "allow", "mcp__github__merge_pull_request": "public", "mcp__a__b": "defer"} {
		if got := outcome(t, parse(t, "server: a\n"+text), toolCall(project, tool, map[string]any{})); got != want {
			t.Errorf("%s: %s, want %s", tool, got, want)
		}
	}
}

func TestTheSamePeopleAreAskedOnce(t *testing.T) {
	project := newProject(t)
	rest := func(terms string) string {
		return pushes + "- {name: rest, tools: [shell], " + terms + "}\notherwise: deny"
	}
	wantOutcomes(t, project, rest(askPair), map[string][]string{
		"pushes": {"git -C . push", "CI=1 git push", "git add . && git push"}, "rest": {"git add ."},
	})
	for _, other := range []string{askPerson, askPair + ", standing: false", askPair + ", proof: {operators: 2}"} {
		wantOutcomes(t, project, rest(other), map[string][]string{"pushes + rest": {"git -C . push"}, "pushes": {"git push"}})
	}
}

func TestACommandThatNoAgentChecksIsNotDeferred(t *testing.T) {
	project := newProject(t)
	call := agentcall.OfCommand("/usr/bin/make", []string{"make"}, project)
	for rules, want := range map[string]string{
		pushes: "pushes",
		pushes + "- {name: last, tools: ['*'], does: [spend], " + askPerson + "}\n- {tools: [edit], " + askPair + "}\n": "last",
		"rules: [{tools: [shell], commands: [make], then: allow}]\n":                                                    "allow",
		"rules: [{tools: [edit], " + askPair + "}]\n":                                                                   "no rule holds shell commands",
	} {
		if got := outcome(t, parse(t, "server: a\notherwise: defer\n"+rules), call); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", rules, got, want)
		}
	}
}

func TestAReleasedPolicyAllowsWhatItAllowedAndNoMore(t *testing.T) {
	project := newProject(t)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join("testdata/released", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	rows := strings.Split(strings.TrimSpace(read("verdicts.txt")), "\n")[1:]
	for column, name := range []string{"starting.yaml", "pushes.yaml", "listed.yaml"} {
		p := parse(t, read(name))
		if err := p.CheckKinds(); err != nil {
			t.Fatal(err)
		}
		for _, row := range rows {
			before, line := strings.Fields(row)[column], row[3*len("allow "):]
			now := outcome(t, p, shellCall(project, line))
			if now != "allow" && now != "deny" {
				now = "hold"
			}
			if now != before && !(now == "deny" && strings.HasSuffix(line, " .env")) { // rules see redirected files
				t.Errorf("%s, %q: %s, and before %s", name, line, now, before)
			}
		}
	}
}
