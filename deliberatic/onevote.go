package deliberatic

import (
	"cmp"
	"slices"
)

// capRho lowers the highest ρ to the second highest, so that no participant's vote outweighs
// that of the strongest other one.
func capRho(participants []Participant) {
	if len(participants) < 2 {
		return
	}
	ranked := slices.SortedFunc(slices.Values(participants), func(a, b Participant) int { return cmp.Compare(b.Rho, a.Rho) })
	for i := range participants {
		participants[i].Rho = min(participants[i].Rho, ranked[1].Rho)
	}
}

// effect is what an argument does to the position that its path leads to.
type effect struct {
	position string // empty if the path ends at a withdrawn argument
	harms    bool   // the path has an odd number of attacks
}

// effects follows each argument to its position. The arguments have no cross-references.
func effects(args []*Argument) map[string]effect {
	byID, found := make(map[string]*Argument, len(args)), make(map[string]effect, len(args))
	for _, a := range args {
		byID[a.ID] = a
	}
	var follow func(id string) effect
	follow = func(id string) effect {
		a := byID[id]
		e, known := found[id]
		if known || a == nil {
			return e
		}
		found[id] = effect{} // ends a cycle, which only forged evidence can have
		if e.position = id; a.Kind != PositionKind {
			e = follow(a.Target)
			e.harms = e.harms != (a.Kind == ChallengeKind)
		}
		found[id] = e
		return e
	}
	for _, a := range args {
		follow(a.ID)
	}
	return found
}

// voter is how one author spends its vote.
type voter struct {
	held       float64            // h: the share of the argument with which it holds its answer
	sums       map[effect]float64 // of v, over its other arguments
	help, harm float64            // U and D: the largest of those sums
}

// spend counts an argument that does not hold the author's answer.
func (o *voter) spend(e effect, v float64) {
	if o.sums[e] += v; e.harms {
		o.harm = max(o.harm, o.sums[e])
	} else {
		o.help = max(o.help, o.sums[e])
	}
}

// shareVotes turns the weights e of the evidence into the weights w of [OneVote].
//
// With v = e·(2 − e), the argument with which an author holds its answer has the share
// h = (1 + v)/2 of its vote. Each other one has v·(1 − h)/max(1, U + D). An author therefore
// moves the gap between two positions by at most γ⁺·ρ.
func (r *Round) shareVotes(args []*Argument, weights []float64) {
	held, effectOf, voters := holders(args), effects(args), map[string]*voter{}
	for i, a := range args {
		if voters[a.Author] == nil {
			voters[a.Author] = &voter{sums: map[effect]float64{}}
		}
		o, e, v := voters[a.Author], effectOf[a.ID], float64(weights[i]*(2-weights[i]))
		switch {
		case held[a.Author].argument == a:
			o.held = (1 + v) / 2
		case e.position == "":
			v = 0
		default:
			o.spend(e, v)
		}
		weights[i] = v
	}
	for i, a := range args {
		o := voters[a.Author]
		share := o.held
		if held[a.Author].argument != a {
			share = float64(weights[i]*(1-o.held)) / max(1, o.help+o.harm)
		}
		weights[i] = float64(share * r.wholeVote(a.Kind))
	}
}

// wholeVote is the weight with which an argument of this kind moves a position by γ⁺·ρ. A
// challenge stays below that if γ⁻ < γ⁺.
func (r *Round) wholeVote(kind ArgumentKind) float64 {
	switch kind {
	case PositionKind:
		return r.GammaPlus
	case ChallengeKind:
		return min(1, r.GammaPlus/r.GammaMinus)
	}
	return 1
}
