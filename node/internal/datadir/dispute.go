// A disputed state stays in place while its replacement is built in a directory beside it.

package datadir

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

// Directories of a replacement.
const (
	PartialDir     = "replacement.partial"
	ReplacementDir = "replacement" // it is complete
	DumpsDir       = "dumps"
)

// Dispute records the first claim that the state is wrong. It does not block.
func (r *Repair) Dispute(cause string) {
	if r.dispute.CompareAndSwap(nil, &cause) {
		close(r.disputed)
	}
}

// AwaitDispute returns the cause once there is one, or reports false when ctx ends.
func (r *Repair) AwaitDispute(ctx context.Context) (cause string, ok bool) {
	select {
	case <-r.disputed:
		return *r.dispute.Load(), true
	case <-ctx.Done():
		return "", false
	}
}

// installReplacement takes the replacement if the state has been set aside for it. The old snapshots
// go too, because the node would sign them again. It can be repeated after a crash.
func (r *Repair) installReplacement() error {
	if r.has(StateFile) {
		return nil
	}
	for _, name := range []string{DumpsDir, StateFile} {
		built := filepath.Join(ReplacementDir, name)
		if !r.has(built) {
			continue
		}
		if err := disk.RemoveAll(r.path(name)); err != nil {
			return err
		}
		if err := errors.Join(disk.Rename(r.path(built), r.path(name)), disk.SyncDir(r.dir)); err != nil {
			return fmt.Errorf("install the replacement of the state: %w", err)
		}
	}
	return nil
}

// RemoveReplacements deletes any replacement, complete or not.
func (r *Repair) RemoveReplacements() (err error) {
	for _, name := range []string{PartialDir, ReplacementDir} {
		if r.has(name) {
			err = errors.Join(err, disk.RemoveAll(r.path(name)))
		}
	}
	return err
}
