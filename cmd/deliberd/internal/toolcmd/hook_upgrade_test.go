package toolcmd

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/gate/policy"
)

func releasedFile(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/0.5.0/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// releasedTexts has the starting policies as 0.5.0 wrote them. Only the team's file has their common list of secrets.
func releasedTexts(t *testing.T) map[string]string {
	team := releasedFile(t, "hook_policy_team.yaml")
	secrets := team[strings.Index(team, "# Arguments with"):strings.Index(team, "protect:")]
	whole := func(name string) string {
		return strings.Replace(releasedFile(t, name), "protect:", secrets+"protect:", 1)
	}
	return map[string]string{holdAll: whole("hook_policy.yaml"), holdRisky: whole("hook_policy_risky.yaml"), holdTeam: team}
}

func TestReleasedStartingPoliciesJudgeAsTheyDid(t *testing.T) {
	texts, rows := releasedTexts(t), strings.Split(strings.TrimSpace(releasedFile(t, "verdicts.tsv")), "\n")[1:]
	s := newStarter(t)
	s.write("project/README.md", "the only copy")
	s.write("project/sync.sh", "git push origin HEAD:main\n")
	if out, err := exec.Command("git", "init", s.project).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for column, hold := range []string{holdAll, holdRisky, holdTeam} {
		s.write("gate/policies/hook.yaml", texts[hold])
		for _, row := range rows {
			fields := strings.Split(row, "\t")
			rulings, err := s.rulings(s.lineOrTool(fields[0]))
			var got []string
			for _, r := range rulings {
				if r.Like != nil {
					r.Rule += fmt.Sprint(" ", r.Like[0].Words)
				}
				got = append(got, r.Rule)
			}
			if want := fields[1+column]; err != nil || strings.Join(got, " + ") != want {
				t.Errorf("%s: %s gets %q, want %s: %v", hold, fields[0], got, want, err)
			}
		}
	}
}

func TestInstallOffersTheNewStartingPolicyAndReplacesNoneUnasked(t *testing.T) {
	texts := releasedTexts(t)
	s := newStarter(t)
	for hold, text := range texts {
		p, err := policy.Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if offer := upgradeOffer(p); !strings.Contains(offer, "that of 0.5.0") || !strings.Contains(offer, "--hold "+hold) {
			t.Errorf("%s gets the offer %q", hold, offer)
		}
		present := GateOptions{hold: hold}
		if err := present.parseStarting(); err != nil || upgradeOffer(present.parsed) != "" {
			t.Errorf("the present %s gets an offer: %v", hold, err)
		}
	}
	for _, hold := range []string{holdAll, holdRisky} {
		s.write("gate/policies/hook.yaml", texts[hold])
		for flags, want := range map[string]policyChange{"": keepPolicy, "--hold " + hold: replacePolicy} {
			install, cmd := &setup{app: s.app(), o: &GateOptions{Policy: s.policy}}, &cobra.Command{}
			install.o.holdFlag(cmd, "")
			if err := cmd.ParseFlags(strings.Fields(flags)); err != nil {
				t.Fatal(err)
			}
			if change, err := install.planPolicy(cmd); err != nil || change != want || install.o.hold != hold {
				t.Errorf("%s with %q: change %d of %q, %v", hold, flags, change, install.o.hold, err)
			}
		}
	}
}

func TestATeamsPolicyHoldsEveryPushWhereItsMarksAreComments(t *testing.T) {
	text := strings.NewReplacer("#after-", "# ", "#only-", "# ").Replace(TeamPolicy("team.agents", "team.push"))
	if p, err := policy.Parse([]byte(text)); err != nil || p.Git != nil {
		t.Fatalf("release 0.5.0 would refuse it: %v", err)
	}
	newStarter(t).judges(text, map[string][]string{
		"pushes":    {"git push origin topic", "gh pr merge 7"},
		"forge API": {"gh api -X PATCH repos/a/b/git/refs/heads/main -f sha=1"},
		"risky":     {"npm publish"},
		"defer":     {"npm test"},
	})
}
