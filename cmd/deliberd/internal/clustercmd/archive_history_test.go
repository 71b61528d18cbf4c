package clustercmd

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

func TestOnlyContinuedFilesThatDifferUnderOneNumberConflict(t *testing.T) {
	files := []*verifiedArchive{
		{Segment: 1, key: "a", History: continued}, {Segment: 1, key: "a", History: continued}, {Segment: 1, key: "b", History: leftBehind},
		{Segment: 2, key: "c", History: leftBehind},
		{Segment: 4, key: "d", History: continued}, {Segment: 4, key: "e", History: continued},
	}
	markConflicts(files)
	var got []string
	for _, v := range files {
		got = append(got, v.History)
	}
	if want := []string{continued, continued, leftBehind, leftBehind, conflicting, conflicting}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if gaps := gapsIn(files); !slices.Equal(gaps, []gap{{2, 3}}) {
		t.Errorf("the gaps are %v", gaps)
	}
}

func TestAProofCannotBringTheGenesisOfAnotherCluster(t *testing.T) {
	named, brought := membership.Genesis{Name: "named"}, membership.Genesis{Name: "brought"}
	_, err := earlierTrust(&proof.Proof{Cluster: named.Hash(), Genesis: &brought}, t.TempDir())
	if r, ok := machine.IsRefusal(err); !ok || r.Code != attest.CodeWrongCluster {
		t.Errorf("got %v", err)
	}
}
