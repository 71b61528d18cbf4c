// Each operator has its own part of a full disk's reserve, so that none can keep the others from their remedies.

package core

import (
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// reserveShare is raftpath.Config.Remedy. An operator has three shares: for itself, for its nodes, and for
// its devices, agents and people. Otherwise a stolen key could use up the share that its revocation needs.
func (n *Core) reserveShare(action []byte) (share string, shares int, operator bool) {
	u, err := sign.Read(action)
	if err != nil || !remedy.Is(u.Action().Kind) {
		return "", 0, false
	}
	err = n.store.ViewOrdered(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		sender, known, err := ctx.World.Principal(u.Action().Actor)
		if err != nil || !known {
			return err
		}
		keys, err := roster.RegistryOf(ctx.World).Keys(sender.ID)
		if err != nil {
			return err
		}
		share, operator = shareOf(sender, keys.HoldsKID(u.Action().KID))
		operators, err := ctx.World.Operators()
		shares = 3 * operators
		return err
	})
	if err != nil {
		return "", 0, false
	}
	return share, shares, operator
}

func shareOf(sender machine.Principal, operatorKey bool) (share string, operator bool) {
	switch {
	case operatorKey:
		return sender.Operator, true
	case sender.Kind == machine.Node:
		return sender.Operator + " nodes", true
	}
	return sender.Operator + " principals", false
}
