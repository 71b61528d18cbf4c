package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A state with which other voters disagree may still be right, and may be the last copy. So the node
// keeps it until it has built and verified a replacement beside it. Only then does a repair begin.

// Directories of a replacement.
const (
	partialDir     = "replacement.partial"
	replacementDir = "replacement" // it is complete
	dumpsDir       = "dumps"
)

// dispute is the claim of other voters that this node's state is wrong.
type dispute struct {
	cause  atomic.Pointer[string] // nil: there is none
	raised signal
}

// raise records the first claim. It does not block.
func (d *dispute) raise(cause string) {
	if d.cause.CompareAndSwap(nil, &cause) {
		d.raised.notify()
	}
}

// await returns the cause once there is one, or reports false when ctx ends.
func (d *dispute) await(ctx context.Context) (cause string, ok bool) {
	if raised := d.raised.wait(); d.cause.Load() == nil {
		select {
		case <-raised:
		case <-ctx.Done():
			return "", false
		}
	}
	return *d.cause.Load(), true
}

// settleDispute waits for a dispute, builds a replacement, and has the node restart with it.
func (n *Node) settleDispute(ctx context.Context) {
	cause, ok := n.dispute.await(ctx)
	if !ok {
		return
	}
	n.log.Error("other voters dispute this node's state: it keeps that until it has verified a replacement", "cause", cause)
	n.handOver()
	for wait := repairPause; ctx.Err() == nil; wait = min(2*wait, repairPauseMax) {
		err := n.buildReplacement(ctx)
		if err == nil {
			n.store.MarkDamaged(errors.New(cause))
			return
		}
		if ctx.Err() == nil {
			n.log.Error("the replacement of the state has failed, and is tried again", "err", err)
		}
		_ = pause(ctx, wait) // the loop checks ctx
	}
}

// buildReplacement leaves a verified state in replacementDir, or nothing.
func (n *Node) buildReplacement(ctx context.Context) error {
	partial := n.cfg.path(partialDir)
	second, err := store.Open(partial)
	if err == nil {
		err = errors.Join(n.fillReplacement(ctx, second), second.Close())
	}
	if err == nil {
		err = errors.Join(disk.SyncDir(partial), disk.Rename(partial, n.cfg.path(replacementDir)), disk.SyncDir(n.cfg.Dir))
	}
	if err != nil {
		return errors.Join(err, n.removeReplacements())
	}
	return nil
}

func (n *Node) fillReplacement(ctx context.Context, second *store.Store) error {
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

// installReplacement takes the replacement if the state has been set aside for it. The old snapshots
// go too, because the node would sign them again. It can be repeated after a crash.
func (n *Node) installReplacement() error {
	if n.has(stateFile) {
		return nil
	}
	for _, name := range []string{dumpsDir, stateFile} {
		built := filepath.Join(replacementDir, name)
		if !n.has(built) {
			continue
		}
		if err := disk.RemoveAll(n.cfg.path(name)); err != nil {
			return err
		}
		if err := errors.Join(disk.Rename(n.cfg.path(built), n.cfg.path(name)), disk.SyncDir(n.cfg.Dir)); err != nil {
			return fmt.Errorf("install the replacement of the state: %w", err)
		}
	}
	return nil
}

func (n *Node) removeReplacements() (err error) {
	for _, name := range []string{partialDir, replacementDir} {
		if n.has(name) {
			err = errors.Join(err, disk.RemoveAll(n.cfg.path(name)))
		}
	}
	return err
}
