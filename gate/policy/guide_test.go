package policy_test

import (
	"os"
	"strings"
	"testing"
)

// featureBranches is a rule that teams have copied from the guide of 0.5.0.
const featureBranches = `  - name: feature branches
    tools: [shell]
    commands: [git push]
    when: args.command.matches('^git push (-u )?origin HEAD:agent/[A-Za-z0-9_/-]+$')
    then: defer
`

func TestTheRulesOfTheTeamGuideTakeOnlyWhatTheySay(t *testing.T) {
	page, err := os.ReadFile("../../docs/guide/team.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "otherwise: deny\nrules:\n")
	rules, _, _ := strings.Cut(rest, "END\n")
	text := "rules:\n" + rules + featureBranches + "  - {name: pushes, tools: [shell], commands: [git push], " + askPair + "}\n" +
		"unparsed: defer\notherwise: defer"
	const push = "git push origin HEAD:agent/x"
	wantOutcomes(t, newProject(t), text, map[string][]string{
		"defer":    {push, "git push -u origin HEAD:agent/fix/a-1", "npm test", "npm publish --dry-run"},
		"releases": {"npm publish", "npm pub", "npm publ", "pnpm -r publish", "yarn npm publish", "npm run release"},
		"pushes": {
			push + " main", push + " HEAD:main", push + " --force", push + " --mirror", push + " --delete",
			"git push --force origin HEAD:agent/x", "git push origin +HEAD:agent/x", "git push --mirror origin",
			"git push origin --delete agent/x", "git push origin :agent/x", "git push origin HEAD:agent/../main",
			push + " && git push origin main", push + "\ngit push origin main", "git push origin main; " + push,
			push + "$X", push + "{,\\ main}", "git push other HEAD:agent/x", "git push",
		},
	})
}
