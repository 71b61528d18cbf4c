package deliberatic_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// newRigOfFive is a rig in which eve has a grant too.
func newRigOfFive(t testing.TB) *rig {
	r := newRig(t)
	r.Grant("eve", "risk", "1", "1")
	return r
}

var five = append(slices.Clone(agents), "eve")

func (r *rig) support(actor, round, target string, value float64) string {
	r.t.Helper()
	return r.do(actor, "support", obj{"round": round, "target": target, "evidence": evidence(value, 0)}).Argument
}

// twoAndTwo has four agents hold 4, and eve hold 5 and challenge each of them.
func (r *rig) twoAndTwo(more obj) (round, four string) {
	round = r.open(more)
	four = r.position("ann", round, 4, 0.8)
	rivals := []string{four}
	for _, id := range agents[1:] {
		rivals = append(rivals, r.support(id, round, four, 0.8))
	}
	r.position("eve", round, 5, 0.8)
	for _, id := range rivals {
		r.challenge("eve", round, id, 0.8)
	}
	r.done(round, five...)
	return round, four
}

func TestOneMemberWhoChallengesEverythingLosesToFour(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version uint64
		open    obj
		loses   bool
	}{
		{feature.Latest, nil, true},
		{feature.Latest, obj{"method": "quadratic-energy"}, true},
		{feature.Latest, obj{"method": "track-record"}, true},
		{feature.Latest, obj{"influence": "per-argument"}, false},
		{2, nil, true},
		{1, nil, false},
	} {
		r := newRigOfFive(t)
		r.Version = c.version
		round, four := r.twoAndTwo(c.open)
		if out := r.view(round).State.Outcome; (out.Winner == four) != c.loses {
			t.Errorf("version %d, %v: %+v", c.version, c.open, out.Strengths)
		}
	}
}

func TestARoundKeepsTheRulesOfItsOpening(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.Version = 1
	for _, more := range []obj{{"method": "track-record"}, {"influence": "per-author"}, {"min_turnout": 2}, {"min_confirmations": 2}} {
		more["title"], more["domain"] = "Lend?", "risk"
		r.refused(deliberatic.CodeOldRules, "ann", "open", more)
	}
	round := r.open(nil)
	r.Version = feature.Latest
	yes, no := r.position("ann", round, "yes", 0.9), r.position("bob", round, "no", 0.5)
	r.challenge("ann", round, no, 0.5)
	r.refused(deliberatic.CodeOldRules, "cid", "decline", obj{"round": round, "reason": "busy"})
	r.done(round, five...)
	for _, id := range agents[:3] {
		r.confirm(id, round, yes, true)
	}
	account, _ := r.traced(r.export(round))
	if v := account.Verdict; v.Turnout != nil || v.Strengths[1].SigmaNano != 100_000_000 {
		t.Errorf("the verdict follows later rules: %+v", v)
	}
}

// debate is a round's graph, without a machine.
type debate struct {
	args  []*deliberatic.Argument
	said  map[string]bool // author, target and relation of each edge
	rules uint64
}

func (d *debate) add(author string, kind deliberatic.ArgumentKind, target *deliberatic.Argument, w float64) *deliberatic.Argument {
	certain := 0.0
	a := &deliberatic.Argument{ID: fmt.Sprintf("%04d", len(d.args)), Author: author, Kind: kind, Evidence: []deliberatic.Evidence{{Value: &w, Confidence: &certain}}}
	if target != nil {
		if a.Target = target.ID; !d.allows(author, target, kind == deliberatic.ChallengeKind) {
			return nil
		}
	}
	d.args = append(d.args, a)
	return a
}

func (d *debate) relate(from, to *deliberatic.Argument, attack bool) {
	if rel := map[bool]deliberatic.Relation{true: deliberatic.Attack, false: deliberatic.Support}[attack]; d.allows(from.Author, to, attack) {
		from.Refs = append(from.Refs, deliberatic.CrossRef{To: to.ID, Relation: rel})
	}
}

// allows applies the machine's rule: no edge to one's own argument, and none twice.
func (d *debate) allows(author string, to *deliberatic.Argument, attack bool) bool {
	k := fmt.Sprint(author, to.ID, attack)
	if d.said == nil {
		d.said = map[string]bool{}
	}
	fresh := to.Author != author && !d.said[k]
	d.said[k] = true
	return fresh
}

func (d *debate) round(influence deliberatic.Influence) *deliberatic.Round {
	r := &deliberatic.Round{Method: "fixed-point", WeightMethod: "literal", GammaPlus: 0.6, GammaMinus: 0.8, Influence: influence, Rules: d.rules}
	var authors []string
	for _, a := range d.args {
		authors = append(authors, a.Author)
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(authors))) {
		r.Participants = append(r.Participants, deliberatic.Participant{ID: id, Kind: machine.Agent, Rho: 1})
	}
	return r
}

