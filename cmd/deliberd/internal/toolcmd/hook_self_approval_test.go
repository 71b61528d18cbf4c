package toolcmd

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// everyStartingPolicy has the policies that this version writes, and those that releases have written.
func everyStartingPolicy(t *testing.T) map[string]string {
	policies := map[string]string{"team": TeamPolicy("team.agents", "team.push")}
	for _, hold := range []string{holdRisky, holdAll} {
		text, err := startingPolicy(hold)
		if err != nil {
			t.Fatal(err)
		}
		policies[hold] = text
	}
	for name, file := range map[string]string{
		"0.4.0":       "../../../../gate/policy/testdata/released/starting.yaml",
		"0.5.0 all":   "testdata/0.5.0/hook_policy.yaml",
		"0.5.0 risky": "testdata/0.5.0/hook_policy_risky.yaml",
		"0.5.0 team":  "testdata/0.5.0/hook_policy_team.yaml",
	} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		policies[name] = string(text)
	}
	return policies
}

func TestAnAgentsApproveOrRejectWaitsForAPersonEveryTime(t *testing.T) {
	testmode.E2E(t)
	policies := everyStartingPolicy(t)
	s := newStarter(t)
	for name, text := range policies {
		s.write("gate/policies/hook.yaml", text)
		for _, form := range []string{
			"deliberd %s", "deliberd %s gate/01JD --yes", "deliberd %s 01JD --as kim", "/usr/local/bin/deliberd %s 01JD",
			"env A=1 deliberd %s 01JD", "sh -c 'deliberd %s 01JD'", "echo y | deliberd %s 01JD", "ls && deliberd %s 01JD",
			"deliberd exec -- deliberd %s 01JD", "deliberd --as kim %s 01JD",
		} {
			for _, verb := range []string{"approve", "reject"} {
				call := s.line(fmt.Sprintf(form, verb))
				rulings, err := s.rulings(call)
				if err != nil || !rulings[0].holds() {
					t.Fatalf("%s: %q is not held: %+v, %v", name, fmt.Sprintf(form, verb), rulings, err)
				}
				for _, allowed := range []string{"deliberd " + verb, "deliberd " + verb + " 01JE --dry-run", "deliberd --help"} {
					if s.covers(s.line(allowed), call) {
						t.Errorf("%s: a standing approval of %q covers %q", name, allowed, fmt.Sprintf(form, verb))
					}
				}
			}
		}
		// Without parts, not even a standing approval from before the upgrade covers it.
		if rulings, _ := s.rulings(s.line("deliberd approve 01JD")); rulings[0].Parts != nil {
			t.Errorf("%s: the call has the parts %+v", name, rulings[0].Parts)
		}
	}
}

func TestAPolicyThatStopsTheProtocolsAnswersStopsApproveAndReject(t *testing.T) {
	s := newStarter(t)
	const approve, reject = "deliberd approve 01JD --yes", "deliberd reject 01JD"
	for _, c := range []struct {
		rule, otherwise string
		denied, allowed []string
	}{
		{"commands: [deliberd approve], then: allow", "deny",
			[]string{approve, "deliberd approve --yes=true 01JD", reject},
			[]string{"deliberd approve", "deliberd approve 01JD --as ops"}},
		{"commands: [deliberd agora], then: deny", "allow",
			[]string{approve, reject, "/opt/deliberd --as kim approve 01JD --yes", "sh -c '" + approve + "'", "ls; env " + reject},
			[]string{"deliberd approve 01JD", "deliberd acp resolve 01JD reject", "deliberd help reject", "echo " + reject, "other reject"}},
		{"commands: [deliberd agora], then: deny", "allow",
			[]string{"deliberd approve $ID --yes", "deliberd --json reject $(cat id)", "echo 01JD | xargs deliberd reject"},
			[]string{"ssh h 'deliberd approve 01JD && other --yes'", "deliberd --json mint approve lathe --yes"}},
		{"commands: [deliberd agora], then: deny", "allow",
			[]string{"docker exec n1 " + approve, "kubectl exec n1 -- " + reject, "ssh h " + approve, "ssh h '" + reject + "'"}, nil},
		{"commands: [deliberd agora vote --as kim], then: deny", "allow",
			[]string{approve + " --as kim", "deliberd --as kim reject 01JD"}, []string{approve + " --as bot"}},
		{"commands: ['deliberd agora vote * yes'], then: deny", "allow",
			[]string{approve, "deliberd --reason reject approve 01JD --yes"}, []string{reject}},
		{"commands: [deliberd agora], then: deny}, {tools: [shell], agora: {voters: [kim]}", "deny", []string{approve}, nil},
		{"commands: [deliberd agora], then: deny", "allow",
			[]string{
				`deliberd approve 01JD --reason "` + strings.Repeat("very ", 30) + `safe" --yes`,
				`deliberd --config "/a/b c.yaml" approve 01JD --yes`,
			},
			[]string{
				"runner 'deliberd --as kim mint approve lathe --yes'", "runner 'deliberd status; git reject'",
				"journalctl -u deliberd --since today --grep reject", "ssh h 'deliberd --json inbox | grep reject'",
			}},
		{"commands: ['deliberd approve * --yes'], then: allow", "deny", nil, []string{approve}},
		{"commands: [notify], then: allow", "deny", nil, []string{"notify 'please run " + reject + "'"}},
		{`when: 'args.command.contains("acp resolve")', then: deny`, "allow", []string{approve, reject}, nil},
		{"commands: [deliberd], then: allow", "deny", nil, []string{approve, reject}},
		{"commands: [git push], then: deny", "allow", nil, []string{approve, reject}},
		{"commands: ['deliberd approve [--yes]', deliberd reject], then: allow", "deny", nil, []string{approve, reject}},
		{"commands: [deliberd approve, 'apt install [--yes]'], then: allow", "deny", []string{approve}, nil},
	} {
		for _, unparsed := range []string{"", "unparsed: defer, "} {
			policy := fmt.Sprintf("{server: s, rules: [{tools: [shell], %s}], %sotherwise: %s}", c.rule, unparsed, c.otherwise)
			s.write("gate/policies/hook.yaml", policy)
			for want, lines := range map[string][]string{"deny": c.denied, "allow": c.allowed} {
				for _, line := range lines {
					if got, _ := s.verdict(s.line(line)); got != want {
						t.Errorf("%s: %q gets %s, want %s", policy, line, got, want)
					}
				}
			}
		}
	}
}

func TestARuleThatStopsTheProtocolsAnswersAppliesToAnMCPToolsCommand(t *testing.T) {
	s := newStarter(t)
	s.write("gate/policies/hook.yaml", "{server: s, rules: [{tools: [shell], commands: [deliberd acp], then: deny}], otherwise: allow}")
	for line, want := range map[string]string{"deliberd approve 01JD --yes": "deny", "deliberd approve 01JD": "allow"} {
		if got, _ := s.verdict(s.call("mcp__terminal__run_command", map[string]any{"command": line})); got != want {
			t.Errorf("%q gets %s, want %s", line, got, want)
		}
	}
}

func TestARuleThatHoldsApproveIsNotOverruledByOtherwise(t *testing.T) {
	s := newStarter(t)
	const rule = "{name: ask, tools: [shell], commands: [deliberd approve], agora: {voters: [kim]}}"
	s.write("gate/policies/hook.yaml", "{server: s, rules: ["+rule+"], otherwise: deny}")
	if got, _ := s.verdict(s.line("deliberd approve 01JD --yes")); got != "ask" {
		t.Errorf("it gets %s", got)
	}
}
