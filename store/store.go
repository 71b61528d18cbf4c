package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals.
const (
	CodeFolderInUse = "folder_in_use" // another process holds the data folder
	CodeWrongNode   = "wrong_node"    // the data folder belongs to another node
	CodeWrongGen    = "wrong_genesis" // the data folder belongs to another cluster
	CodeBadStream   = "bad_state_stream"
)

// Names inside the data folder.
const (
	lockName  = "lock"
	stateName = "state.db"
	freshName = "state.fresh.db" // being loaded; a leftover is removed
)

// Bounds of a key and a value, in bytes. Larger ones could be neither stored nor streamed.
const (
	MaxKey   = 32768
	MaxValue = 64 << 20
)

// The key spaces of the state file.
const (
	stateSpace = "state"
	localSpace = "local"
)

// lockWait bounds the wait for a lock another process holds.
const lockWait = 200 * time.Millisecond

// mapped is the address space a file is given at first: 4 GiB, or what bbolt
// likes on a 32-bit machine. A writer that outgrows it waits for all readers,
// and a snapshot being streamed is a slow reader.
const mapped = int(^uint(0) >> 31 >> 1 & 1 << 32)

// ErrClosed is returned after Close.
var ErrClosed = errors.New("the store is closed")

// Store is one node's data folder.
type Store struct {
	dir   string
	lock  *flock.Flock
	space space

	mu      sync.RWMutex // guards cur, closed and failed
	cur     *handle
	closed  bool
	failed  error          // the file that is read may not be the one that a restart finds
	loading waitlock.Mutex // one fresh file at a time; taken before flushing and swap
	swap    waitlock.Mutex // no Update while a file is installed
	old     sync.WaitGroup
	retired chan struct{} // closed when the readers that retire has passed over are done; guarded by swap
	disk    disk

	hot        atomic.Pointer[hotValues] // nil while Update changes the file
	staged     stagingSpace              // guarded by staging
	overlay    atomic.Pointer[overlay]
	staging    sync.Mutex     // one change of the overlay's layers at a time
	finalizing sync.Mutex     // held while overlay is replaced
	flushing   waitlock.Mutex // one Flush at a time, and none during Replace

	unread bool            // Open has not verified the records
	sound  context.Context // ends, with the cause, when damage is found
	spoil  context.CancelCauseFunc
}

// disk is what makes a replaced state durable; tests watch the order and have
// it fail.
type disk struct {
	sync    func(*bbolt.DB) error
	rename  func(from, to string) error
	syncDir func(dir string) error
}

// handle counts who reads a bbolt file, so that a replaced one is closed once nobody does.
type handle struct {
	db   *packed.File
	refs sync.WaitGroup
}

// Open opens the data folder dir, making it if it is missing. A folder that
// another process holds is refused at once with [CodeFolderInUse], a damaged state file
// with [ErrDamaged]. Of a large file it checks only the structure, and leaves the records to
// their readers and to [Store.Scrub]. A file of data format 2 is used as it is, without checksums.
func Open(dir string) (*Store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	lock := flock.New(filepath.Join(dir, lockName))
	ok, err := lock.TryLock()
	if err != nil {
		return nil, fmt.Errorf("lock of the data directory: %w", err)
	}
	if !ok {
		return nil, inUse(dir)
	}
	s := &Store{dir: dir, lock: lock, space: space{dir: dir}, disk: disk{(*bbolt.DB).Sync, files.Rename, files.SyncDir}}
	s.sound, s.spoil = context.WithCancelCause(context.Background())
	if s.Room() == Full {
		s.space.release(Reserve) // to be able to start
	}
	if err := os.Remove(filepath.Join(dir, freshName)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, errors.Join(err, lock.Close())
	}
	db, err := openFile(filepath.Join(dir, stateName))
	if errors.Is(err, bolterrors.ErrTimeout) {
		err = inUse(dir)
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	s.cur, s.unread = &handle{db: db}, db.Records.Unread()
	s.overlay.Store(newOverlay(nil, 0))
	return s, nil
}

func inUse(dir string) error {
	return machine.Refuse(CodeFolderInUse, "stop the other process or choose another directory",
		"the data directory %s is in use by another process", dir)
}

// openFile opens or makes a state file with its two spaces.
func openFile(path string) (*packed.File, error) {
	return openMapped(path, bbolt.Options{Timeout: lockWait}, stateSpace, localSpace)
}

// Dir is the data folder.
func (s *Store) Dir() string { return s.dir }

// acquire takes the current file; the caller calls refs.Done when it has finished.
func (s *Store) acquire() (*handle, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if err := s.refusal(); err != nil {
		return nil, err
	}
	if s.closed {
		return nil, ErrClosed
	}
	if s.failed != nil {
		return nil, s.failed
	}
	s.cur.refs.Add(1)
	return s.cur, nil
}

// Update runs f in one transaction on the state, which is on disk when Update
// returns nil. When f errs nothing is written. f must not call the store, and does
// not see staged entries.
func (s *Store) Update(f func(machine.Tx) error) error {
	s.swap.Lock()
	defer s.swap.Unlock()
	s.hot.Store(nil)
	defer s.hot.Store(new(hotValues))
	return s.updateBoth(func(state, _ machine.Tx) error { return f(state) })
}

// Local is View on this node's own space.
func (s *Store) Local(f func(machine.Tx) error) error { return s.view(localSpace, f) }

// UpdateLocal is Update on this node's own space.
func (s *Store) UpdateLocal(f func(machine.Tx) error) error {
	s.swap.Lock()
	defer s.swap.Unlock()
	return s.updateBoth(func(_, local machine.Tx) error { return f(local) })
}

func (s *Store) view(space string, f func(machine.Tx) error) error {
	h, err := s.acquire()
	if err != nil {
		return err
	}
	defer h.refs.Done()
	return s.noticed(h.db.View(space, f))
}

// updateBoth writes to the file. The caller holds swap, and keeps hot up to date.
func (s *Store) updateBoth(f func(state, local machine.Tx) error) error {
	h, err := s.acquire()
	if err != nil {
		return err
	}
	defer h.refs.Done()
	return s.noticed(h.db.UpdateBoth(stateSpace, localSpace, f))
}

// Claim binds the folder to a node and a cluster at first use, and afterwards
// refuses any other: [CodeWrongNode], [CodeWrongGen]. node is a peer id,
// genesis the genesis hash.
func (s *Store) Claim(node, genesis string) error {
	return s.UpdateLocal(func(tx machine.Tx) error {
		for _, c := range []struct{ key, want, code, what, fix string }{
			{"node", node, CodeWrongNode, "node", "use that node's key, or another directory"},
			{"genesis", genesis, CodeWrongGen, "genesis", "use that cluster's genesis, or another directory"},
		} {
			have, err := tx.Get([]byte(c.key))
			if err != nil {
				return err
			}
			if have != nil && string(have) != c.want {
				return machine.Refuse(c.code, c.fix, "the data directory %s belongs to %s %s, not %s", s.dir, c.what, have, c.want)
			}
			if have == nil {
				if err := tx.Put([]byte(c.key), []byte(c.want)); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// Close waits for readers and the writer, closes the file and frees the folder.
func (s *Store) Close() error {
	s.swap.Lock()
	defer s.swap.Unlock()
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	s.mu.Unlock()
	s.cur.refs.Wait()
	s.old.Wait()
	return errors.Join(s.cur.db.Close(), s.lock.Close())
}
