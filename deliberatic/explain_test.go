package deliberatic_test

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine/machinetest"
	"pgregory.net/rapid"
)

func (r *rig) explain(round string) deliberatic.Explanation {
	r.t.Helper()
	var e deliberatic.Explanation
	if err := r.Query("deliberatic.explain", "zoe", obj{"round": round}, &e); err != nil {
		r.t.Fatal(err)
	}
	return e
}

func TestAnExplanationAddsUp(t *testing.T) {
	for _, influence := range []deliberatic.Influence{deliberatic.PerAuthor, deliberatic.PerArgument} {
		t.Run(string(influence), func(t *testing.T) { checkExplanationAddsUp(t, influence) })
	}
}

func checkExplanationAddsUp(t *testing.T, influence deliberatic.Influence) {
	r := newRig(t)
	round := r.open(obj{"influence": influence})
	yes := r.position("ann", round, "yes", 0.9)
	no := r.position("bob", round, "no", 0.3)
	ch := r.do("cid", "challenge", obj{"round": round, "target": yes, "evidence": evidence(0.5, 0)}).Argument
	r.do("dan", "support", obj{"round": round, "target": no, "evidence": evidence(0.25, 0)})
	r.do("ann", "relate", obj{"round": round, "from": yes, "to": ch, "relation": "attack"})
	e := r.explain(round)
	if !e.Provisional || e.Phase != deliberatic.PhaseCollecting || e.Winner != yes || len(e.Waiting) != 4 || e.Moderator != "cid" {
		t.Fatalf("%+v", e)
	}
	for _, a := range e.Arguments {
		sum := a.BaseNano
		for _, s := range a.Shares {
			sum += s.ShareNano
			if s.CrossReference != (s.From == yes && a.ID == ch) {
				t.Errorf("share %+v of %s", s, a.ID)
			}
		}
		if d := sum - a.SigmaNano; d < -3 || d > 3 {
			t.Errorf("%s: shares add up to %d, sigma is %d", a.ID, sum, a.SigmaNano)
		}
	}
}

// dan's challenge of cid's raises ann's position, though no edge leads there.
func TestAnExplanationNamesWhoMovedAPosition(t *testing.T) {
	for _, method := range []string{"fixed-point", "quadratic-energy", "rectified", "literal-jacobi"} {
		r := newRig(t)
		round := r.open(obj{"method": method})
		yes := r.position("ann", round, "yes", 0.9)
		r.Advance(1)
		no := r.position("bob", round, "no", 0.5)
		against := r.challenge("cid", round, yes, 0.5)
		r.Advance(1)
		r.challenge("dan", round, against, 0.5)
		moved := r.explain(round).MovedBy
		if len(moved) != 2 || string(moved[0].Answer) != `"yes"` || string(moved[1].Answer) != `"no"` || moved[0].Position != yes || moved[1].Position != no || len(moved[0].By) != 3 || len(moved[1].By) != 1 {
			t.Fatalf("%s: %+v", method, moved)
		}
		for i, m := range moved[0].By {
			if (m.EffectNano > 0) != (m.Author != "cid") || i == 0 && m.Author != "ann" {
				t.Errorf("%s: %+v", method, moved)
			}
		}
		if by := moved[0].By; method == "fixed-point" && (by[0].EffectNano != 900_000_000 || by[1].EffectNano != -400_000_000 || by[2].EffectNano != 320_000_000) {
			t.Errorf("%+v", by)
		}
	}
}

func TestAFlipIsWhatItTakesAndNoLess(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		r := &deliberatic.Round{ID: "r", TauNano: deliberatic.DefaultTau, GammaPlus: 0.6, GammaMinus: 0.8, WeightMethod: "literal",
			Method: rapid.SampledFrom([]string{"fixed-point", "quadratic-energy", "rectified", "literal-jacobi"}).Draw(rt, "method")}
		for _, id := range agents {
			r.Participants = append(r.Participants, deliberatic.Participant{ID: id, Rho: rapid.Float64Range(0.5, 2).Draw(rt, "rho")})
		}
		var args []*deliberatic.Argument
		n := rapid.IntRange(2, 12).Draw(rt, "n")
		for i := range n {
			a := &deliberatic.Argument{ID: string(rune('a' + i)), Author: rapid.SampledFrom(agents).Draw(rt, "author"), Kind: deliberatic.PositionKind,
				Evidence: []deliberatic.Evidence{{Value: new(rapid.Float64Range(0, 1).Draw(rt, "value")), Confidence: new(0.0)}}}
			if i >= 2 && rapid.Bool().Draw(rt, "argument") {
				a.Kind = rapid.SampledFrom([]deliberatic.ArgumentKind{deliberatic.ChallengeKind, deliberatic.SupportKind}).Draw(rt, "kind")
				a.Target = args[rapid.IntRange(0, i-1).Draw(rt, "target")].ID
			}
			args = append(args, a)
		}
		e, err := deliberatic.Explain(r, args, nil)
		if err != nil {
			rt.Fatal(err)
		}
		if e.Flip == nil || max(e.Flip.ChangeNano, -e.Flip.ChangeNano) < 20_000 {
			return
		}
		at := func(nano int64) string {
			for _, a := range args {
				if a.ID == e.Flip.Argument {
					old := a.Evidence
					a.Evidence = []deliberatic.Evidence{{Value: new(min(1, max(0, float64(nano)/1e9))), Confidence: new(0.0)}}
					defer func() { a.Evidence = old }()
				}
			}
			g, _, err := deliberatic.Grade(r, args)
			if err != nil {
				rt.Fatal(err)
			}
			return g.Winner
		}
		step := int64(1000)
		if e.Flip.ChangeNano < 0 {
			step = -step
		}
		beyond := e.Flip.ToNano + 10*step
		if beyond < 0 || beyond > 1e9 {
			return
		}
		searched := r.Method != "fixed-point" || e.Status != "exact" && e.Status != "converged" && e.Status != "continuized"
		if got := at(beyond); got == e.Winner && (!searched || at(e.Flip.ToNano) == e.Winner) {
			rt.Errorf("beyond the flip %+v %s still wins", *e.Flip, got)
		}
		if short := e.Flip.ToNano - 10*step; (short-e.Flip.FromNano)*step > 0 {
			if got := at(short); got != e.Winner {
				rt.Errorf("short of the flip %+v %s wins already, not %s", *e.Flip, got, e.Winner)
			}
		}
	})
}

