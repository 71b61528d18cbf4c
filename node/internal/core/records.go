// Those who pass events on read the final log directly, because they decide for each receiver what it may see.

package core

import (
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/deliberatic/pulse"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/machine"
)

// Grown returns a channel that is closed when the log changes, or more of it is attested.
func (n *Core) Grown() <-chan struct{} { return n.feed.grown.wait() }

// ReadLog visits the attested leaves after the given one, each as stored and as shown, until f returns false.
func (n *Core) ReadLog(after uint64, f func(machine.Tx, fsm.Record, api.Record) (bool, error)) error {
	attested := n.feed.attested()
	return n.store.ViewFinal(func(tx machine.Tx) error {
		return fsm.Records(tx, after+1, func(r fsm.Record) (bool, error) {
			shown := recordOf(r)
			if r.Index < attested {
				shown.Finality = api.Attested
			} else if !n.cfg.Unsigned {
				return false, nil
			}
			return f(tx, r, shown)
		})
	})
}

// recordOf is a record as who may read it sees it.
func recordOf(r fsm.Record) api.Record {
	return api.Record{Index: r.Index, Seq: r.Seq, StampMS: r.Stamp, Type: r.Type, Subject: r.Subject, To: r.To, Data: r.Data, Finality: api.Ordered}
}

// Pulse implements api.Backend.
func (n *Core) Pulse(rec api.Record) (e *cloudevent.Event, err error) {
	if pulse.TypeOf(rec.Type) == "" {
		return nil, nil
	}
	view := n.store.ViewFinal
	if rec.Finality != api.Attested {
		view = n.store.ViewOrdered
	}
	err = view(func(tx machine.Tx) error {
		e, err = n.PulseIn(tx, rec)
		return err
	})
	return e, err
}

// PulseIn is Pulse in a given state.
func (n *Core) PulseIn(tx machine.Tx, rec api.Record) (*cloudevent.Event, error) {
	own, _, err := n.fsm.View(tx, deliberatic.Name)
	if err != nil {
		return nil, err
	}
	hash, err := fsm.LeafHash(tx, rec.Index)
	if err != nil {
		return nil, err
	}
	return pulse.Of(own, cloudevent.Leaf{Index: rec.Index, Hash: hash, Stamp: rec.StampMS}, rec.Type, rec.Subject, rec.Data)
}
