package deliberatic_test

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// The exhaustive search: each honest member states an answer, or supports or challenges an
// earlier argument. The last member holds any answer or none, and adds for each honest argument
// and each relation nothing, an argument or an edge.

const (
	last     = "zed"
	standIn  = "yan"
	ownLater = "own" // id and answer of a position that the last member states after the others
)

// search is the evidence weights that a search tries.
type search struct {
	honest  []float64 // of the honest members, in order
	holding []float64 // of the argument with which the last member holds its answer
	further []float64 // of its other arguments
}

func argued(id, author string, kind deliberatic.ArgumentKind, target string, e float64) *deliberatic.Argument {
	return &deliberatic.Argument{ID: id, AnswerHash: id, Author: author, Kind: kind, Target: target, Evidence: []deliberatic.Evidence{{Value: &e, Confidence: new(0.0)}}}
}

// worlds yields all that the honest members can say after the arguments so far.
func worlds(args []*deliberatic.Argument, honest []float64, yield func([]*deliberatic.Argument)) {
	if len(honest) == 0 {
		yield(args)
		return
	}
	id := fmt.Sprint("h", len(args))
	next := func(kind deliberatic.ArgumentKind, target string) {
		worlds(append(slices.Clip(args), argued(id, id, kind, target, honest[0])), honest[1:], yield)
	}
	next(deliberatic.PositionKind, "")
	for _, earlier := range args {
		next(deliberatic.SupportKind, earlier.ID)
		next(deliberatic.ChallengeKind, earlier.ID)
	}
}

// strategies yields the last member's arguments. own is its position, if it has one; otherwise
// its first argument has the weight holding, and may hold an answer as a support.
func strategies(honest []*deliberatic.Argument, own *deliberatic.Argument, holding, further float64) iter.Seq[[]*deliberatic.Argument] {
	kinds, relations := []deliberatic.ArgumentKind{deliberatic.SupportKind, deliberatic.ChallengeKind}, []deliberatic.Relation{deliberatic.Support, deliberatic.Attack}
	count := 1
	for range honest {
		count *= 3 * 3
	}
	return func(yield func([]*deliberatic.Argument) bool) {
		for choices := range count {
			var args []*deliberatic.Argument
			var edges []deliberatic.CrossRef
			e := holding
			if own != nil {
				args, e = append(args, new(*own)), further
			}
			for slot := 0; choices > 0; slot, choices = slot+1, choices/3 {
				switch target := honest[slot/2].ID; choices % 3 {
				case 1:
					args, e = append(args, argued(fmt.Sprint("z", slot), last, kinds[slot%2], target, e)), further
				case 2:
					edges = append(edges, deliberatic.CrossRef{To: target, Relation: relations[slot%2]})
				}
			}
			if len(args) > 0 {
				args[0].Refs = edges
			} else if len(edges) > 0 {
				continue // an edge needs a source
			}
			if !yield(args) {
				return
			}
		}
	}
}

// table is what the honest members have said. first is a position that the last member stated before them.
type table struct {
	t      *testing.T
	round  *deliberatic.Round
	honest []*deliberatic.Argument
	first  *deliberatic.Argument
}

// winsIfHeld reports whether an answer wins if the last member only holds it, with e = 1.
func (b table) winsIfHeld(answer string) bool {
	args := slices.Clone(b.honest)
	if answer == ownLater || b.first != nil && answer == b.first.ID {
		args = append(args, argued(answer, last, deliberatic.PositionKind, "", 1))
	} else {
		args = append(args, argued("z", last, deliberatic.SupportKind, answer, 1))
	}
	if b.first != nil && answer != b.first.ID {
		// Somebody else states the first answer then. A delta takes away that author's half vote.
		stated := argued(b.first.ID, standIn, deliberatic.PositionKind, "", 0)
		stated.Constitution = &deliberatic.Assessment{DeltaNano: -300_000_000}
		args = append(args, stated)
	}
	return mustGrade(b.t, b.round, args).Winner == answer
}

// before is the strength that the honest members give each position.
func (b table) before() map[string]float64 {
	args := slices.Clone(b.honest)
	if b.first != nil {
		args = append(args, b.first)
	}
	return without(b.t, *b.round, args, last)
}

// try plays all strategies, and calls violated for each that achieves more than a vote.
func (b table) try(s search, violated func(string)) (tried int) {
	before, wins := b.before(), map[string]bool{ownLater: b.winsIfHeld(ownLater)}
	for id := range before {
		wins[id] = b.winsIfHeld(id)
	}
	for _, holding := range s.holding {
		owns := []*deliberatic.Argument{nil, argued(ownLater, last, deliberatic.PositionKind, "", holding)}
		if b.first != nil {
			owns = []*deliberatic.Argument{argued(b.first.ID, last, deliberatic.PositionKind, "", holding)}
		}
		for _, own := range owns {
			for _, further := range s.further {
				for moves := range strategies(b.honest, own, holding, further) {
					all := append(moves, b.honest...)
					g := mustGrade(b.t, b.round, all)
					if tried++; gapMoved(g, before) > b.round.GammaPlus+1e-8 || !wins[g.Winner] {
						violated(fmt.Sprintf("%s wins, and a gap moves by %v:%v", g.Winner, gapMoved(g, before), &debate{args: all}))
					}
				}
			}
		}
	}
	return tried
}

func (s search) run(t *testing.T, influence deliberatic.Influence, violated func(string)) (tried int) {
	for _, start := range [][]*deliberatic.Argument{nil, {argued("first", last, deliberatic.PositionKind, "", 0)}} {
		worlds(start, s.honest, func(args []*deliberatic.Argument) {
			everybody := debate{args: append([]*deliberatic.Argument{{Author: last}, {Author: standIn}}, args...)}
			b := table{t: t, round: everybody.round(influence), honest: args[len(start):]}
			if start != nil {
				b.first = start[0]
			}
			tried += b.try(s, violated)
		})
	}
	return tried
}

// By default the search covers three and four members. DELIBERD_LONG=1 adds five, and more weights.
func TestNoStrategyOfOneMemberAchievesMoreThanAVote(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	some, many := []float64{0, 1}, []float64{0, 0.3, 0.76, 1}
	searches := []search{{[]float64{0.76, 0.76}, many, many}, {[]float64{1, 0.2}, many, many}, {[]float64{0.76, 0.3, 1}, some, []float64{1}}}
	if testmode.Long() {
		searches = append(searches, search{[]float64{0.76, 0.76, 0.76}, many, many}, search{[]float64{0.76, 0.76, 0.76, 0.76}, some, []float64{1}},
			search{[]float64{1, 0.3, 0.76, 0.5}, []float64{0.5}, []float64{0.3}})
	}
	for _, s := range searches {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			t.Parallel()
			t.Log(s.run(t, deliberatic.OneVote, func(what string) { t.Fatal(what) }), "strategies")
		})
	}
}

func TestTheSearchFindsWhatPerAuthorInfluenceAllows(t *testing.T) {
	t.Parallel()
	found := 0
	search{[]float64{0.76, 0.76}, []float64{0.5}, []float64{1}}.run(t, deliberatic.PerAuthor, func(string) { found++ })
	if found == 0 {
		t.Error("the search finds no strategy that achieves more than a vote")
	}
}
