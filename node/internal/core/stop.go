// A core ends in two steps, so that what is mounted on it can finish while the store is still open.

package core

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// Fail reports an error to [Hooks.Failed], unless a repair deals with it.
func (n *Core) Fail(err error) {
	if !n.repairable(err) {
		n.hooks.Failed(err)
	}
}

// Stop hands the lead over, ends [Core.Context] and stops consensus. Call it once.
func (n *Core) Stop() error {
	if n.path != nil {
		n.handOver()
	}
	if n.feed != nil {
		n.feed.stop()
	}
	n.life.End()
	var errs []error
	if n.path != nil {
		errs = append(errs, n.path.Close())
	}
	if n.bft != nil { // which submits certificates until then
		errs = append(errs, n.bft.Close())
	}
	if n.finality != nil {
		errs = append(errs, n.finality.Close())
	}
	return errors.Join(errs...)
}

// Close waits for the background work, and closes the network and the store. Call it once, after Stop and after the
// last request has ended, because a request may begin background work.
func (n *Core) Close() error {
	n.life.Close()
	var errs []error
	if n.host != nil {
		errs = append(errs, n.host.Close())
	}
	if n.store != nil {
		errs = append(errs, n.store.Close())
	}
	return errors.Join(errs...)
}

// handOver has another voter lead before this one stops, if it leads, so that
// the others need not miss it first.
func (n *Core) handOver() {
	ctx, cancel := context.WithTimeout(n.life.Context(), 2*time.Second)
	defer cancel()
	if err := n.path.HandOver(ctx); err != nil {
		n.log.Info("no other voter took over as leader", "err", err)
	}
}

// farewell is how long a removed voter stays at most. The others may still need its
// signature under the end of the epoch, or its entries.
const farewell = 5 * time.Second

func (n *Core) leave() {
	ctx, cancel := context.WithTimeout(n.life.Context(), farewell)
	defer cancel()
	for sleep.For(ctx, 20*time.Millisecond) == nil {
		if s := n.path.Status(); s.Leader != "" && !slices.Contains(s.Voters, n.keys.ID()) {
			break // the next group runs
		}
	}
	n.Fail(removedRefusal())
}

func removedRefusal() error {
	return machine.Refuse(raftpath.CodeRemoved, "a removed node needs a new data directory and an invitation", "this node is no longer a member")
}
