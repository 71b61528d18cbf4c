// Package compact returns the free pages of a stopped node's state file to the file system.
//
// Invariant: the name state.db always leads to a whole, synced state, and changes only by a rename. A node
// can therefore start after a crash at any point. If the disk cannot hold both the file and its copy, state.db
// is a link to the copy on another disk until that is copied back.
package compact

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"
	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// CodeRefused is a data directory or a scratch directory that cannot be used as it is.
const CodeRefused = "cannot_compact"

const (
	stateFile     = "state.db"
	freshFile     = "state.fresh.db" // a node removes it when it starts
	lockFile      = "lock"
	reserveFile   = "reserve"
	scratchPrefix = "deliberd-compact-"

	// Where [store.Store.Claim] keeps the node's id.
	localSpace = "local"
	nodeKey    = "node"
)

// Result has the sizes of the state file.
type Result struct {
	File   string `json:"file"`
	Before int64  `json:"before_bytes"`
	After  int64  `json:"after_bytes"`
}

// Run compacts the state of a data directory. It makes the copy in scratch, or beside the file if scratch
// is empty. It refuses with folder_in_use, disk_full and [CodeRefused], and errs with [store.ErrDamaged].
func Run(ctx context.Context, dir, scratch string) (Result, error) {
	path := filepath.Join(dir, stateFile)
	before, err := examine(path)
	if err != nil {
		return Result{}, err
	}
	lock := flock.New(filepath.Join(dir, lockFile))
	locked, err := lock.TryLock()
	if err != nil {
		return Result{}, fmt.Errorf("locking the data directory: %w", err)
	}
	if !locked {
		return Result{}, machine.Refuse(store.CodeFolderInUse, "stop the node first",
			"the data directory %s is in use by another process", dir)
	}
	defer lock.Close()
	s := locate(path)
	if err := s.compact(ctx, scratch); err != nil {
		return Result{}, errors.Join(s.explain(err), disk.Remove(s.fresh))
	}
	after, err := os.Stat(path)
	if err != nil {
		return Result{}, err
	}
	return Result{File: path, Before: before.Size(), After: after.Size()}, nil
}

// examine refuses a state file that this process must not replace.
func examine(path string) (fs.FileInfo, error) {
	info, err := os.Stat(path)
	if err != nil || info.Size() == 0 {
		return nil, machine.Refuse(CodeRefused, "name a node's data directory with --data or --config, and mount its disks",
			"%s is missing, empty or unreadable", path)
	}
	if !owned(info) {
		return nil, machine.Refuse(CodeRefused, "run the command as the user that runs the node",
			"%s belongs to another user, who could not open the new file", path)
	}
	old, err := migrate.Needed(filepath.Dir(path))
	if err == nil && (old || checked.Plain(path)) {
		return nil, machine.Refuse(CodeRefused, "start the node once, which migrates it", "%s has an earlier data format", path)
	}
	return info, err
}

// state is where the state file belongs, and where its successor is prepared.
type state struct{ path, fresh string }

// locate follows the links that an operator has made.
func locate(path string) state {
	target, err := os.Readlink(path)
	if err != nil || inScratch(target) {
		return state{path, filepath.Join(filepath.Dir(path), freshFile)}
	}
	if !filepath.IsAbs(target) {
		target = filepath.Join(filepath.Dir(path), target)
	}
	return locate(target)
}

func inScratch(path string) bool {
	return strings.HasPrefix(filepath.Base(filepath.Dir(path)), scratchPrefix)
}

// away is the file on another disk that holds the state; empty if the state is in its place.
func (s state) away() string {
	target, _ := os.Readlink(s.path) // fails for anything but a link
	return target
}

func (s state) compact(ctx context.Context, scratch string) error {
	if err := disk.Remove(s.fresh); err != nil {
		return err
	}
	if away := s.away(); away != "" { // an earlier run was interrupted
		return s.resume(ctx, away)
	}
	if scratch != "" {
		return s.compactIn(ctx, scratch)
	}
	smaller, err := s.copyTo(ctx, s.fresh)
	if err != nil || !smaller {
		return errors.Join(err, disk.Remove(s.fresh))
	}
	return s.install()
}

