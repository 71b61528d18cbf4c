package deliberatic_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

var oneVote = obj{"influence": "one-vote"}

// hold has the first author state an answer and the others support it, all with evidence e.
func (r *rig) hold(round string, answer any, e float64, authors ...string) string {
	r.t.Helper()
	position := r.position(authors[0], round, answer, e)
	for _, id := range authors[1:] {
		r.support(id, round, position, e)
	}
	return position
}

func (r *rig) relate(actor, round, from, relation, to string) {
	r.t.Helper()
	r.do(actor, "relate", obj{"round": round, "from": from, "to": to, "relation": relation})
}

// threeAgainstTwo has three hold A and two hold B, whose author relates one attack to A.
func (r *rig) threeAgainstTwo(round string) (a, b string) {
	a, b = r.hold(round, "A", 0.76, "ann", "bob", "cid"), r.position("eve", round, "B", 1)
	r.support("dan", round, b, 0.76)
	r.relate("eve", round, b, "attack", a)
	return a, b
}

// verified ends a round of five by time and certificate, and checks its evidence.
func (r *rig) verified(round string) *deliberatic.Account {
	r.t.Helper()
	for range 3 {
		r.Advance(1000)
	}
	if !r.view(round).State.Phase.Ended() {
		r.certify(round)
	}
	account, _ := r.traced(r.export(round))
	return account
}

func sigmaOf(g *deliberatic.Graded, id string) int64 {
	return g.Arguments[slices.IndexFunc(g.Arguments, func(a deliberatic.GradedArgument) bool { return a.ID == id })].SigmaNano
}

func TestStrengthsUnderOneVote(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play func(r *rig, round string) (a, b string)
		a, b float64
	}{
		"three against two and an edge": {(*rig).threeAgainstTwo, 1.74816, 1.18272},
		"a challenger that holds nothing": {func(r *rig, round string) (a, b string) {
			a, b = r.position("ann", round, "A", 0.9), r.position("bob", round, "B", 0.5)
			r.challenge("cid", round, a, 0.5)
			return a, b
		}, 0.147, 0.525},
		"a challenger that holds the rival": {func(r *rig, round string) (a, b string) {
			a, b = r.position("ann", round, "A", 0.9), r.position("bob", round, "B", 0.8)
			r.challenge("bob", round, a, 0.9)
			return a, b
		}, 0.58512, 0.588},
		"three without evidence against two": {func(r *rig, round string) (a, b string) {
			return r.hold(round, "A", 0, "ann", "bob", "cid"), r.hold(round, "B", 0.8, "dan", "eve")
		}, 0.9, 1.176},
		"an edge holds an answer like a support": {func(r *rig, round string) (a, b string) {
			a, b = r.position("ann", round, "A", 0), r.position("bob", round, "B", 0)
			r.relate("cid", round, r.challenge("cid", round, b, 0.5), "support", a)
			return a, b
		}, 0.3 + 0.6*0.875, 0.3 - 0.6*0.75*0.125},
		"help and harm share a vote, and harm to two positions does not": {func(r *rig, round string) (a, b string) {
			a, b = r.position("ann", round, "A", 1), r.position("bob", round, "B", 1)
			r.challenge("cid", round, a, 1)
			r.challenge("cid", round, b, 1)
			r.challenge("cid", round, r.challenge("dan", round, a, 0), 1)
			return a, b
		}, 0.6 - 0.3 + 0.8*0.3, 0.6 - 0.3},
		"an argument that leads nowhere takes no share": {func(r *rig, round string) (a, b string) {
			a, b = r.position("ann", round, "A", 1), r.position("bob", round, "B", 1)
			gone := r.position("dan", round, "C", 1)
			r.challenge("cid", round, r.challenge("eve", round, gone, 1), 1)
			r.challenge("cid", round, a, 1)
			r.withdraw("dan", round, gone)
			return a, b
		}, 0, 0.6},
	} {
		r := newRigOfFive(t)
		round := r.open(oneVote)
		a, b := c.play(r, round)
		account := r.verified(round)
		if g := &account.Graded; sigmaOf(g, a) != semantics.Nano(c.a) || sigmaOf(g, b) != semantics.Nano(c.b) || account.Round.Rules != 3 {
			t.Errorf("%s: σ is %d and %d under rules %d, want %v and %v", name, sigmaOf(g, a), sigmaOf(g, b), account.Round.Rules, c.a, c.b)
		}
	}
}

func TestOneVoteLowersTheHighestRhoToTheSecondHighest(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	r.position("ann", round, "A", 1)
	r.position("bob", round, "B", 0)
	r.verified(round) // moves the ratings apart
	rhos := func(more obj) (all []float64) {
		for _, p := range r.view(r.open(more)).Round.Participants {
			all = append(all, p.Rho)
		}
		return slices.Sorted(slices.Values(all))
	}
	want := rhos(nil)
	if want[4] == want[3] {
		t.Fatalf("nobody stands out: %v", want)
	}
	if want[4] = want[3]; !slices.Equal(rhos(oneVote), want) {
		t.Errorf("ρ is %v, want %v", rhos(oneVote), want)
	}
	if alone := rhos(obj{"influence": "one-vote", "participants": []string{"ann"}, "minimum": 1}); len(alone) != 1 || alone[0] == 0 {
		t.Errorf("a single participant has ρ %v", alone)
	}
}

