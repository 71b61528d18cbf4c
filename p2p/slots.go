package p2p

import "github.com/libp2p/go-libp2p/core/peer"

// ends names a circuit.
type ends struct{ from, to peer.ID }

// opposite is the end that is not p.
func (e ends) opposite(p peer.ID) peer.ID {
	if p == e.from {
		return e.to
	}
	return e.from
}

// slots are the circuits of one relay, each with the operators of its ends that are observers.
type slots map[ends]map[peer.ID]string

// take adds a circuit if there is room. A member has one slot to each other member, and a limit for all of them
// wherever observers take part. Observers cannot crowd out voters, nor one operator's observers all others.
func (s slots) take(e ends, operators map[peer.ID]string, atVoter bool) bool {
	if _, taken := s[e]; taken {
		return false
	}
	ofVoters, limit := len(operators) == 0, maxObserverCircuits
	if !ofVoters && !atVoter {
		limit /= 4 // the streams that a peer allows an observer must hold both kinds
	}
	for _, p := range []peer.ID{e.from, e.to} {
		alike, related := s.count(p, ofVoters, operators[e.opposite(p)])
		if alike >= limit && !(ofVoters && atVoter) || related >= limit*3/4 {
			return false
		}
	}
	s[e] = operators
	return true
}

// count returns how many of a member's circuits are of one kind, between voters or not, and how many
// of those lead to an operator's observers.
func (s slots) count(p peer.ID, ofVoters bool, operator string) (alike, related int) {
	for e, operators := range s {
		if e.from != p && e.to != p || (len(operators) == 0) != ofVoters {
			continue
		}
		alike++
		if other, observes := operators[e.opposite(p)]; observes && other == operator {
			related++
		}
	}
	return alike, related
}
