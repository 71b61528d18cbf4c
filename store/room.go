package store

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

// CodeDiskFull is a data folder whose disk has no room for more.
const CodeDiskFull = "disk_full"

// Reserve is how many bytes a data folder keeps for itself, in a file that is
// given up when the disk is full: a node can then always note what it must,
// stop and start.
const Reserve = 32 << 20

const reserveName = "reserve"

// Room is how much a disk has left. It is taken from what is free, in steps:
// a node stops taking work well before its disk takes no more.
type Room int

const (
	// Enough is 2 [Reserve] bytes or more.
	Enough Room = iota
	// Scarce is less: no new work is begun, what others decide is followed.
	Scarce
	// Full is less than [Reserve] bytes: nothing is written that can wait.
	Full
)

// RoomOf is the room where so many bytes are free.
func RoomOf(free uint64) Room {
	switch {
	case free < Reserve:
		return Full
	case free < 2*Reserve:
		return Scarce
	}
	return Enough
}

// DiskFull is the refusal of a node that has no room.
func DiskFull(free uint64) *machine.Refusal {
	return machine.Refuse(CodeDiskFull,
		"use another node; its operator frees space, or runs `deliberd retention compact` (`deliberd help full-disk`)",
		"this node's disk is full: %d MiB are free, and it takes work from %d MiB", free>>20, 2*Reserve>>20)
}

// space watches the disk of one data folder.
type space struct {
	dir string

	mu   sync.Mutex
	free uint64
	at   time.Time // when free was read

	holding sync.Mutex // one change of the reserve at a time
}

// fresh is how long a reading of the free bytes is good for.
const fresh = 100 * time.Millisecond

// Free is how many bytes this process may still write to the data folder's
// disk, besides the reserve; [math.MaxUint64] where the system does not say.
func (s *Store) Free() uint64 { return s.space.read(false) }

// Room is how much that is.
func (s *Store) Room() Room { return RoomOf(s.Free()) }

// measureFree is replaced in the test build, whose disks can seem full.
var measureFree = freeBytes

func (s *space) read(now bool) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now || time.Since(s.at) > fresh {
		free, err := measureFree(s.dir)
		if err != nil {
			free = math.MaxUint64
		}
		s.free, s.at = free, time.Now()
	}
	return s.free
}

// headroom is what [Store.Draw] makes free: enough for a small entry in all of a node's files.
const headroom = 2 << 20

// Draw makes room for a small write, and takes it from the reserve if the disk has none. It reports
// false, and takes nothing, if fewer than keep bytes would be left, free or in the reserve.
func (s *Store) Draw(keep uint64) bool {
	if s.Free() >= keep+headroom {
		return true
	}
	s.space.holding.Lock()
	defer s.space.holding.Unlock()
	path, have := s.space.reserve()
	free := s.space.read(true)
	left := uint64(have) + free
	if left < keep+headroom {
		return false
	}
	return free >= headroom || os.Truncate(path, int64(left-headroom)) == nil
}

// Drawn is how many bytes are missing from the reserve.
func (s *Store) Drawn() uint64 {
	s.space.holding.Lock()
	defer s.space.holding.Unlock()
	_, have := s.space.reserve()
	return uint64(max(Reserve-have, 0))
}

// reserve returns the reserve's file and its size. The caller holds holding.
func (s *space) reserve() (path string, size int64) {
	path = filepath.Join(s.dir, reserveName)
	info, err := os.Stat(path)
	if err != nil {
		return path, 0
	}
	return path, info.Size()
}

// KeepReserve fills the reserve up as far as the disk allows, but does not take back what [Store.Draw]
// has made free. Call it once what a start writes is written, and now and then.
func (s *Store) KeepReserve() error {
	s.space.holding.Lock()
	defer s.space.holding.Unlock()
	path, have := s.space.reserve()
	want := min(Reserve, have+int64(min(s.space.read(true), 2*Reserve))-headroom)
	if want <= have {
		return nil
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	err = errors.Join(allocate(f, have, want-have), f.Close())
	if err != nil && IsFull(err) {
		return nil // somebody was quicker; the next call tries again
	}
	return err
}

// release frees so many bytes of the reserve, or all of it if it has no more or cannot be shortened.
// It reports false if there is no reserve.
func (s *space) release(bytes int64) bool {
	s.holding.Lock()
	defer s.holding.Unlock()
	path, have := s.reserve()
	if have > bytes && os.Truncate(path, have-bytes) == nil {
		return true
	}
	return os.Remove(path) == nil
}

// Insist repeats a write for as long as it fails for lack of space, or until ctx ends. It is for writes
// without which a node cannot continue. It first releases the reserve, and then waits for free space.
//
// The reserve is released in doubling steps, because the program that has filled the disk may take
// whatever the write leaves, and remedies need the rest.
func (s *Store) Insist(ctx context.Context, write func() error) error {
	for step := int64(headroom); ; step = min(2*step, Reserve) {
		err := write()
		if err == nil || !IsFull(err) {
			return err
		}
		if s.space.release(step) {
			continue
		}
		if sleep.For(ctx, againFull) != nil {
			return err
		}
	}
}

// againFull is the pause between attempts on a full disk.
const againFull = 250 * time.Millisecond

// IsFull reports whether an error says that a disk or a quota is used up. Some
// of bbolt's errors carry only the text.
func IsFull(err error) bool {
	return slices.ContainsFunc(noRoom, func(full error) bool { return errors.Is(err, full) || strings.Contains(err.Error(), full.Error()) })
}

// Size is the sum of the sizes of all files in the data folder, in bytes.
func (s *Store) Size() (bytes int64) {
	_ = filepath.WalkDir(s.dir, func(_ string, d fs.DirEntry, err error) error { // what vanishes meanwhile counts nothing
		if err != nil || d.IsDir() {
			return nil
		}
		if info, err := d.Info(); err == nil {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}

// writeZeros is how room is taken where the system has no call for it.
func writeZeros(f *os.File, from, n int64) error {
	zeros := make([]byte, 1<<20)
	for end := from + n; from < end; {
		wrote, err := f.WriteAt(zeros[:min(end-from, int64(len(zeros)))], from)
		if err != nil {
			return err
		}
		from += int64(wrote)
	}
	return f.Sync()
}
