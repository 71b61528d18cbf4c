package doctor

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/registry"
)

func TestASharedDomainIsAWarningUnlessItsCallsAreConfined(t *testing.T) {
	for _, c := range []struct {
		pattern  string
		confined bool
		want     Level
	}{
		{"deploy", true, Warning},
		{"*", true, Warning},
		{"tools.coding-agents", true, OK},
		{"tools.coding-agents", false, Warning},
	} {
		shared := registry.SharedDomain{Pattern: c.pattern, Operators: []string{"acme", "bolt"}}
		got := sharedFindings(registry.SharedList{Domains: []registry.SharedDomain{shared}, Confined: c.confined})
		if len(got) != 1 || got[0].Level != c.want || (got[0].Fix != "") != (c.want == Warning) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestAPendingResetAndADeadPinAreWarnings(t *testing.T) {
	reset := &registry.DomainReset{Claim: "acme.*", Owners: []string{"acme"}, By: []string{"acme", "host"}}
	got := recordFindings([]registry.DomainView{
		{Claim: "acme.*", Reset: reset},
		{Claim: "acme.*", Reset: reset, Owners: reset.Owners, Record: &registry.DomainRecord{Domain: "acme.a"}},
	}, []registry.DomainDefect{{Domain: "acme.a", Dead: []string{"ada"}, Frozen: true}})
	if len(got) != 2 || !strings.Contains(got[0].Message, "acme, host asked for a reset") || !strings.Contains(got[1].Message, "only a reset") {
		t.Errorf("%+v", got)
	}
}
