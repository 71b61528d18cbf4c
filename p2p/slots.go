package p2p

import (
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
)

// ends names a circuit.
type ends struct{ from, to peer.ID }

// slots are the circuits of one relay, each with the operators of its ends that are observers.
type slots map[ends][]string

// take adds a circuit if there is room. A member has one slot to each other member, and a limit for all of them
// wherever observers take part. Observers cannot crowd out voters, nor one operator's observers all others.
func (s slots) take(e ends, operators []string, atVoter bool) bool {
	if _, taken := s[e]; taken {
		return false
	}
	ofVoters, limit := len(operators) == 0, maxObserverCircuits
	if !ofVoters && !atVoter {
		limit /= 4 // the streams that a peer allows an observer must hold both kinds
	}
	for _, p := range []peer.ID{e.from, e.to} {
		alike, related := s.count(p, operators)
		if alike >= limit && !(ofVoters && atVoter) || related >= limit*3/4 {
			return false
		}
	}
	s[e] = operators
	return true
}

// count returns how many of a member's circuits are of the same kind as a new one, between voters or not,
// and how many share an operator with it.
func (s slots) count(p peer.ID, operators []string) (alike, related int) {
	for e, others := range s {
		if e.from != p && e.to != p || (len(others) == 0) != (len(operators) == 0) {
			continue
		}
		alike++
		if slices.ContainsFunc(others, func(operator string) bool { return slices.Contains(operators, operator) }) {
			related++
		}
	}
	return alike, related
}
