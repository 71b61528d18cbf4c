package deliberatic

import (
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/feature"
)

// Influence says how the evidence of an author's arguments becomes their weights w.
type Influence string

// The kinds of influence.
const (
	// PerAuthor shares one author's weight among its arguments and edges, so that more
	// of them give it no more influence. It is the default from state-machine version 2.
	PerAuthor Influence = "per-author"
	// PerArgument gives every argument the full weight of its evidence.
	PerArgument Influence = "per-argument"
	// OneVote bounds all that one author does to one vote, γ⁺·ρ. Use it where a participant
	// may be hostile. It needs state-machine version 3.
	OneVote Influence = "one-vote"
)

// minRest is the least that the argument for an author's answer leaves to its other arguments.
const minRest = 0.25

// weighted returns the arguments with the edges that count, and the weight w of each.
func (r *Round) weighted(args []*Argument) ([]*Argument, []float64, error) {
	args, sources := r.separateEdges(args)
	weights := make([]float64, len(args))
	for i, a := range args {
		var err error
		if weights[i], err = r.weigh(a.Evidence); err != nil {
			return nil, nil, err
		}
	}
	switch r.Influence {
	case PerAuthor:
		args = withoutAmplifiers(args)
		shareWeights(args, weights, sources)
	case OneVote:
		r.shareVotes(args, weights)
	}
	return args, weights, nil
}

// separateEdges charges cross-references to their authors, under version 3 rules. Each becomes
// a challenge or support with its source's evidence, so it carries nobody else's strength and
// closes no cycle. The id of a source's nth edge is SOURCE.n; sources maps it back.
func (r *Round) separateEdges(args []*Argument) (_ []*Argument, sources map[string]string) {
	if r.Influence != OneVote && (r.Influence != PerAuthor || r.Rules < feature.OneVote) {
		return args, nil
	}
	out, sources := make([]*Argument, 0, len(args)), map[string]string{}
	for i, bare := range withoutRefs(args, func(*Argument) bool { return true }) {
		out = append(out, bare)
		for n, ref := range args[i].Refs {
			edge := &Argument{ID: bare.ID + "." + strconv.Itoa(n+1), Kind: SupportKind, Author: bare.Author, Target: ref.To, Evidence: bare.Evidence}
			if ref.Relation == Attack {
				edge.Kind = ChallengeKind
			}
			out, sources[edge.ID] = append(out, edge), bare.ID
		}
	}
	return out, sources
}

// chargeEdges puts a per-author round under version 3 rules when it gets its first
// cross-reference. Until then both versions give the same result, and earlier releases can verify it.
func (s *step) chargeEdges() error {
	if s.state.Version < feature.OneVote || s.round.Rules >= feature.OneVote || s.round.Influence != PerAuthor {
		return nil
	}
	s.round.Rules = feature.OneVote
	return s.save(key('d', s.round.ID), s.round)
}

// shareWeights scales the weights so that no author's total grows with the number of its
// arguments or edges.
//
// The argument with which an author holds its answer keeps its weight w, divided by the
// number of its edges and by the author's [repetitions]. The author's other arguments share the weight of the heaviest of
// them, edge by edge, times max(1 − w, minRest). A position's cross-references take the
// place of those other arguments.
//
// Under version 3 rules the cross-references are the separate arguments that sources lists. Nobody
// can challenge them, so their factor is 1 − w, without the minimum.
func shareWeights(args []*Argument, weights []float64, sources map[string]string) {
	type others struct{ held, rest, heaviest, total float64 }
	held, of := holders(args), map[string]*others{}
	repeated := repetitions(args, weights, held)
	for i, a := range args {
		if of[a.Author] == nil {
			of[a.Author] = &others{rest: 1}
		}
		o, edges := of[a.Author], float64(max(1, len(a.edges())))
		switch {
		case held[a.Author].argument != a:
			o.heaviest, o.total = max(o.heaviest, weights[i]), o.total+float64(weights[i]*edges)
			continue
		case a.Kind == PositionKind && len(a.Refs) > 0:
			o.rest = 0
		default:
			o.held, o.rest = weights[i], max(1-weights[i], minRest)
		}
		weights[i] /= float64(edges * float64(max(1, repeated[a.Author])))
	}
	for i, a := range args {
		if o := of[a.Author]; held[a.Author].argument != a && o.total > 0 {
			rest := o.rest
			if _, isEdge := sources[a.ID]; isEdge {
				rest = 1 - o.held
			}
			weights[i] *= float64(rest * (o.heaviest / o.total))
		}
	}
}

// repetitions is the most challenges with a weight that each author has aimed at one answer:
// at its position, or at the arguments with which others hold it.
func repetitions(args []*Argument, weights []float64, held map[string]holding) map[string]int {
	answerOf := map[string]string{}
	for _, h := range held { // order: each by itself
		answerOf[h.argument.ID] = h.position
	}
	aimed, most := map[[2]string]int{}, map[string]int{}
	for i, a := range args {
		if k := [2]string{a.Author, answerOf[a.Target]}; a.Kind == ChallengeKind && weights[i] > 0 && k[1] != "" {
			aimed[k]++
			most[a.Author] = max(most[a.Author], aimed[k])
		}
	}
	return most
}

// withoutAmplifiers leaves out the cross-references that would multiply strength which no
// share of their author's weight can limit. An argument that others attack or support
// carries their strength too, so it may have only one edge. And a cycle returns strength
// to its source again and again, so it counts only while no author has a second argument.
func withoutAmplifiers(args []*Argument) []*Argument {
	if !slices.ContainsFunc(args, func(a *Argument) bool { return len(a.Refs) > 0 }) {
		return args
	}
	addressed := map[string]bool{}
	for _, a := range args {
		for _, e := range a.edges() {
			addressed[e.To] = true
		}
	}
	args = withoutRefs(args, func(a *Argument) bool { return addressed[a.ID] && len(a.edges()) > 1 })
	if len(tookPart(args)) == len(args) {
		return args
	}
	byID := map[string]*Argument{}
	for _, a := range args {
		byID[a.ID] = a
	}
	return withoutRefs(args, func(a *Argument) bool { return inCycle(a, byID) })
}

// withoutRefs copies the arguments, and drops the cross-references of the chosen ones.
func withoutRefs(args []*Argument, chosen func(*Argument) bool) []*Argument {
	out := slices.Clone(args)
	for i, a := range args {
		if len(a.Refs) > 0 && chosen(a) {
			bare := *a
			bare.Refs, out[i] = nil, &bare
		}
	}
	return out
}

// inCycle reports whether edges lead from start back to it. Every argument that has an
// incoming edge must have at most one outgoing edge.
func inCycle(start *Argument, byID map[string]*Argument) bool {
	for a, steps := start, 0; a != nil && steps < len(byID); steps++ {
		next := a.Target
		if next == "" && len(a.Refs) > 0 {
			next = a.Refs[0].To
		}
		if a = byID[next]; a == start {
			return true
		}
	}
	return false
}
