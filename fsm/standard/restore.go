package standard

import (
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Restore hands the state of a backup to the genesis that continues it, and gives the
// state machine that genesis's constants. Errors are refusals: wrong_genesis for another
// backup's genesis, not_authorized for a founding operator whose key is neither its active
// nor its spare one in the backup, nor succeeds one of them, and those of [membership.Refound].
// After an error the caller drops tx.
func Restore(f *fsm.FSM, tx machine.Tx, g membership.Genesis) error {
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return err
	}
	r, _ := g.Restored()
	if r.Seq != head.Seq || r.Size != head.Size || r.Root != head.Root {
		return machine.Refuse(membership.CodeWrongGenesis, "make it with deliberd genesis new --restore and this backup",
			"the genesis does not continue the log of %d leaves with root %.12s…", head.Size, head.Root)
	}
	own, _, err := f.View(tx, registry.Name)
	if err != nil {
		return err
	}
	for _, o := range g.Operators {
		if err := g.Succession[o.ID].Verify(r.Cluster, o.ID, o.JWK.X, registry.Roster(own)); err != nil {
			return err
		}
	}
	created, err := g.Created()
	if err != nil {
		return err
	}
	UseParams(f, g)
	return f.Restore(tx, g.Hash(), created, func(own machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
		return membership.Refound(own, ctx, g)
	})
}
