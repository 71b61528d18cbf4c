package sim

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/pbft/sim"
)

// planOf is the plan that a campaign plays for a seed.
func planOf(seed int64) sim.Plan {
	return sim.NewPlan(seed, sim.Mix{Nodes: Sizes()[uint64(seed)%uint64(len(Sizes()))], Kinds: sim.Kinds()})
}

func TestNoScheduleViolatesAnything(t *testing.T) {
	t.Parallel()
	pl := NewPlayer()
	first := testmode.Seed(t) << 16
	for i := range testmode.Size[int64](400, 2000) {
		seed := first + i
		if v := pl.Play(planOf(seed), false).Violation; v != nil {
			t.Fatalf("%v; see deliberd sim --protocol views --seed %d --replay", v, seed)
		}
	}
}

// With a tick every half second, a voter of this schedule took a whole timeout to sign the last entry.
func TestTheSimulatedClockIsNoGroundForAReset(t *testing.T) {
	t.Parallel()
	if v := NewPlayer().Play(planOf(1183723), false).Violation; v != nil {
		t.Error(v)
	}
}

// In this schedule a leader resigns, and each write to a disk takes 0.9 s, so the first starts come too late.
func TestAResetOnSlowDisksEndsOnceTheDeadlineHasGrown(t *testing.T) {
	t.Parallel()
	if r := NewPlayer().Play(planOf(1798936160350), false); r.Violation != nil || r.Views < 3 {
		t.Errorf("%d resets: %v", r.Views, r.Violation)
	}
}

// In this schedule a voter gets a certificate of a view, and then the others' promises, before it gets the start.
func TestAVoterThatHasMissedAStartSignsNoInvalidReport(t *testing.T) {
	t.Parallel()
	if r := NewPlayer().Play(planOf(117923547316519), false); r.Violation != nil || r.Views == 0 {
		t.Errorf("%d resets: %v", r.Views, r.Violation)
	}
}

// In this schedule the Byzantine first leader resigns before its successor has begun the first view.
func TestReplacingAByzantineFirstLeaderIsNoMistake(t *testing.T) {
	t.Parallel()
	if r := NewPlayer().Play(planOf(1798937657980), false); r.Violation != nil || r.Views == 0 {
		t.Errorf("%d resets: %v", r.Views, r.Violation)
	}
}

func TestASeedPlaysAlikeWhateverWasPlayedBefore(t *testing.T) {
	t.Parallel()
	pl := NewPlayer()
	for seed := range int64(10) {
		a, b := pl.Play(planOf(seed), true), NewPlayer().Play(planOf(seed), true)
		if a.Transcript != b.Transcript || a.Fingerprint != b.Fingerprint || a.Fingerprint != pl.Play(planOf(seed), false).Fingerprint {
			t.Fatalf("seed %d went two ways", seed)
		}
	}
}

// TestWithTooManyByzantineVotersAgreementBreaks is the control: the oracles can fail. What
// two quorums share must be Byzantine, which is f+1 voters but at n = 5.
func TestWithTooManyByzantineVotersAgreementBreaks(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for _, n := range testmode.Size([]int{4, 7}, []int{4, 5, 6, 7}) {
		pl, mix := NewPlayer(), sim.Mix{Nodes: n, Kinds: []sim.Kind{sim.Equivocating, sim.DoubleVoter}, Excess: 2*quorum.Q(n) - n - quorum.F(n)}
		missing := map[string]bool{"agreement": true, "undone": true}
		for seed := int64(0); len(missing) > 0; seed++ {
			if seed == 2000 {
				t.Fatalf("%d voters, %d too many of them Byzantine, never violate %v", n, mix.Excess, missing)
			}
			if v := pl.Play(sim.NewPlan(seed, mix), false).Violation; v != nil {
				delete(missing, v.Oracle)
			}
		}
	}
}

func TestSchedulesHoldWhatTheyAreFor(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	missing := map[string]bool{}
	for _, mark := range []string{
		"and stalls", "and forks in two", "and forks for each", "and censors", "and starves", "and dawdles", "and skews", "and pauses", "and floods", "resigns", "lets Raft elect", "signs two starts",
		"crashes before a write of its journal", "crashes during a write of its journal", "a write of its store", "a write of a Raft directory",
		"a write of its Raft log", "a write of a closing checkpoint", "all nodes crash", "enters epoch 2", "dies", "is contradicted",
		"gets an older journal back", "disables its key", "for view 0.18446744073709551615", "begins a read",
	} {
		missing[mark] = true
	}
	pl := NewPlayer()
	for seed := int64(0); len(missing) > 0; seed++ {
		if seed == 1000 {
			t.Fatalf("no transcript has %v", missing)
		}
		transcript := pl.Play(planOf(seed), true).Transcript
		for mark := range missing {
			if strings.Contains(transcript, mark) {
				delete(missing, mark)
			}
		}
	}
}
