package proof_test

import (
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func TestTheFirstReleasesChangeOfVotersIsALink(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	voters, keys := w.voters(4)
	w.add("cluster.voters_changed", membership.VotersChanged{Epoch: 2, N: 4, Voters: voters})
	w.begin(voters, keys)
	if got, err := w.trust().Check(w.proof(w.leaf(2, 0), w.leaf(1, 3))); err != nil || got.Epoch != 2 {
		t.Errorf("got %+v, %v; want a proof by the voters of epoch 2", got, err)
	}
}

func TestAssumedVotersAreTrustedAndSkippedOnesAreNot(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.change(4)
	w.change(4)
	onward := w.change(4)
	trust, third := w.trust(), membership.VotersChanged{Epoch: 3, Voters: w.epochs[2].list}
	w.must(trust.Assume(third))
	if got, err := trust.Check(w.proof(w.leaf(4, 0), onward)); err != nil || got.Epoch != 4 || got.Faults != 1 || trust.Closing(3) != onward.Note {
		t.Errorf("got %+v, %v; want a proof by the voters of epoch 4, with the note that closed epoch 3", got, err)
	}
	_, err := trust.Check(w.proof(w.leaf(2, 0)))
	w.refused("a note of the skipped epoch", err, attest.CodeUntrusted)
	if _, ok := trust.Committee(2); ok {
		t.Error("the skipped epoch has a committee")
	}
	w.refused("a known epoch", trust.Assume(third), machine.CodeOutOfRange)
	w.refused("an absurd epoch", trust.Assume(membership.VotersChanged{Epoch: 1 << 40}), machine.CodeOutOfRange)
}