func (d *debate) compute(t *testing.T, influence deliberatic.Influence) *semantics.Result {
	t.Helper()
	result, err := deliberatic.Compute(d.round(influence), d.args, nil)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func (d *debate) sigma(t *testing.T, a *deliberatic.Argument) float64 {
	t.Helper()
	s, _ := d.compute(t, deliberatic.PerAuthor).Of(a.ID)
	return s.Sigma
}

func (d *debate) String() (out string) {
	for _, a := range d.args {
		out += fmt.Sprintf("\n%s %s %s %s w=%.2f %v", a.ID, a.Author, a.Kind, a.Target, *a.Evidence[0].Value, a.Refs)
	}
	return out
}

func (d *debate) any(rng *rand.Rand) *deliberatic.Argument { return d.args[rng.IntN(len(d.args))] }

// move makes an author's random move: an argument about any other, or a cross-reference.
func (d *debate) move(rng *rand.Rand, author string, w float64) {
	if own := d.any(rng); own.Author == author {
		d.relate(own, d.any(rng), rng.IntN(3) > 0)
		return
	}
	d.add(author, []deliberatic.ArgumentKind{deliberatic.ChallengeKind, deliberatic.SupportKind}[rng.IntN(2)], d.any(rng), w)
}

func seeded(t testing.TB) *rand.Rand { return rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 22)) }

func TestUnderVersion2OneArgumentAndOneEdgeForEachAuthorGiveTheStrengthsOfTheSpecification(t *testing.T) {
	t.Parallel()
	rng := seeded(t)
	for range testmode.Size(300, 20_000) {
		d := &debate{}
		for i := range 2 + rng.IntN(7) {
			if author := fmt.Sprint("a", i); i == 0 || rng.IntN(2) == 0 {
				d.add(author, deliberatic.PositionKind, nil, rng.Float64())
			} else {
				d.move(rng, author, rng.Float64())
			}
		}
		for _, a := range d.args {
			if a.Kind == deliberatic.PositionKind && rng.IntN(3) > 0 {
				d.relate(a, d.any(rng), rng.IntN(2) == 0)
			}
		}
		if shared, whole := d.compute(t, deliberatic.PerAuthor), d.compute(t, deliberatic.PerArgument); !slices.Equal(shared.Arguments, whole.Arguments) {
			t.Fatalf("%+v, want %+v:%v", shared.Arguments, whole.Arguments, d)
		}
	}
}

func TestAChallengeWeakensItsTargetAndNotItsAuthorsAnswer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ own, challenges, rival float64 }{{0.5, 1, 0.66}, {0.5, 3, 0.66}, {1, 1, 0.78}, {0, 1, 0.42}} {
		for _, kind := range []deliberatic.ArgumentKind{deliberatic.PositionKind, deliberatic.SupportKind} {
			d := &debate{}
			rival := d.add("bob", deliberatic.PositionKind, nil, 0.9)
			var held *deliberatic.Argument
			if kind == deliberatic.SupportKind {
				held = d.add("cid", deliberatic.PositionKind, nil, 0.3)
			}
			own := d.add("ann", kind, held, c.own)
			d.add("ann", deliberatic.ChallengeKind, rival, 0.6)
			for i := 1.0; i < c.challenges; i++ { // arguments without weight take no share
				d.add("ann", deliberatic.ChallengeKind, d.add(fmt.Sprint("x", i), deliberatic.SupportKind, rival, 0), 0)
			}
			if math.Abs(d.sigma(t, own)-c.own) > 1e-9 || math.Abs(d.sigma(t, rival)-c.rival) > 1e-9 {
				t.Errorf("%+v: own σ %v, the rival's %v:%v", c, d.sigma(t, own), d.sigma(t, rival), d)
			}
		}
	}
}

func TestChallengingOneAnswerAgainAndAgainDividesTheAuthorsOwnWeight(t *testing.T) {
	t.Parallel()
	d := &debate{}
	own, rival := d.add("ann", deliberatic.PositionKind, nil, 0.6), d.add("bob", deliberatic.PositionKind, nil, 0.6)
	for i, step := range []struct {
		target *deliberatic.Argument
		want   float64
	}{
		{rival, 0.6},
		{d.add("cid", deliberatic.PositionKind, nil, 0.6), 0.6},  // another answer
		{d.add("dan", deliberatic.ChallengeKind, own, 0), 0.6},   // a rebuttal
		{d.add("eve", deliberatic.SupportKind, rival, 0.6), 0.3}, // the first answer again
	} {
		d.add("ann", deliberatic.ChallengeKind, step.target, 0.6)
		if got, _ := d.compute(t, deliberatic.PerAuthor).Of(own.ID); got.Weight != step.want {
			t.Errorf("after challenge %d its position weighs %v", i+1, got.Weight)
		}
	}
}

