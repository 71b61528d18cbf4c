// Package peers describes the other nodes: who they are by the state, and what they say of themselves. A [Set] that
// is in force is never changed, so it is read without a lock.
package peers

import (
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Set is who a node talks to: members, and strangers with an open
// invitation. It is rebuilt from the state whenever membership has changed.
type Set struct {
	Members []membership.Node
	Voters  []string
	Self    membership.Role // empty: not a member (any more)
	Epoch   uint64
	Admit   map[string]bool
	Invited map[string]bool             // strangers: they may join and nothing else
	Removed map[string]bool             // who were members and never will be again
	Shut    map[string]*machine.Refusal // holders of invitations that cannot be used: why

	NeedsRestating bool // see [membership.NeedsRestating]
}

// Introduce adds a peer, or its addresses: those in an old state may be out of date.
func (c *Set) Introduce(m membership.Node) {
	c.Admit[m.Node] = true
	if i := slices.IndexFunc(c.Members, func(known membership.Node) bool { return known.Node == m.Node }); i >= 0 {
		c.Members[i].Addrs = slices.Concat(c.Members[i].Addrs, m.Addrs)
		return
	}
	c.Members = append(c.Members, m)
}

// Unconfirmed lists the voters whose operators have not signed their keys.
func (c *Set) Unconfirmed() (out []api.UnconfirmedVoter) {
	voters := slices.DeleteFunc(slices.Clone(c.Members),
		func(m membership.Node) bool { return m.Role != membership.RoleVoter })
	mayRun := map[string]int{}
	for _, v := range voters {
		mayRun[v.Operator]++
		mayRun[v.UnconfirmedFor]++
	}
	for _, v := range voters {
		if v.UnconfirmedFor != "" {
			out = append(out, api.UnconfirmedVoter{NodeID: v.Node, Operator: v.UnconfirmedFor, InvitedBy: v.Operator, InviterRuns: mayRun[v.Operator]})
		}
	}
	return out
}
