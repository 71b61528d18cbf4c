package check

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// resetRun has a sample of n1 each second. Attestation stalls from second 10 until a reset in second 15.
func resetRun() *history.History {
	h := &history.History{Logs: map[string][]history.Event{"n1": nil}}
	for second := range uint64(30) {
		head := history.Head{Size: second + 1, Root: "aa"}
		s := history.Sample{At: time.Duration(second) * time.Second, Node: "n1", Log: head, Attested: head}
		if second >= 15 {
			s.Generation = 1
		} else if second > 10 {
			s.Attested.Size = 11
		}
		h.Samples = append(h.Samples, s)
	}
	return h
}

func TestAResetExcusesOnlyWhatItCouldHaveRevoked(t *testing.T) {
	for second, excused := range map[time.Duration]bool{3: false, 8: false, 11: true, 14: true, 15: true, 20: false} {
		at := second * time.Second
		h := resetRun()
		h.Ops = []history.Op{{Node: "n1", ActionID: "lost", Outcome: history.Acknowledged, Revocable: true, Call: at, Return: at}}
		h.Samples[second].Log.Root = "bb"
		h.Samples = append(h.Samples, history.Sample{Node: "n2", Attested: history.Head{Size: uint64(second) + 1, Root: "aa"}})
		for _, checker := range []string{"nothing-lost", "equal-roots"} {
			if v := verdictOf(h, checker); (v.Violations == 0) != excused {
				t.Errorf("ordered at %v: %+v", at, v)
			}
		}
	}
}

func TestAForkExcusesNothingThatWasOrderedBefore(t *testing.T) {
	r := newRevocations(&history.History{Faults: []history.Fault{{Nemesis: "fork", Effect: "carried out", Start: 5, End: 6}}})
	if r.mayRevoke("n1", 3, 4) || !r.mayRevoke("n1", 4, 5) {
		t.Error("the fork's start is not the limit")
	}
}

func TestEntriesThatAwaitTheirRevocationAreOfThePreviousGeneration(t *testing.T) {
	for role, want := range map[string]bool{"observer": true, "follower": false} {
		h := &history.History{}
		add := func(role string, generation, attested uint64) {
			for range 5 {
				h.Samples = append(h.Samples, history.Sample{At: time.Duration(len(h.Samples)), Node: "n1", Role: role,
					Generation: generation, Log: history.Head{Size: 20}, Attested: history.Head{Size: attested}})
			}
		}
		add("follower", 0, 10)
		add(role, 1, 10)
		add("follower", 1, 20)
		if got := newRevocations(h).mayRevoke("n1", 9, 9); got != want {
			t.Errorf("the unattested head of a node with the role %s may be revoked: %t", role, got)
		}
	}
}
