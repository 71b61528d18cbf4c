package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/machine"
)

// Snapshot is one moment of the state, however long it is read. Writers go on
// meanwhile; the file grows by what they change, so release it soon. A writer that outgrows
// the file's mapping waits for all snapshots and holds up new readers, so the holder of a
// snapshot must not wait for another read of the store without a time limit.
type Snapshot struct {
	mu    sync.Mutex
	tx    *packed.Tx
	h     *handle
	store *Store

	overlay *overlay
	seq     uint64 // of the last staged entry that it shows
}

// Snapshot opens a read transaction on the state, staged entries included. The caller releases it.
func (s *Store) Snapshot() (*Snapshot, error) { return s.snapshot(false) }

// SnapshotFinal is [Store.Snapshot] without the entries that can still be revoked.
func (s *Store) SnapshotFinal() (*Snapshot, error) { return s.snapshot(true) }

func (s *Store) snapshot(final bool) (*Snapshot, error) {
	for {
		o := s.overlay.Load()
		snapshot, err := s.fileSnapshot()
		if err != nil {
			return nil, err
		}
		if s.overlay.Load() != o {
			snapshot.Release()
			continue
		}
		if snapshot.overlay, snapshot.seq = o, everything; final {
			snapshot.seq = o.final
		}
		return snapshot, nil
	}
}

func (s *Store) fileSnapshot() (*Snapshot, error) {
	h, err := s.acquire()
	if err != nil {
		return nil, err
	}
	tx, err := h.db.Begin(stateSpace, false)
	if err != nil {
		h.refs.Done()
		return nil, s.noticed(err)
	}
	return &Snapshot{tx: tx, h: h, store: s, overlay: new(overlay)}, nil
}

// View runs f on the snapshot.
func (s *Snapshot) View(f func(machine.Tx) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tx == nil {
		return errStreamUsed
	}
	if err := s.store.refusal(); err != nil {
		return err
	}
	return s.store.noticed(s.tx.Do(func(file machine.Tx) error { return f(s.overlay.over(file, s.seq)) }))
}

// Stream writes the state's canonical stream and returns its hash.
func (s *Snapshot) Stream(w io.Writer) (Sum, error) {
	var sum Sum
	err := s.View(func(tx machine.Tx) error {
		e := newEncoder(w)
		err := tx.Range(nil, nil, func(k, v []byte) (bool, error) { return true, e.pair(k, v) })
		if err != nil {
			return err
		}
		sum, err = e.end()
		return err
	})
	return sum, err
}

// Size is the size of the state's file and the staged entries in bytes. The file is compressed,
// so the stream may be several times as long.
func (s *Snapshot) Size() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tx == nil {
		return 0
	}
	size := s.tx.Size()
	for _, l := range s.overlay.layers {
		size += int64(l.bytes + 8*len(l.writes))
	}
	return size
}

// Release ends the read transaction; further calls do nothing.
func (s *Snapshot) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tx == nil {
		return
	}
	s.tx.Rollback()
	s.tx = nil
	s.h.refs.Done()
}

// One transaction takes so many pairs or bytes while a stream is loaded.
const (
	loadBatch = 20000
	loadBytes = 16 << 20
)

// Replace reads a state stream into a fresh file, checks it to the last byte
// and puts it in the place of the state, keeping the local space. Staged
// entries and the records of written ones are dropped. On an error
// the old state stays. A stream that is not canonical is refused with
// [CodeBadStream], one that the disk has no room for with [CodeDiskFull].
// Readers go on with the state they have begun to read; on Windows, one that takes
// long makes Replace fail. When the folder cannot
// be synced after the change, the store errs from then on. check, when not nil,
// sees the new state before it is put into place, and may refuse it.
func (s *Store) Replace(r io.Reader, check func(Sum, machine.Tx) error) (Sum, error) {
	s.loading.Lock()
	defer s.loading.Unlock()
	defer s.holdWriters()()
	db, sum, err := s.load(r, check)
	if err != nil {
		return Sum{}, err
	}
	return sum, s.install(db)
}

// Adopt is [Store.Replace] for a store that is in use: writers wait only after check has accepted
// the new state. What they have written to the old state is dropped with it.
func (s *Store) Adopt(r io.Reader, check func(Sum, machine.Tx) error) error {
	s.loading.Lock()
	defer s.loading.Unlock()
	db, _, err := s.load(r, check)
	if err != nil {
		return err
	}
	defer s.holdWriters()()
	return s.install(db)
}

func (s *Store) holdWriters() (release func()) {
	s.flushing.Lock()
	s.swap.Lock()
	return func() {
		s.swap.Unlock()
		s.flushing.Unlock()
	}
}

