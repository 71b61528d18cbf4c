package fsm

import (
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// rosterDirectory is a [Directory] that follows changes of the operators.
type rosterDirectory interface {
	Roster(tx machine.Tx) roster.Registry
}

// reservations is a [Membership] that can add operators.
type reservations interface {
	Reserved(tx machine.Tx, id string) (bool, error)
}

// Registry implements [roster.World].
func (w world) Registry() roster.Registry {
	if d, ok := w.f.directory.(rosterDirectory); ok {
		return d.Roster(w.registry())
	}
	return nil
}

// Reserved implements [roster.World].
func (w world) Reserved(id string) (bool, error) {
	if m, ok := w.f.membership.(reservations); ok {
		return m.Reserved(w.membership(), id)
	}
	return false, nil
}
