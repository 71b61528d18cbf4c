package domaincheck

import (
	"testing"

	"github.com/deliberd/deliberd/registry"
)

func TestAGrantIsIgnoredOnlyIfItCountsNowhere(t *testing.T) {
	rows := []registry.DomainRow{{Domain: "a.*", Owners: []string{"acme"}}, {Domain: "a.b.*", Owners: []string{"bolt"}}}
	for pattern, want := range map[string]bool{"*": false, "x": false, "a.*": false, "a.b.c": false, "a.c": true, "evaluation.a.c": true} {
		if _, got := Ignores(rows, pattern, "bolt"); got != want {
			t.Errorf("%s: ignored is %v", pattern, got)
		}
	}
}
