package node

import (
	"context"
	"slices"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Confirm has an operator sign the key of the node in cfg.Dir, for which [Redeem] has named it. It
// calls the invitation's members under the node's identity, so the node must not run yet.
func Confirm(ctx context.Context, cfg Config, inv membership.Invitation, operator string, key sign.Key) error {
	cfg = cfg.withDefaults()
	keys, err := LoadKeys(cfg.Dir)
	if err != nil {
		return err
	}
	body, err := membership.NewConfirm(inv.Genesis, keys.Identity)
	if err != nil {
		return err
	}
	a, err := key.Sign(inv.Genesis, ulid.Make().String(), string(membership.KindConfirm), operator, body)
	if err != nil {
		return err
	}
	action, err := a.Encode()
	if err != nil {
		return err
	}
	self, err := callerAs(keys.Identity, cfg, inv)
	if err != nil {
		return err
	}
	defer self.Close()
	_, err = askMembers(ctx, self, inv, joinRequest{Action: action}, askRounds)
	return err
}

// restate begins the epoch whose proofs name the unconfirmed voters, once enough voters sign to end this one.
func (n *Node) restate(ctx context.Context) error {
	kind := string(membership.KindRestate)
	if err := n.checkSigners(ctx, sign.Action{Kind: kind}); err != nil || !n.peers.Load().needsRestating {
		return err
	}
	return n.act(ctx, kind, membership.None{})
}

// payer is the operator whose share of this node's capacity a principal uses. An unconfirmed node has a share of its own.
func (n *Node) payer(p machine.Principal) string {
	unconfirmed := func(m membership.Node) bool { return m.Node == p.ID && m.UnconfirmedFor != "" }
	if p.Kind == machine.Node && slices.ContainsFunc(n.peers.Load().members, unconfirmed) {
		return p.ID
	}
	return p.Operator
}

// unconfirmedFor is the operator that has yet to confirm a node, or empty. It reads the state,
// because the set of peers may not have a node that has just joined.
func (n *Node) unconfirmedFor(id string) (string, error) {
	return readIn(n.fsm, n.store.ViewOrdered, membership.Name, func(tx machine.Tx) (string, error) {
		m, ok, err := membership.MemberOf(tx, id)
		if err != nil || !ok {
			return "", err
		}
		shown, err := membership.Attributed(tx, []membership.Node{m})
		return shown[0].UnconfirmedFor, err
	})
}

// unconfirmed lists the voters whose operators have not signed their keys.
func (c *peerSet) unconfirmed() (out []api.UnconfirmedVoter) {
	voters := slices.DeleteFunc(slices.Clone(c.members), func(m membership.Node) bool { return m.Role != membership.RoleVoter })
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