func TestOneVoteBreaksTiesByHoldersAndThenLikeTrackRecord(t *testing.T) {
	t.Parallel()
	for i := range 16 {
		d := &debate{}
		for _, author := range agents {
			d.add(author, deliberatic.PositionKind, nil, 1).AnswerHash = author
		}
		ranking := func(method string) []string {
			round := d.round(deliberatic.OneVote)
			round.ID, round.Method = fmt.Sprint(i), method
			g, _, err := deliberatic.Grade(round, d.args)
			if err != nil {
				t.Fatal(err)
			}
			return g.Ranking
		}
		if got, want := ranking("fixed-point"), ranking(deliberatic.TrackRecord); !slices.Equal(got, want) {
			t.Fatalf("the ranking is %v, and by lot %v", got, want)
		}
		two := d.add("eve", deliberatic.PositionKind, nil, 0)
		d.add("fay", deliberatic.SupportKind, two, 0)
		if got := ranking("fixed-point"); got[0] != two.ID {
			t.Fatalf("two half votes do not rank before one whole: %v", got)
		}
	}
}

// Five participants with unequal ρ make random moves, under random γ⁺ and γ⁻.
func TestNoAuthorMovesAGapByMoreThanItsVote(t *testing.T) {
	t.Parallel()
	rng := seeded(t)
	for range testmode.Size(500, 50_000) {
		d := &debate{}
		for _, author := range five[:2+rng.IntN(3)] {
			d.add(author, deliberatic.PositionKind, nil, rng.Float64())
		}
		for range rng.IntN(60) {
			d.move(rng, five[rng.IntN(5)], min(1, 2*rng.Float64()))
		}
		round := d.round(deliberatic.OneVote)
		round.GammaPlus, round.GammaMinus = 0.05+0.9*rng.Float64(), 0.05+0.9*rng.Float64()
		for i := range round.Participants {
			round.Participants[i].Rho = 0.5 + 1.5*rng.Float64()
		}
		with := mustGrade(t, round, d.args)
		for _, p := range round.Participants {
			if by := gapMoved(with, without(t, *round, d.args, p.ID)); by > round.GammaPlus*p.Rho+1e-8 {
				t.Fatalf("%s moves a gap by %v in %+v:%v", p.ID, by, round, d)
			}
		}
	}
}

func mustGrade(t *testing.T, round *deliberatic.Round, args []*deliberatic.Argument) *deliberatic.Graded {
	g, _, err := deliberatic.Grade(round, args)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// without is each position's σ less what an author adds to it. Strengths are linear in the
// author's ρ, which cannot be 0.
func without(t *testing.T, round deliberatic.Round, args []*deliberatic.Argument, author string) map[string]float64 {
	round.Participants = slices.Clone(round.Participants)
	rho, sigma := &round.Participants[slices.Index(round.IDs(), author)].Rho, map[string]float64{}
	*rho = 1
	once := mustGrade(t, &round, args)
	*rho = 2
	twice := mustGrade(t, &round, args)
	for _, id := range once.Ranking {
		sigma[id] = float64(2*sigmaOf(once, id)-sigmaOf(twice, id)) / semantics.NanoPerUnit
	}
	return sigma
}

// gapMoved is the largest change of a gap between two answers, an unstated one included.
func gapMoved(g *deliberatic.Graded, before map[string]float64) float64 {
	var up, down float64
	for _, id := range g.Ranking {
		change := float64(sigmaOf(g, id))/semantics.NanoPerUnit - before[id]
		up, down = max(up, change), min(down, change)
	}
	return up - down
}

func TestOneVoteNeedsVersion3(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	for _, r.Version = range []uint64{1, 2} {
		r.refused(machine.CodeMalformed, "ann", "open", obj{"title": "Lend?", "domain": "risk", "influence": "one-vote"})
		r.refused(machine.CodeMalformed, "op", "ratify", obj{"text": requiresOneVote})
	}
}

const requiresOneVote = "name: Bounded\nversion: 1\ninfluence: one-vote\n"

func TestAConstitutionCanRequireOneVote(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.refused(machine.CodeMalformed, "op", "ratify", obj{"text": "name: Loose\nversion: 1\ninfluence: per-argument\n"})
	earlier := r.open(nil)
	r.ratify("op", requiresOneVote)
	for _, more := range []obj{{"influence": "per-author"}, {"influence": "per-argument"}, {"method": "track-record"}} {
		more["title"], more["domain"] = "Lend?", "risk"
		r.refused(constitution.CodeViolated, "ann", "open", more)
	}
	if influence := r.view(earlier).Round.Influence; influence != deliberatic.PerAuthor {
		t.Errorf("the earlier round has the influence %s", influence)
	}
	for _, more := range []obj{nil, oneVote} {
		round := r.open(more)
		r.threeAgainstTwo(round)
		account := r.verified(round)
		if account.Round.Influence != deliberatic.OneVote || account.Round.Rules != 3 {
			t.Errorf("opened with %v: %+v", more, account.Round)
		}
		account.Round.Influence = deliberatic.PerAuthor
		if _, err := account.Uphold(requiresOneVote); err == nil {
			t.Error("evidence with another influence is upheld")
		}
	}
}

func TestEvidenceCannotClaimAnInfluenceThatNobodyAskedFor(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	r.position("ann", round, "A", 1)
	account := r.verified(round)
	account.Round.Influence, account.Round.Rules = deliberatic.OneVote, 3
	if _, _, err := deliberatic.Signed(r.Tx, account); err != nil {
		t.Fatal(err)
	}
	if _, err := account.Uphold(""); err == nil {
		t.Error("the evidence is upheld")
	}
}

func TestHoldingAnAnswerWithoutEvidenceIsNotCalledWeightless(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(oneVote)
	held := r.do("ann", "position", obj{"round": round, "answer": "A"})
	if doubt := r.do("bob", "challenge", obj{"round": round, "target": held.Argument}); held.Note != "" || doubt.Note == "" {
		t.Errorf("the position has the note %q, and the challenge %q", held.Note, doubt.Note)
	}
}
