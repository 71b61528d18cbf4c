package sim

import (
	"strings"
	"testing"

	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/pbft/sim"
)

func TestASeedPlaysAlikeWhateverWasPlayedBefore(t *testing.T) {
	pl := NewPlayer(4)
	for seed := range int64(30) {
		p := sim.NewPlan(seed, sim.Mix{Nodes: 4, Kinds: sim.Kinds()})
		a, b := pl.Play(p, true), NewPlayer(4).Play(p, true)
		if a.Transcript != b.Transcript || a.Fingerprint != b.Fingerprint || a.Fingerprint != pl.Play(p, false).Fingerprint {
			t.Fatalf("seed %d went two ways", seed)
		}
	}
}

// TestWithTooManyLiarsAgreementBreaks is the control: the oracles can fail.
func TestWithTooManyLiarsAgreementBreaks(t *testing.T) {
	for _, n := range []int{3, 4, 5, 6, 7, 10} {
		excess := 2*quorum.Q(n) - n - quorum.F(n) // what two quorums share must be lying
		pl := NewPlayer(n)
		for seed := int64(0); ; seed++ {
			if seed == 3000 {
				t.Fatalf("%d voters, too many of them lying, keep to one log", n)
			}
			r := pl.Play(sim.NewPlan(seed, sim.Mix{Nodes: n, Kinds: []sim.Kind{sim.Equivocating, sim.DoubleVoter}, Excess: excess}), false)
			if r.Violation != nil && r.Violation.Oracle == "agreement" {
				t.Logf("%d voters, seed %d: %v", n, seed, r.Violation)
				break
			}
		}
	}
}

func TestSchedulesHoldWhatTheyAreFor(t *testing.T) {
	all := ""
	for _, n := range []int{2, 4, 7} {
		pl := NewPlayer(n)
		for seed := range int64(100) {
			r := pl.Play(sim.NewPlan(seed, sim.Mix{Nodes: n, Kinds: sim.Kinds()}), true)
			if r.Violation != nil {
				t.Errorf("%d voters, seed %d: %v", n, seed, r.Violation)
			}
			all += r.Transcript
		}
	}
	for _, mark := range []string{
		"(epoch 3) holds the proof", "sees another log", "holds proof against", "is contradicted", "crashes before it stores", "crashes once it has stored",
		"crashes while it sends", "starts again at entry", "gets an earlier journal back", "gets a copy", "its journal lacks what its key has signed",
	} {
		if !strings.Contains(all, mark) {
			t.Errorf("no transcript has %q", mark)
		}
	}
}

// A node may crash as it signs for one epoch while it applies an entry of the next.
func TestANodeThatCrashesAppliesNothingMore(t *testing.T) {
	if r := NewPlayer(6).Play(sim.NewPlan(21000007338, sim.Mix{Nodes: 6, Kinds: sim.Kinds()}), false); r.Violation != nil {
		t.Error(r.Violation)
	}
}