func (s *Store) freshPath() string { return filepath.Join(s.dir, freshName) }

// load reads a stream into the fresh file, and checks it. The caller holds loading.
func (s *Store) load(r io.Reader, check func(Sum, machine.Tx) error) (*packed.File, Sum, error) {
	if err := os.Remove(s.freshPath()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, Sum{}, err
	}
	db, err := openFile(s.freshPath())
	if err != nil {
		return nil, Sum{}, err
	}
	db.Records.NoSync = true // nobody relies on the file before it is installed
	load := loader{db: db, space: &s.space}
	sum, err := ReadStream(r, load.put)
	if err = errors.Join(err, load.finish(err == nil)); err == nil {
		err = db.Records.Sync() // so that writers do not wait for the bulk of it
	}
	if err == nil && check != nil {
		err = db.View(stateSpace, func(tx machine.Tx) error { return check(sum, tx) })
	}
	if err != nil {
		return nil, Sum{}, errors.Join(err, db.Close(), os.Remove(s.freshPath()))
	}
	return db, sum, nil
}

// complete copies the local space into the fresh file and makes that durable.
func (s *Store) complete(db *packed.File) error {
	err := db.Update(localSpace, func(local machine.Tx) error {
		return s.Local(func(old machine.Tx) error {
			return old.Range(nil, nil, func(k, v []byte) (bool, error) {
				if bytes.HasPrefix(k, []byte(recordPrefix)) {
					return true, nil
				}
				return true, local.Put(k, v)
			})
		})
	})
	if err != nil {
		return err
	}
	return s.disk.sync(db.Records.DB)
}

// readersWait is how long install holds up new readers to wait for those of the old file.
const readersWait = 500 * time.Millisecond

// install renames the fresh file into place. Windows neither renames nor replaces an open file, so
// both are closed first. The old one stays open for a reader that takes longer than readersWait:
// Windows then refuses, and the old state stays.
func (s *Store) install(fresh *packed.File) error {
	if err := errors.Join(s.complete(fresh), fresh.Close()); err != nil {
		return errors.Join(err, os.Remove(s.freshPath()))
	}
	s.staging.Lock()
	defer s.staging.Unlock()
	s.finalizing.Lock()
	defer s.finalizing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	old, unread, inUse := s.cur.db, s.retire(), false
	select {
	case <-unread:
		_ = old.Close() // all its commits are synced
	case <-time.After(readersWait):
		inUse = true
	}
	if err := s.disk.rename(s.freshPath(), filepath.Join(s.dir, stateName)); err != nil {
		if !inUse {
			err = errors.Join(err, s.reopen())
		}
		return errors.Join(err, os.Remove(s.freshPath()))
	}
	s.old.Go(func() {
		<-unread
		_ = old.Close() // unlinked: nothing in it is wanted any more
	})
	if err := s.disk.syncDir(s.dir); err != nil {
		// Either file may be the state after a crash: writes to one could be lost.
		s.failed = fmt.Errorf("the state was replaced, and whether that lasts is not known; restart the node: %w", err)
		return s.failed
	}
	s.hot.Store(nil)
	s.overlay.Store(newOverlay(nil, 0))
	return s.reopen()
}

// reopen makes the state file the current one. The caller holds mu.
func (s *Store) reopen() error {
	db, err := openFile(filepath.Join(s.dir, stateName))
	if err != nil {
		s.failed = fmt.Errorf("the state file could not be opened again; restart the node: %w", s.noticed(err))
		return s.failed
	}
	s.cur = &handle{db: db}
	return nil
}

// loader puts ascending pairs into a file, many a transaction.
type loader struct {
	db    *packed.File
	space *space
	tx    *packed.Tx
	n     int // pairs in tx
	bytes int // of those
}

func (l *loader) put(k, v []byte) error {
	if l.tx == nil {
		tx, err := l.db.Begin(stateSpace, true)
		if err != nil {
			return err
		}
		l.tx = tx
	}
	if err := l.tx.Put(k, v); err != nil {
		return fmt.Errorf("load: %w", err)
	}
	if l.n, l.bytes = l.n+1, l.bytes+len(k)+len(v); l.n >= loadBatch || l.bytes >= loadBytes {
		l.n, l.bytes = 0, 0
		if free := l.space.read(true); RoomOf(free) == Full {
			return DiskFull(free) // what serves the old state needs the rest
		}
		return l.finish(true)
	}
	return nil
}

func (l *loader) finish(commit bool) error {
	tx := l.tx
	if tx == nil {
		return nil
	}
	l.tx = nil
	defer tx.Rollback()
	if commit {
		return tx.Commit()
	}
	return nil
}