// resume compacts the file on the other disk, since the node may have archived more meanwhile, and brings it back.
func (s state) resume(ctx context.Context, away string) error {
	err := locate(away).compact(ctx, "")
	if err != nil && !store.IsFull(err) { // without room there, it may still fit here as it is
		return err
	}
	return s.bringBack(away)
}

// compactIn makes the copy on another disk. It gives up the original first only if there is no room for both.
func (s state) compactIn(ctx context.Context, scratch string) error {
	copied, err := s.placeIn(scratch)
	if err != nil {
		return err
	}
	smaller, err := s.copyTo(ctx, copied)
	if err != nil || !smaller {
		return errors.Join(err, discard(copied))
	}
	err = s.fetch(copied)
	if err == nil || !store.IsFull(err) {
		return errors.Join(err, discard(copied))
	}
	if err := s.linkTo(copied); err != nil {
		return err
	}
	return s.bringBack(copied)
}

// copyTo writes a verified and synced copy without free pages, and reports whether it takes less space.
func (s state) copyTo(ctx context.Context, path string) (smaller bool, err error) {
	if err := packed.Compact(s.path, path, ctx.Err); err != nil {
		return false, err
	}
	before, err := used(s.path)
	if err != nil {
		return false, err
	}
	after, err := used(path)
	if err != nil {
		return false, err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false, err
	}
	return after < before, errors.Join(f.Truncate(after), disk.Sync(f), f.Close())
}

// used is the size of a file without the end that bbolt has added in advance.
func used(path string) (size int64, err error) {
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return 0, err
	}
	defer db.Close()
	err = db.View(func(tx *bbolt.Tx) error {
		size = tx.Size()
		return nil
	})
	return size, err
}

// linkTo replaces the state file by a link to its copy, which frees its space.
func (s state) linkTo(copied string) error {
	dir := filepath.Dir(copied)
	reserve := filepath.Join(filepath.Dir(s.path), reserveFile) // even a link needs space; the node makes a new reserve
	err := errors.Join(disk.SyncDir(dir), disk.SyncDir(filepath.Dir(dir)), disk.Remove(s.fresh), disk.Remove(reserve))
	if err == nil {
		err = disk.Do(disk.Change{Kind: disk.Creates, Path: s.fresh}, func() error { return os.Symlink(copied, s.fresh) })
	}
	if err == nil {
		err = disk.SyncDir(filepath.Dir(s.path))
	}
	if err != nil {
		return errors.Join(err, discard(copied))
	}
	return s.install()
}

// bringBack replaces the link by the file that it leads to.
func (s state) bringBack(away string) error {
	if err := s.fetch(away); err != nil {
		return err
	}
	return discard(away)
}

// fetch makes a file on another disk the state file.
func (s state) fetch(path string) error {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := disk.Create(s.fresh)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	err = errors.Join(err, disk.Sync(to), to.Close())
	if err == nil {
		err = checked.Verify(s.fresh)
	}
	if err != nil {
		return err
	}
	return s.install()
}

func (s state) install() error {
	if err := disk.Rename(s.fresh, s.path); err != nil {
		return err
	}
	return disk.SyncDir(filepath.Dir(s.path))
}

// discard removes a copy and the directory that was made for it.
func discard(copied string) error {
	return errors.Join(disk.Remove(copied), disk.Remove(filepath.Dir(copied)))
}

// explain says what to do about a disk without room.
func (s state) explain(err error) error {
	if !store.IsFull(err) {
		return err
	}
	if away := s.away(); away != "" {
		return machine.Refuse(store.CodeDiskFull, "keep that file, free some space and repeat the command; the node can run meanwhile",
			"the state does not fit back on its disk, so %s is a link to %s", s.path, away)
	}
	return machine.Refuse(store.CodeDiskFull, "name a directory on a disk with more space with --scratch; the state is unchanged",
		"there is no room for the copy of %s: %v", s.path, err)
}
