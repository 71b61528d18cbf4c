package toolcmd

// The policies that releases have written are users' data, and keep their meaning.

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func releasedFile(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// releasedTexts has the starting policies as 0.5.0 wrote them. Only the team's file has their common list of secrets.
func releasedTexts(t *testing.T) map[string]string {
	team := releasedFile(t, "0.5.0/hook_policy_team.yaml")
	secrets := team[strings.Index(team, "# Arguments with"):strings.Index(team, "protect:")]
	whole := func(name string) string {
		return strings.Replace(releasedFile(t, "0.5.0/"+name), "protect:", secrets+"protect:", 1)
	}
	return map[string]string{holdAll: whole("hook_policy.yaml"), holdRisky: whole("hook_policy_risky.yaml"), holdTeam: team}
}

func TestReleasedStartingPoliciesJudgeAsTheyDid(t *testing.T) {
	testmode.E2E(t)
	texts, rows := releasedTexts(t), strings.Split(strings.TrimSpace(releasedFile(t, "0.5.0/verdicts.tsv")), "\n")[1:]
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

func TestInstallReplacesAReleasedStartingPolicyOnlyOnRequest(t *testing.T) {
	older, last := releasedTexts(t)[holdAll], releasedFile(t, "0.6.0/hook_policy.yaml")
	s := newStarter(t)
	for i, c := range []struct {
		text, flags string
		change      policyChange
		hold        string
	}{
		{older, "", keepPolicy, ""},
		{older, "--hold all", replacePolicy, holdAll},
		{last, "", keepPolicy, holdAll},
		{last, "--hold all", keepPolicy, holdAll},
		{last, "--hold risky", replacePolicy, holdRisky},
	} {
		s.write("gate/policies/hook.yaml", c.text)
		install, cmd := &setup{app: s.app(), o: &GateOptions{Policy: s.policy}}, &cobra.Command{}
		install.o.holdFlag(cmd, "")
		if err := cmd.ParseFlags(strings.Fields(c.flags)); err != nil {
			t.Fatal(err)
		}
		if change, err := install.planPolicy(cmd); err != nil || change != c.change || install.o.hold != c.hold {
			t.Errorf("case %d: change %d of %q, %v", i, change, install.o.hold, err)
		}
	}
}

func TestAMarkedTeamPolicyHasTheRulesOfTheStartingOne(t *testing.T) {
	starting := TeamPolicy("team.agents", "team.push")
	if strings.Contains(starting, "0.5.0") {
		t.Errorf("the starting policy has marks:\n%s", starting)
	}
	describe := func(text string) (lines []string) {
		p, err := policy.Parse([]byte(strings.Replace(text, "shared: []", "shared: [develop]", 1)))
		if err != nil || p.Git == nil || !slices.Equal(p.Git.Shared, []string{"develop"}) {
			t.Fatalf("the shared branch is not read: %v\n%s", err, text)
		}
		for _, r := range p.Rules {
			lines = append(lines, fmt.Sprint(r.Name, r.Tools, r.Commands, r.Does, r))
		}
		return lines
	}
	got, want := describe(releasedFile(t, "0.6.0/hook_policy_team.yaml")), describe(starting)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
