// A node that is cut off must not end an epoch without signatures.

package core

import (
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/node/internal/peers"
)

func TestSignaturesAreWaivedOnlyForAnEntryThatAMajorityHasApplied(t *testing.T) {
	at := func(index uint64) peers.Answer {
		return peers.Answer{Answers: true, Says: &api.Standing{AppliedIndex: index}}
	}
	for name, c := range map[string]struct {
		voters []peers.Answer
		want   bool
	}{
		"three of five":   {[]peers.Answer{at(7), at(7), at(8), {}, {}}, true},
		"one is behind":   {[]peers.Answer{at(7), at(7), at(6), {}, {}}, false},
		"half":            {[]peers.Answer{at(7), at(7), {}, {}}, false},
		"a node is alone": {[]peers.Answer{at(7), {}, {}, {}}, false},
	} {
		if got := mostHaveApplied(c.voters, 7); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
