package doctor

import (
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
