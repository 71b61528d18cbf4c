package node

import (
	"testing"

	"github.com/deliberd/deliberd/api"
)

func TestSignaturesAreWaivedOnlyForAnEntryThatAMajorityHasApplied(t *testing.T) {
	at := func(index uint64) answered { return answered{answers: true, says: &api.Standing{AppliedIndex: index}} }
	for name, c := range map[string]struct {
		voters []answered
		want   bool
	}{
		"three of five":   {[]answered{at(7), at(7), at(8), {}, {}}, true},
		"one is behind":   {[]answered{at(7), at(7), at(6), {}, {}}, false},
		"half":            {[]answered{at(7), at(7), {}, {}}, false},
		"a node is alone": {[]answered{at(7), {}, {}, {}}, false},
	} {
		if got := mostHaveApplied(c.voters, 7); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
