package policycheck

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/registry"
)

func TestAReportSaysWhomAPolicyWouldFail(t *testing.T) {
	for text, want := range map[string]string{
		"rules: [{tools: [read], then: allow}]": "",
		"rules: [":                              "hooks and gates cannot use",
		"roots: [/]\nrules: [{tools: [read], then: allow}]": "hooks and gates cannot use",
		"rules: [{tools: [Bash], then: deny}]":              "hooks and exec cannot use",
	} {
		got := strings.Join(Check(authority.Record{Domain: "team.agents", Policy: "server: agents\notherwise: deny\n" + text}).Lines(), "\n")
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestAPolicyMayNameTheRuleThatItsRecordSets(t *testing.T) {
	unclaimed := func(string) (registry.DomainView, error) { return registry.DomainView{}, nil }
	for domain, want := range map[string]int{"team.agents": 0, "team.other": 1} {
		r := authority.Record{Domain: "team.agents", Rule: &authority.Rule{},
			Policy: "server: agents\notherwise: deny\nrules: [{tools: [shell], agora: {domain: " + domain + ", approvals: 1}}]"}
		if got, err := Domains(r, unclaimed); err != nil || len(got) != want {
			t.Errorf("%s: %q, %v", domain, got, err)
		}
	}
}

func TestAProofThatDemandsMoreThanTheRuleGetsOneWarning(t *testing.T) {
	for _, try := range []struct {
		rule  authority.Rule
		proof string
		want  int
	}{
		{authority.Rule{}, "operators: 1", 0},
		{authority.Rule{}, "operators: 2", 1},
		{authority.Rule{Operators: 2}, "operators: 2", 0},
		{authority.Rule{Operators: 2}, "operators: 3", 1},
		{authority.Rule{}, "passkeys: true", 1},
		{authority.Rule{Passkey: true}, "passkeys: true", 0},
	} {
		for _, pattern := range []string{"acme.deploy", "acme.*"} {
			r := authority.Record{Domain: pattern, Rule: &try.rule,
				Policy: "server: s\notherwise: deny\nrules: [{tools: [shell], agora: {domain: acme.deploy}, proof: {" + try.proof + "}}]"}
			got, err := Domains(r, func(string) (registry.DomainView, error) { return registry.DomainView{}, nil })
			got = append(got, Check(r).Lines()...)
			if err != nil || len(got) != try.want {
				t.Errorf("%s, %+v: %q, %v", pattern, try, got, err)
			}
		}
	}
}