func TestEveryMethodSaysWhatWouldTurnIt(t *testing.T) {
	for _, method := range []string{"fixed-point", "quadratic-energy", "rectified", "literal-jacobi"} {
		r := newRig(t)
		round := r.open(obj{"method": method})
		yes := r.position("ann", round, "yes", 0.8)
		no := r.position("bob", round, "no", 0.5)
		r.do("cid", "challenge", obj{"round": round, "target": yes, "evidence": evidence(0.25, 0)})
		e := r.explain(round)
		if e.Method != method || e.Winner == "" || e.Flip == nil || e.Flip.Then == e.Winner || e.Flip.Then != yes && e.Flip.Then != no || e.Flip.ToNano-e.Flip.FromNano != e.Flip.ChangeNano {
			t.Errorf("%s: winner %s, flip %+v", method, e.Winner, e.Flip)
		}
		if e.PathFlip == nil || e.PathFlip.Then == string(e.Path) {
			t.Errorf("%s: path %s, flip %+v", method, e.Path, e.PathFlip)
		}
	}
}

func TestAnEndedRoundIsExplainedByItsPath(t *testing.T) {
	r := newRig(t)
	round, winner, _ := r.close(nil)
	r.done(round, agents...)
	if e := r.explain(round); e.Path != deliberatic.PathConflict || e.Why != "gap_within_tau" || e.ClosedBy != "all_final" || e.Provisional {
		t.Fatalf("%+v", e)
	}
	r.certify(round)
	e := r.explain(round)
	if e.Path != deliberatic.PathConflict || e.Winner != winner || *e.GapNano != 100_000_000 {
		t.Fatalf("%+v", e)
	}
	if e.PathFlip == nil || e.PathFlip.Then != "fast" || e.PathFlip.ChangeNano != 50_000_000 && e.PathFlip.ChangeNano != -50_000_000 {
		t.Fatalf("path flip %+v", e.PathFlip)
	}
	if e.Flip == nil || e.Flip.ChangeNano != 100_000_000 && e.Flip.ChangeNano != -100_000_000 {
		t.Fatalf("flip %+v", e.Flip)
	}
}

func TestNoWeightChangesAPathThatTheRulesAskFor(t *testing.T) {
	r := newRig(t)
	round, _, _ := r.close(obj{"rule": "supermajority"})
	if e := r.explain(round); e.Why != deliberatic.WhySupermajority || e.PathFlip != nil || e.Flip == nil {
		t.Errorf("%s, path flip %+v, flip %+v", e.Why, e.PathFlip, e.Flip)
	}
}

// An explanation may compute for seconds. Every use of a read's Tx errs once its
// caller has left: it must go on using it.
func TestAnExplanationEndsSoonAfterItsCallerHasLeft(t *testing.T) {
	r := newRig(t)
	round := r.open(obj{"method": "rectified"})
	yes := r.position("ann", round, "yes", 0.8)
	r.position("bob", round, "no", 0.5)
	r.do("cid", "challenge", obj{"round": round, "target": yes, "evidence": evidence(0.25, 0)})
	for _, q := range r.Machine.Queries() {
		if q.Name != "deliberatic.explain" {
			continue
		}
		tx := &machinetest.Failing{Tx: r.Tx, Fails: 20}
		if _, err := q.Run(tx, r.Ctx(), "zoe", []byte(`{"round":"`+round+`"}`)); !errors.Is(err, machinetest.ErrStore) || tx.Calls != 20 {
			t.Fatalf("the caller left at the 20th of %d calls: %v", tx.Calls, err)
		}
	}
}
