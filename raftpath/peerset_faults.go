package raftpath

import (
	"slices"

	"github.com/deliberd/deliberd/pbft/quorum"
)

// Up to f voters may lie, so a node changes its behavior only on the evidence of more than f.

// accusers are the voters whose entries have failed here in the same way.
type accusers []string

// add counts a peer if it votes. It reports whether the voters are now more than may be
// Byzantine, so that the fault is this node's.
func (a *accusers) add(peer string, voters []string) bool {
	if !slices.Contains(voters, peer) {
		return false
	}
	*a = slices.DeleteFunc(distinct(append(*a, peer)), func(id string) bool { return !slices.Contains(voters, id) })
	return len(*a) > quorum.F(len(voters))
}

// allowance is a limit for each peer that this node fetches from. It doubles when more than f have
// reached it, so faulty ones cannot raise it alone.
type allowance struct {
	f         int
	doublings int
	reached   []string
}

// maxDoublings bounds the growth of an allowance.
const maxDoublings = 6

// reachedBy counts a peer that has reached the limit.
func (a *allowance) reachedBy(holder string) {
	if a.reached = distinct(append(a.reached, holder)); len(a.reached) > a.f {
		a.doublings, a.reached = min(a.doublings+1, maxDoublings), nil
	}
}

// restFactor is how much longer a peer is not asked than this node has spent on checking its
// false data. So one peer takes a tenth of the node's time at most.
const restFactor = 10
