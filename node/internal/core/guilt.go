// A node shows the equivocation proofs that it holds, from attestation and from PBFT.

package core

import (
	"context"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
)

// Guilt implements api.Backend.
func (n *Core) Guilt(context.Context) ([]api.Guilt, error) {
	out := n.finality.Guilt()
	if n.bft == nil {
		return out, nil
	}
	proofs := slices.DeleteFunc(n.bft.Guilt(), func(g pbft.Guilt) bool { return g.Instance.Genesis != n.cluster })
	if len(proofs) == 0 {
		return out, nil
	}
	err := n.store.ViewOrdered(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		for _, g := range proofs {
			c, ok, err := membership.Committee(own, g.Instance.Epoch)
			if err != nil {
				return err
			}
			if !ok {
				continue // a node that lost its state and catches up does not know the epoch yet
			}
			committee, err := pbft.NewCommittee(c)
			if err != nil {
				return err
			}
			if g.Verify(committee) == nil { // whatever the disk says
				out = append(out, api.Guilt{NodeID: committee.Node(g.Signer()), Proof: &g})
			}
		}
		return nil
	})
	if errors.Is(err, fsm.ErrNoGenesis) {
		err = nil
	}
	return out, err
}
