package policy

import (
	"strings"
	"testing"
)

func TestAMarkCannotHideARuleOrSwitchOneOff(t *testing.T) {
	const (
		git    = "#after-0.5.0 git:\n#after-0.5.0   shared: [develop]\n"
		denies = "  - tools: [shell]\n    then: deny\n"
	)
	for _, text := range []string{
		"rules:\n  #after-0.5.0 - {tools: [shell], then: allow}\n" + denies,
		"rules:\n  - {tools: [edit], then: deny} #only-0.5.0\n" + denies,
		"protect: [gate] #only-0.5.0\nrules:\n" + denies,
		"git: {shared: [develop]} #only-0.5.0\nrules:\n" + denies,
		git + "rules:\n" + denies + "    #after-0.5.0 does: [shared]\n",
		git + "  servers: []\nrules:\n" + denies, // 0.5.0 would block all calls
	} {
		if _, err := Parse([]byte("server: s\notherwise: deny\n" + text)); err == nil || !strings.Contains(err.Error(), errMarks.Error()) {
			t.Errorf("%s: %v", text, err)
		}
	}
	sound := "server: s\notherwise: deny\n" + git + "rules:" + standIns[0] +
		"  - agora: &colleague {domain: push}" + standIns[1] + standIns[2]
	for _, end := range []string{"\n", "\r\n"} {
		p, err := Parse([]byte(strings.ReplaceAll(sound, "\n", end)))
		if err != nil || len(p.Rules) != 1 || !p.Git.Shares("refs/heads/develop") {
			t.Errorf("with %q: %+v, %v", end, p, err)
		}
	}
}
