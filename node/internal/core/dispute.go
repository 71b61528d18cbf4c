// A state with which other voters disagree may still be right, and may be the last copy. So the node keeps it until
// it has built and verified a replacement beside it. Only then does a repair begin.

package core

import (
	"context"
	"errors"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/store"
)

// settleDispute waits for a dispute, builds a replacement, and has the node restart with it.
func (n *Core) settleDispute(ctx context.Context) {
	cause, ok := n.repair.AwaitDispute(ctx)
	if !ok {
		return
	}
	n.log.Error("other voters dispute this node's state: it keeps that until it has verified a replacement", "cause", cause)
	n.handOver()
	for wait := RepairPause; ctx.Err() == nil; wait = min(2*wait, RepairPauseMax) {
		err := n.buildReplacement(ctx)
		if err == nil {
			n.store.MarkDamaged(errors.New(cause))
			return
		}
		if ctx.Err() == nil {
			n.log.Error("the replacement of the state has failed, and is tried again", "err", err)
		}
		_ = sleep.For(ctx, wait) // the loop checks ctx
	}
}

// buildReplacement leaves a verified state in datadir.ReplacementDir, or nothing.
func (n *Core) buildReplacement(ctx context.Context) error {
	partial := n.cfg.path(datadir.PartialDir)
	second, err := store.Open(partial)
	if err == nil {
		err = errors.Join(n.fillReplacement(ctx, second), second.Close())
	}
	if err == nil {
		err = errors.Join(disk.SyncDir(partial), disk.Rename(partial, n.cfg.path(datadir.ReplacementDir)),
			disk.SyncDir(n.cfg.Dir))
	}
	if err != nil {
		return errors.Join(err, n.repair.RemoveReplacements())
	}
	return nil
}

func (n *Core) fillReplacement(ctx context.Context, second *store.Store) error {
	f, err := n.newFSM()
	if err != nil {
		return err
	}
	if err := second.Claim(n.keys.ID(), n.cluster); err != nil {
		return err
	}
	err = second.Update(func(tx machine.Tx) error { return standard.Init(f, tx, n.genesis) })
	if err != nil && !errors.Is(err, fsm.ErrNoGenesis) { // a restored cluster begins with a snapshot
		return err
	}
	return n.path.Rebuild(ctx, second, applier{f, n.cluster, n.verifier.recallAll, n.archives})
}
