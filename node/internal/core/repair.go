// A core with a damaged state withdraws, and its successor catches up before it serves. Package datadir replaces the
// files in between.

package core

import (
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/peers"
)

// A repair soon after another waits, twice as long each time: the disk may be failing.
const (
	RepairPause    = time.Second
	RepairPauseMax = 5 * time.Minute
)

// Withdraw takes a damaged node out of service, and reports whether it can be repaired.
func (n *Core) Withdraw(damage error) bool {
	alone := len(n.repair.OtherVoters()) == 0
	if alone {
		n.log.Error("the state is damaged: this node serves nothing", "err", damage, "fix", datadir.AloneFix)
	} else if err := disk.Replace(n.cfg.path(datadir.DamagedFile), []byte(damage.Error())); err != nil {
		n.hooks.Failed(errors.Join(damage, err))
		return false
	} else {
		n.log.Error("the state is damaged: this node restarts to replace it", "err", damage)
	}
	n.feed.grew() // streams end with the store's refusal
	n.handOver()
	n.path.Halt(damage)
	return !alone
}

// repairable reports whether an error that would stop the node is left to a repair.
func (n *Core) repairable(err error) bool {
	if r, ok := machine.IsRefusal(err); ok && r.Code == attest.CodeContradicted && len(n.repair.OtherVoters()) > 0 {
		n.repair.Dispute(r.Message)
		return true
	}
	return n.store.Damage() != nil
}

// tendRepair ends a repair that is under way, and then keeps what the next one needs.
func (n *Core) tendRepair(ctx context.Context) {
	for n.repair.Fetching() {
		if err := n.endRepair(ctx); err != nil && sleep.For(ctx, 100*time.Millisecond) != nil {
			return
		}
	}
	var noted *peers.Set
	for ok := true; ok; ok = idle.Pause(ctx, 100*time.Millisecond) == nil {
		if c := n.peers.current(); c != noted {
			if err := n.repair.NoteVoters(c); err != nil {
				n.log.Warn("the other voters could not be noted, so a damaged state may not be repaired", "err", err)
			}
			noted = c
		}
	}
}

// endRepair waits until the state has everything that was decided before.
func (n *Core) endRepair(ctx context.Context) error {
	if err := n.CatchUp(ctx); err != nil {
		return err
	}
	if err := n.store.Flush(ctx); err != nil { // a restart must not find less, and serve it
		return err
	}
	if err := n.repair.End(); err != nil {
		return err
	}
	n.refreshPeers()
	n.log.Info("the state is repaired")
	return nil
}