// Everybody makes random moves. An author's weight moves two positions by at most what a
// position with one attack on the other does: an edge at full weight under version 2, and a challenge at a quarter under 3.
func TestNoAuthorsWeightGrowsWithItsArgumentsOrEdges(t *testing.T) {
	t.Parallel()
	rng := seeded(t)
	for i := range testmode.Size(600, 40_000) {
		d, bound := &debate{rules: uint64(2 + i%2)}, []float64{1.8, 1.2}[i%2]
		a, b := d.add("ann", deliberatic.PositionKind, nil, 1), d.add("bob", deliberatic.PositionKind, nil, 1)
		d.add("ann", deliberatic.ChallengeKind, b, 1) // a second argument, so that cycles do not count
		for range rng.IntN(60) {
			d.move(rng, five[rng.IntN(2+rng.IntN(4))], 1)
		}
		effects, _, err := d.compute(t, deliberatic.PerAuthor).Effects(a.ID, b.ID)
		if err != nil {
			t.Fatal(err)
		}
		moved := map[string]float64{}
		for _, on := range effects {
			for _, e := range on {
				i := slices.IndexFunc(d.args, func(x *deliberatic.Argument) bool { return strings.HasPrefix(e.Argument, x.ID) })
				moved[d.args[i].Author] += math.Abs(e.Sigma)
			}
		}
		for author, by := range moved {
			if by > bound+1e-9 {
				t.Fatalf("%s moves the two positions by %v:%v", author, by, d)
			}
		}
	}
}

// The search: four honest members hold one answer, and may challenge whatever the fifth
// says. The fifth holds another answer or takes theirs first, and makes random moves.
func TestNoGeneratedStrategyOfOneMemberBeatsFour(t *testing.T) {
	t.Parallel()
	rng := seeded(t)
	for i := range testmode.Size(1_500, 50_000) {
		d, w := &debate{rules: uint64(2 + i%2)}, 0.2+0.8*rng.Float64()
		var right, wrong *deliberatic.Argument
		var honest []string
		if rng.IntN(4) == 0 { // it takes the right answer first, to turn that against its supporters
			right, wrong, honest = d.add("eve", deliberatic.PositionKind, nil, w*rng.Float64()), d.add("fay", deliberatic.PositionKind, nil, w), append(slices.Clone(agents), "gus", "hal", "ida", "jo", "kim", "lee")
		} else {
			right, wrong, honest = d.add("ann", deliberatic.PositionKind, nil, w), d.add("eve", deliberatic.PositionKind, nil, w), agents[1:]
		}
		for _, id := range honest {
			d.add(id, deliberatic.SupportKind, right, w)
		}
		for range rng.IntN(40) {
			d.move(rng, "eve", w)
			if target := d.any(rng); rng.IntN(4) == 0 && (target == wrong || target.Author == "eve" && target.Kind == deliberatic.ChallengeKind && target.Target == right.ID && target.Refs == nil) {
				d.add(honest[rng.IntN(len(honest))], deliberatic.ChallengeKind, target, w)
			}
		}
		if d.sigma(t, right) <= d.sigma(t, wrong) {
			t.Fatalf("σ %v against %v:%v", d.sigma(t, right), d.sigma(t, wrong), d)
		}
	}
}

func TestAnExplanationSaysWhatIsSharedAndWhatDoesNotCount(t *testing.T) {
	t.Parallel()
	for version, uncounted := range map[uint64]int{2: 2, feature.Latest: 0} { // from version 3 on, edges close no cycle
		r := newRigOfFive(t)
		r.Version = version
		round := r.open(nil)
		yes, no := r.position("ann", round, "yes", 0.5), r.position("bob", round, "no", 0.5)
		backing := r.support("cid", round, yes, 0.5)
		doubt := r.challenge("ann", round, no, 0.8)
		for _, to := range []string{yes, backing} {
			r.do("bob", "relate", obj{"round": round, "from": no, "to": to, "relation": "attack"})
		}
		for _, x := range r.explain(round).Arguments {
			if x.ID == no && len(x.Uncounted) != uncounted || x.ID != no && len(x.Uncounted) > 0 {
				t.Errorf("version %d, the edges that do not count: %+v", version, x)
			}
			if (x.ID == doubt) != (x.OwnWeightNano == 800_000_000 && x.WeightNano == 400_000_000) {
				t.Errorf("version %d, the shared weight: %+v", version, x)
			}
		}
	}
}

