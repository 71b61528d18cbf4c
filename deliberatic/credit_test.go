package deliberatic_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

func (r *rig) balance(round string) int64 { return *r.explain(round).BalanceMilli }

// outweigh opens a round in which a measurement lifts ann's no above the yes of bob and cid. It still collects.
func (r *rig) outweigh(more obj) (round, no, yes string) {
	r.t.Helper()
	round = r.open(but(obj{"method": "merit", "participants": trio, "evaluators": []string{"eve"}}, more))
	r.do("eve", "measure", obj{"round": round, "answer": "no"})
	no, yes = r.cite("ann", round, "no"), r.cite("bob", round, "yes")
	r.cite("cid", round, "yes")
	return round, no, yes
}

func TestConcurrentRoundsCannotSpendTheSameCredit(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	var rounds, got []string
	for _, domain := range []any{"risk", nil, "risk", nil} {
		round, _, _ := r.outweigh(obj{"domain": domain})
		rounds = append(rounds, round)
	}
	for _, round := range rounds[:3] {
		r.done(round, trio...)
	}
	if e := r.explain(rounds[3]); e.Why != deliberatic.WhyNoCredit || *e.GapNano != -375_000_000 {
		t.Errorf("the fourth round stands at %+v", e)
	}
	for _, round := range rounds {
		v := r.finish(round).Verdict
		got = append(got, v.Author+" "+string(v.HeadCount.Credit))
	}
	if want := []string{"ann spent", "ann spent", "ann spent", "bob lacking"}; !slices.Equal(got, want) || r.balance(rounds[0]) != 20 {
		t.Errorf("got %q and the balance %d", got, r.balance(rounds[0]))
	}
}

func TestAPersonIsAskedForTheOutcomeThatRepaysAnOverruling(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]int64{"no": 4005, "neither": 3005, "yes": 2005} {
		r := newRigOfFive(t)
		round, no, _ := r.outweigh(nil)
		r.finish(round)
		for _, other := range []string{"ann", "eve", "zoe"} {
			r.asks(other)
		}
		r.do("op", "outcome", obj{"round": round, "results": []obj{{"position": no, "right": answer == "no"}}})
		r.asks("op", "outcome outcome")
		r.do("op", "outcome", obj{"round": round, "answer": answer, "unstated": true})
		r.asks("op")
		if got := r.balance(round); got != want {
			t.Errorf("after the outcome %s the balance is %d, want %d", answer, got, want)
		}
	}
}

func TestALateOutcomeCountsAndCreditEndsAtTen(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	var round string
	for range 8 {
		round, _, _ = r.outweigh(nil)
		r.finish(round)
		r.Advance(30 * 24 * 3600_000)
		r.asks("op")
		r.do("op", "outcome", obj{"round": round, "answer": "no"})
	}
	if got := r.balance(round); got != 10_000 {
		t.Errorf("the balance is %d", got)
	}
}

func TestOnlyAnOverrulingThatChangesNothingIsFree(t *testing.T) {
	t.Parallel()
	for _, reviewed := range []bool{false, true} {
		r := newRigOfFive(t)
		round, no, yes := r.outweigh(obj{"on_rejected": "human"})
		r.done(round, trio...)
		r.confirm("bob", round, no, false)
		r.confirm("cid", round, no, false)
		want := int64(2000)
		if reviewed {
			r.do("op", "review", obj{"round": round, "winner": yes})
			want = 3005
		}
		r.finish(round)
		r.do("op", "outcome", obj{"round": round, "answer": "yes"})
		if got := r.balance(round); got != want {
			t.Errorf("reviewed %v: the balance is %d, want %d", reviewed, got, want)
		}
	}
}

func TestEachOperatorAndEachClaimHasItsOwnAccount(t *testing.T) {
	t.Parallel()
	r, d := organizations(t)
	round, _, _ := r.outweigh(nil)
	r.finish(round)
	r.asks("bolt")
	r.refused(machine.CodeNotAuthorized, "bolt", "outcome", obj{"round": round, "answer": "no"})
	r.asks("acme", "outcome outcome")
	r.do("bolt", "outcome", obj{"round": round, "answer": "yes"})

	ofBolt := r.do("bob", "open", obj{"title": "x", "domain": "risk", "method": "merit"}).Round
	d.claim = &authority.Domain{Claim: "risk", Owners: []string{"acme", "bolt"}}
	inClaim := r.open(obj{"method": "merit", "participants": trio})
	if got := []int64{r.balance(round), r.balance(ofBolt), r.balance(inClaim)}; !slices.Equal(got, []int64{2005, 3000, 3000}) {
		t.Errorf("the balances are %v", got)
	}
}

