// Callers are identified by the ordered state, so that a revoked key stops working before that is attested.

package core

import (
	"context"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Authenticate implements api.Backend. Another node may have accepted the key a moment ago, so this one
// catches up before it refuses. It does so for a wrong signature too, or its delay would tell which keys exist.
func (n *Core) Authenticate(ctx context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
	err := n.authenticateNow(actor, kid, verify)
	if r, refused := machine.IsRefusal(err); !refused || r.Code != machine.CodeBadSignature {
		return err
	}
	err = n.unknown.wait(ctx)
	if r, refused := machine.IsRefusal(err); refused {
		unavailable := *r // other callers share r
		unavailable.Message = "this is signed by no key that this node knows, and the node cannot catch up: " + r.Message
		unavailable.Fix = "use another node, and check that the key is registered"
		return &unavailable
	}
	if err != nil {
		return err
	}
	return n.authenticateNow(actor, kid, verify)
}

func (n *Core) authenticateNow(actor, kid string, verify func(sign.PublicKey) error) error {
	if err := n.CheckServing(); err != nil {
		return err
	}
	return n.store.ViewOrdered(func(tx machine.Tx) error {
		if err := n.fsm.Authenticate(tx, actor, kid, verify); err != nil {
			return err
		}
		return n.checkReader(tx, actor, kid)
	})
}

// checkReader keeps the holder of a sign-in link from reading without using it up. It also refuses
// a delegation that has expired by this node's clock: without a quorum, no entry would end it.
func (n *Core) checkReader(tx machine.Tx, actor, kid string) error {
	own, _, err := n.fsm.View(tx, registry.Name)
	if err != nil {
		return err
	}
	_, status, err := n.readers.Key(own, actor, kid)
	switch status {
	case registry.KeyInvitation:
		return machine.Refuse(registry.CodeOutOfScope, "enrol a device with it first", "the key of an invitation cannot read")
	case registry.KeyDelegation:
		_, expired, err := n.readers.Secondary(own, kid, "", n.cfg.now())
		if expired != nil {
			return expired
		}
		return err
	}
	return err
}

// Operator implements api.Backend.
func (n *Core) Operator(_ context.Context, principal string) (operator string, err error) {
	if err := n.CheckServing(); err != nil {
		return "", err
	}
	err = n.store.ViewOrdered(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		p, _, err := ctx.World.Principal(principal)
		operator = n.peers.payer(p)
		return err
	})
	return operator, err
}
