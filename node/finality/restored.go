package finality

import (
	"fmt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/proof/evidence"
)

// restored adds to the export of a restored cluster what its genesis does not show.
func (e *exporter) restored(tx machine.Tx) error {
	backup, ok := e.service.cfg.Founded.Restored()
	if !ok {
		return nil
	}
	own, _, err := e.service.cfg.FSM.View(tx, membership.Name)
	if err != nil {
		return err
	}
	r := &evidence.Restored{}
	if r.Origin, err = membership.Origin(own); err != nil {
		return err
	}
	e.signed.Restored = r
	f := e.account.Vote.Freeze
	if f == nil || f.Epoch == 1 || f.Epoch > backup.Epoch {
		return nil
	}
	opened, _, err := membership.Opened(own, f.Epoch)
	if err != nil {
		return err
	}
	index, err := find(tx, opened.Seq, func(r fsm.Record) bool { return proof.IsLink(r) && r.Subject == fmt.Sprint(f.Epoch) })
	if err != nil {
		return err
	}
	voters, err := e.leaf(tx, index)
	r.Voters = &voters
	return err
}
