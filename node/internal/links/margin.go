package links

import (
	"fmt"
	"slices"
)

// Voters is the state of the voters, apart from their links.
type Voters struct {
	All    []string
	Failed []string // those that cannot do a voter's part
	Down   []string // those of the failed that cannot relay either
	Quorum int      // more than half of all
}

// computed keeps the last result, because anybody may ask a node for its status.
type computed struct {
	voters  string
	mayFail int
}

// searchSteps bounds one computation to tens of milliseconds. The problem is NP-hard, but real faults need few steps.
const searchSteps = 2_000_000

// MayFail is how many more voters may fail, whichever they are, so that a quorum remains whose members all reach each
// other, directly or through one relay. If there is no such quorum now, it is negative and says how many voters are missing.
// If the search takes too many steps, the result may be too low, but never too high.
func (g *Graph) MayFail(v Voters) int {
	if g == nil || len(g.faults) == 0 {
		return len(v.All) - len(v.Failed) - v.Quorum
	}
	key := fmt.Sprint(v)
	if last := g.last.Load(); last != nil && last.voters == key {
		return last.mayFail
	}
	mayFail := g.newSearch(v, searchSteps).run()
	g.last.Store(&computed{key, mayFail})
	return mayFail
}

// observerCircuits is how many circuits package p2p lets an observer relay for one member.
const observerCircuits = 16

// weakLink is a pair of voters that is apart once all of its relays have failed.
type weakLink struct {
	a, b   int
	relays set
}

// search looks for the fewest failures that leave no quorum.
//
// It has to try only the unions of the weak links' relays. Any other failure costs the largest connected group at
// most one voter. Some failure does cost one, because all largest cliques of more than half the nodes have a node in common (Hajnal, 1965).
type search struct {
	voters, quorum int
	working        set
	weak           []weakLink
	tried          map[set]bool
	steps          int // that remain
	mayFail        int // the lowest so far
}

func (g *Graph) newSearch(v Voters, steps int) *search {
	s := &search{voters: len(v.All), quorum: v.Quorum, tried: map[set]bool{}, steps: steps}
	index := map[string]int{}
	for i, id := range v.All {
		index[id] = i
		if !slices.Contains(v.Failed, id) {
			s.working = s.working.with(i)
		}
	}
	// For each voter: the voters that can relay for it, and the voters with which it shares another relay.
	relays, safe := make([]set, len(v.All)), make([]set, len(v.All))
	for _, relay := range g.relays {
		if slices.Contains(v.Down, relay) {
			continue
		}
		served := g.servedBy(relay, index)
		r, votes := index[relay]
		for i := range v.All {
			switch {
			case !served.has(i):
			case votes:
				relays[i] = relays[i].with(r)
			default:
				safe[i] = safe[i].or(served)
			}
		}
	}
	circuits := map[string]int{}
	for _, link := range g.faults {
		circuits[link.A]++
		circuits[link.B]++
	}
	for _, link := range g.faults {
		_, viaVoter := index[link.Via]
		a, aVotes := index[link.A]
		b, bVotes := index[link.B]
		switch {
		case !aVotes || !bVotes:
		case link.Via == "": // whoever could relay does not
			s.weak = append(s.weak, weakLink{a: a, b: b})
		case !safe[a].has(b), viaVoter && max(circuits[link.A], circuits[link.B]) > observerCircuits:
			s.weak = append(s.weak, weakLink{a, b, relays[a].and(relays[b])})
		}
	}
	return s
}

// servedBy are the voters that can use a relay.
func (g *Graph) servedBy(relay string, index map[string]int) (served set) {
	for _, id := range g.relays {
		if i, votes := index[id]; votes && id != relay && !g.indirect[pairOf(id, relay)] {
			served = served.with(i)
		}
	}
	return served
}

func (s *search) run() int {
	s.mayFail = s.surplus(set{}, 0)
	s.extend(set{})
	// An unfinished search assumes that k failures break all links with up to k relays at once.
	for s.steps <= 0 && s.mayFail > 0 && s.surplus(set{}, s.mayFail) < s.mayFail {
		s.mayFail--
	}
	return s.mayFail
}

// extend adds the relays of each weak link in turn to the voters that have failed.
func (s *search) extend(failed set) {
	for _, link := range s.weak {
		more := failed.or(link.relays)
		if s.steps <= 0 || more.size() > s.mayFail || more == failed || s.tried[more] {
			continue
		}
		s.tried[more] = true
		s.mayFail = min(s.mayFail, more.size()+max(s.surplus(more, 0), -1))
		s.extend(more)
	}
}

// surplus is by how many voters the largest connected group exceeds the quorum after these failures.
// A link counts as broken if at most tooFew of its relays are left.
func (s *search) surplus(failed set, tooFew int) int {
	s.steps -= len(s.weak)
	apart := make([]set, s.voters)
	for _, link := range s.weak {
		if link.relays.minus(failed).size() <= tooFew {
			apart[link.a], apart[link.b] = apart[link.a].with(link.b), apart[link.b].with(link.a)
		}
	}
	return s.largestGroup(s.working.minus(failed), apart) - s.quorum
}

// largestGroup is the most candidates of which no two are apart. It turns greedy when the steps are used up.
func (s *search) largestGroup(candidates set, apart []set) (size int) {
	s.steps -= s.voters
	worst, most := 0, 0
	for i := range apart {
		if !candidates.has(i) {
			continue
		}
		if conflicts := apart[i].and(candidates).size(); conflicts <= 1 { // some largest group has it
			candidates = candidates.minus(apart[i].with(i))
			size++
		} else if conflicts > most {
			worst, most = i, conflicts
		}
	}
	switch {
	case most == 0:
		return size
	case size > 0:
		return size + s.largestGroup(candidates, apart)
	}
	size = s.largestGroup(candidates.minus(set{}.with(worst)), apart)
	if rest := candidates.minus(apart[worst].with(worst)); s.steps > 0 && rest.size() >= size {
		size = max(size, 1+s.largestGroup(rest, apart))
	}
	return size
}
