package peerset

import (
	"slices"

	"github.com/deliberd/deliberd/pbft/quorum"
)

// Up to f voters may lie, so a node changes its behavior only on the evidence of more than f.

// Accusers are the voters whose entries have failed here in the same way.
type Accusers []string

// Add counts a peer if it votes. It reports whether the voters are now more than may be
// Byzantine, so that the fault is this node's.
func (a *Accusers) Add(peer string, voters []string) bool {
	if !slices.Contains(voters, peer) {
		return false
	}
	*a = slices.DeleteFunc(Distinct(append(*a, peer)), func(id string) bool { return !slices.Contains(voters, id) })
	return len(*a) > quorum.F(len(voters))
}

// Allowance is a limit for each peer that this node fetches from. It doubles when more than f have
// reached it, so faulty ones cannot raise it alone.
type Allowance struct {
	F         int
	Doublings int
	reached   []string
}

// MaxDoublings bounds the growth of an allowance.
const MaxDoublings = 6

// ReachedBy counts a peer that has reached the limit.
func (a *Allowance) ReachedBy(holder string) {
	if a.reached = Distinct(append(a.reached, holder)); len(a.reached) > a.F {
		a.Doublings, a.reached = min(a.Doublings+1, MaxDoublings), nil
	}
}

// RestFactor is how much longer a peer is not asked than this node has spent on checking its
// false data. So one peer takes a tenth of the node's time at most.
const RestFactor = 10
