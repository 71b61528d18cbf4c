package toolcmd

import (
	"fmt"
	"os"
	"testing"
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
