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
// nor its spare one in the backup, and those of [membership.Refound]. After an error the caller drops tx.
func Restore(f *fsm.FSM, tx machine.Tx, g membership.Genesis) error {
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return err
	}
	if r, _ := g.Restored(); r.Seq != head.Seq || r.Size != head.Size || r.Root != head.Root {
		return machine.Refuse(membership.CodeWrongGenesis, "make it with deliberd genesis new --restore and this backup",
			"the genesis does not continue the log of %d leaves with root %.12s…", head.Size, head.Root)
	}
	for _, o := range g.Operators {
		if err := checkOperator(f, tx, o); err != nil {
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

// checkOperator refuses a founder who could not act as an operator in this state.
func checkOperator(f *fsm.FSM, tx machine.Tx, o membership.Operator) error {
	own, _, err := f.View(tx, registry.Name)
	if err != nil {
		return err
	}
	key, err := o.JWK.Public()
	if err != nil {
		return err
	}
	p, _, err := registry.Lookup(own, o.ID)
	if err != nil {
		return err
	}
	_, status, err := registry.Key(own, o.ID, key.KID())
	if err == nil && (p.Kind != machine.Operator || status != registry.KeyActive && status != registry.KeySpare) {
		err = machine.Refuse(machine.CodeNotAuthorized, "sign as an operator (deliberd: --as), with its key or spare key from when the backup was taken",
			"%s with key %s is not an operator in the backup", o.ID, key.KID())
	}
	return err
}