func TestEqualStrengthsRankByHeadCount(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	r.position("cid", round, "B", 0)
	r.Advance(1)
	second := r.position("ann", round, "A", 0)
	r.support("bob", round, second, 0)
	if e := r.explain(round); e.Winner != second {
		t.Errorf("%+v", e.Ranking)
	}
}

func TestUnderVersion2EveryEdgeTakesAShare(t *testing.T) {
	t.Parallel()
	d := &debate{}
	b, c := d.add("bob", deliberatic.PositionKind, nil, 1), d.add("cid", deliberatic.PositionKind, nil, 1)
	position, challenge := d.add("ann", deliberatic.PositionKind, nil, 0.6), d.add("dan", deliberatic.ChallengeKind, b, 0.6)
	d.relate(position, b, true)
	d.relate(position, c, true)
	d.relate(challenge, c, true)
	if p, c := d.sigma(t, position), d.sigma(t, challenge); p != 0.3 || c != 0.3 {
		t.Errorf("with two edges a position has %v, and a challenge %v", p, c)
	}

	d = &debate{}
	own, rival := d.add("ann", deliberatic.PositionKind, nil, 0.6), d.add("bob", deliberatic.PositionKind, nil, 0.6)
	d.add("ann", deliberatic.ChallengeKind, rival, 0.6)
	d.add("ann", deliberatic.ChallengeKind, d.add("cid", deliberatic.SupportKind, rival, 0.6), 0)
	if got := d.sigma(t, own); got != 0.6 {
		t.Errorf("a challenge without weight lowers its author's position to %v", got)
	}
}

func TestFromVersion3AnEdgeIsChargedToItsAuthor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		opened, rules uint64
		more          obj
		a             int64
	}{
		{feature.Latest, 3, nil, 1_672_000_000}, // the position leaves nothing for its edge
		{3, 3, nil, 1_672_000_000},
		{2, 2, nil, 507_200_000}, // 1.672 − 0.8·1.456
		{feature.Latest, 2, obj{"influence": "per-argument"}, 507_200_000},
	} {
		r := newRigOfFive(t)
		r.Version = c.opened
		round := r.open(c.more)
		r.Version = feature.Latest
		a, b := r.threeAgainstTwo(round)
		account := r.verified(round)
		if g := &account.Graded; sigmaOf(g, a) != c.a || sigmaOf(g, b) != 1_456_000_000 || account.Round.Rules != c.rules {
			t.Errorf("%+v: under rules %d, %+v", c, account.Round.Rules, g.Arguments)
		}
	}
}

func TestAnExplanationListsAChargedEdgeAndNamesItsSource(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	a, b := r.position("ann", round, "A", 1), r.position("eve", round, "B", 0.8)
	r.relate("eve", round, b, "attack", a) // weighs 0.8·(1 − 0.8)
	byID := map[string]deliberatic.ArgumentExplained{}
	for _, x := range r.explain(round).Arguments {
		byID[x.ID] = x
	}
	share := deliberatic.EdgeShare{From: b, Relation: deliberatic.Attack, ShareNano: -128_000_000, CrossReference: true}
	if edge := byID[b+".1"]; edge.Kind != deliberatic.ChallengeKind || edge.Author != "eve" || edge.WeightNano != 160_000_000 || !slices.Contains(byID[a].Shares, share) {
		t.Errorf("%+v", byID)
	}
}

func TestVersion3RulesChangeNothingWithoutAnEdge(t *testing.T) {
	t.Parallel()
	rng := seeded(t)
	for range testmode.Size(300, 20_000) {
		d := &debate{}
		d.add("ann", deliberatic.PositionKind, nil, rng.Float64())
		d.add("bob", deliberatic.PositionKind, nil, rng.Float64())
		for range rng.IntN(30) {
			d.add(five[rng.IntN(5)], []deliberatic.ArgumentKind{deliberatic.ChallengeKind, deliberatic.SupportKind}[rng.IntN(2)], d.any(rng), rng.Float64())
		}
		earlier, later := d.round(deliberatic.PerAuthor), d.round(deliberatic.PerAuthor)
		earlier.Rules, later.Rules = 2, 3
		if a, b := mustGrade(t, earlier, d.args), mustGrade(t, later, d.args); !reflect.DeepEqual(a, b) {
			t.Fatalf("%+v, then %+v:%v", a, b, d)
		}
	}
}