// The adversary plays all members and the evaluator. It also chooses which answer is true after it has seen the
// verdict, which outcomes are reported and when, and how many rounds run at once.
func TestNoAdversaryCostsMoreRightVerdictsThanTheCredit(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	answers := []string{"A", "B", "C"}
	worst, random := 0, seeded(t)
	for range 8 {
		r := newRigOfFive(t)
		var unreported []obj
		lost, rounds := 0, 0
		for rounds < 24 {
			var running []string
			for range 1 + random.IntN(4) {
				running = append(running, r.drawRound(random, answers))
			}
			for _, round := range running {
				for r.expire(round) {
				}
				verdict, vote := verdictAndVote(t, r.view(round))
				truth := append([]string{vote, vote}, answers...)[random.IntN(5)]
				if truth == vote {
					lost++
				}
				if truth == verdict {
					lost--
				}
				rounds++
				worst = max(worst, lost)
				// The bound follows from this, since no balance is negative.
				if balance := r.balance(round); balance < 0 || 1000*lost > 3000+5*(rounds+len(running))-int(balance) {
					t.Fatalf("%d verdicts are lost in %d rounds, with the balance %d", lost, rounds, balance)
				}
				unreported = append(unreported, obj{"round": round, "answer": truth})
			}
			random.Shuffle(len(unreported), reflect.Swapper(unreported))
			for range random.IntN(len(unreported) + 1) {
				r.do("op", "outcome", unreported[0])
				unreported = unreported[1:]
			}
		}
	}
	if worst != 3 {
		t.Errorf("the worst adversary has cost %d verdicts, so the test does not reach the bound", worst)
	}
}

// drawRound plays a round up to the confirmations.
func (r *rig) drawRound(random *rand.Rand, answers []string) string {
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}, "options": answers}))
	for _, id := range trio {
		r.cite(id, round, answers[random.IntN(3)], []string{"true"}[random.IntN(2):]...)
	}
	r.check(round)
	r.do("eve", "measure", obj{"round": round, "answer": answers[random.IntN(3)]})
	r.done(round, trio...)
	if out := r.view(round).State.Outcome; out.Winner != out.HeadCount.Winner && random.IntN(4) == 0 {
		r.confirm("bob", round, out.Winner, false)
		r.confirm("cid", round, out.Winner, false)
	}
	return round
}

// verdictAndVote has the answers of the verdict and of the head count. It counts the heads itself.
func verdictAndVote(t *testing.T, v *deliberatic.View) (verdict, vote string) {
	answer, supports := map[string]string{}, map[string]int{}
	for _, a := range v.Arguments {
		if a.Kind == deliberatic.PositionKind {
			answer[a.ID] = string(a.Answer[1])
		} else {
			supports[a.Target]++
		}
	}
	most := v.Verdict.HeadCount.Winner
	for id := range answer {
		if supports[id] > supports[most] {
			t.Fatalf("more hold %s than the head count's winner", answer[id])
		}
	}
	return answer[v.Verdict.Winner], answer[most]
}

func TestARoundKeepsTheLastCreditThatItHasPaid(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	for range 2 {
		round, _, _ := r.outweigh(nil)
		r.finish(round)
	}
	third, no, _ := r.outweigh(obj{"evaluators": []string{"dan", "eve"}, "tau": 1})
	r.expire(third)
	r.do("dan", "measure", obj{"round": third})
	if v := r.finish(third).Verdict; v.Winner != no {
		t.Errorf("a second evaluation has led to %+v", v.HeadCount)
	}
	fourth, _, yes := r.outweigh(nil)
	if v := r.finish(fourth).Verdict; v.Winner != yes {
		t.Errorf("a fraction of credit has led to %+v", v.HeadCount)
	}
}

func TestARoundWithALowTurnoutCostsNoCredit(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, _, _ := r.outweigh(obj{"participants": agents, "min_turnout": 4})
	if v := r.finish(round).Verdict; v.Reason != deliberatic.ReasonLowTurnout || r.balance(round) != 3000 {
		t.Errorf("the reason is %q, and the balance %d", v.Reason, r.balance(round))
	}
}

func TestAnEvaluatorAndAHumanOpenerMayReport(t *testing.T) {
	t.Parallel()
	r, _ := organizations(t)
	round, _, _ := r.outweigh(nil)
	r.finish(round)
	r.do("eve", "outcome", tool(round, obj{"answer": "no"}))
	if got := r.balance(round); got != 4005 {
		t.Errorf("the balance is %d", got)
	}
	round = r.do("hal", "open", obj{"title": "x", "method": "merit", "participants": trio}).Round
	r.cite("ann", round, "no")
	r.finish(round)
	r.refused(machine.CodeNotAuthorized, "zoe", "outcome", obj{"round": round, "answer": "no"})
	r.do("hal", "outcome", obj{"round": round, "answer": "no"})
}

func TestAnArchivedOverrulingLeavesTheInbox(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, _, _ := r.outweigh(nil)
	r.finish(round)
	ended, err := archive.HooksOf(deliberatic.Name).Ended(r.Tx, round)
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range ended.Keys {
		delete(r.Tx, k)
	}
	r.asks("op")
}
