// This is a member's side of a join. Package joining has the new node's side.

package core

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/joining"
)

// serveJoin answers a stranger that holds an open invitation, or a node that has just joined.
func (n *Core) serveJoin(ctx context.Context, from string, request []byte) ([]byte, error) {
	if r := n.peers.shutInvitation(from); r != nil && r.Code == membership.CodeRemoved {
		return nil, r
	}
	if c := n.peers.current(); c != nil && c.Invited[from] { // its own requests do not prolong the grace of a used invitation
		n.peers.joining.add(from)
	}
	var req joining.Request
	if err := canon.Decode(request, &req); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "use a deliberd of the cluster's version", "%v", err)
	}
	if req.Node != "" {
		return []byte("{}"), n.checkStaying(req.Node, from)
	}
	newcomer := from
	if len(req.Action) > 0 {
		switch a, err := sign.Decode(req.Action); {
		case err == nil && a.Kind == string(membership.KindJoin):
			newcomer = a.Actor
		case err != nil || a.Kind != string(membership.KindConfirm) || !n.peers.current().Admit[from]:
			return nil, machine.Refuse(machine.CodeNotAuthorized, "join first", "a stranger may only send membership.join")
		}
		if _, err := n.Submit(ctx, req.Action); err != nil {
			return nil, err
		}
	}
	first, err := migrate.FirstVoters(n.cfg.Dir)
	if err != nil {
		return nil, err
	}
	resp := joining.Response{Genesis: n.genesis.Encode(), NeedsFirstVoters: first != nil}
	if resp.UnconfirmedFor, err = n.peers.unconfirmedFor(newcomer); err != nil {
		return nil, err
	}
	if req.LinksFrom != nil {
		links, err := n.finality.Links(0)
		if err = cmp.Or(n.repair.Whole(), err); err != nil {
			return nil, err
		}
		resp.Links, resp.MoreLinks = joining.LinkPage(links, *req.LinksFrom)
	}
	members, err := ReadIn(n.fsm, n.store.ViewOrdered, membership.Name, membership.Members)
	if err != nil {
		return nil, err
	}
	for _, m := range members {
		addrs := m.Addrs
		if m.Node == n.keys.ID() && len(addrs) == 0 {
			addrs = n.peers.announced()
		}
		if m.Role == membership.RoleVoter {
			resp.Peers = append(resp.Peers, datadir.Peer{ID: m.Node, Addrs: addrs})
		}
	}
	return json.Marshal(resp)
}

// checkStaying refuses a node that has been removed, or that the caller's invitation replaces.
func (n *Core) checkStaying(node, caller string) error {
	const fix = "join with a new, empty directory"
	if n.peers.removedPeer(node) {
		return machine.Refuse(membership.CodeRemoved, fix, "this directory belongs to node %s, which has been removed", node)
	}
	invitations, err := ReadIn(n.fsm, n.store.ViewOrdered, membership.Name, membership.Invitations)
	for _, i := range invitations {
		if i.Peer == caller && i.Replaces == node {
			return machine.Refuse(datadir.CodeFounded, fix, "this directory belongs to node %s, which the invitation replaces", node)
		}
	}
	return err
}
