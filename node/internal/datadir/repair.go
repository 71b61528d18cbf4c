// A damaged state is replaced at a start only, so that nothing derived from it survives in memory. The node sets the
// file aside, begins with an empty one or with a replacement, and follows the other voters as a joining node does.
// Raft's log and votes and the signing journals stay.

package datadir

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Files of a repair. The two markers hold its cause.
const (
	StateFile     = "state.db"
	AsideFile     = "state.damaged.db"
	DamagedFile   = "repair.due"     // marker: the next start sets the state aside
	repairingFile = "repair.running" // marker: it has, and the node has not caught up yet
	votersFile    = "voters.json"    // the other voters, for a node that cannot read its state
)

// AloneFix is the advice for a damaged node that knows no other voter.
const AloneFix = `no other voter is known that could replace the state: restore a backup with "deliberd restore" ("deliberd help recovery")`

// Repair opens a node's state, and knows whether that state may be served.
type Repair struct {
	dir   string
	self  string
	log   *slog.Logger
	store *store.Store // set by Open

	cause    atomic.Pointer[string] // nil unless a repair is under way
	dispute  atomic.Pointer[string] // nil unless other voters claim that the state is wrong
	disputed chan struct{}          // closed once dispute is set
}

// NewRepair takes the directory of the node with the id self.
func NewRepair(dir, self string, log *slog.Logger) *Repair {
	return &Repair{dir: dir, self: self, log: log, disputed: make(chan struct{})}
}

func (r *Repair) path(name string) string { return filepath.Join(r.dir, name) }

// Open opens the store. The caller closes a store that it returns, even with an error.
func (r *Repair) Open() (*store.Store, error) {
	err := r.openOrRepair()
	return r.store, err
}

// openOrRepair opens the store: an empty one in place of a damaged one, if there are other voters.
func (r *Repair) openOrRepair() (err error) {
	info, missing := os.Stat(r.path(StateFile))
	if target, err := os.Readlink(r.path(StateFile)); err == nil && missing != nil { // as after an interrupted compaction
		return machine.Refuse(CodeDiskFailed, "mount that disk; if it is lost, delete the link and see `deliberd help recovery`",
			"%s is a link to %s, which cannot be read", r.path(StateFile), target)
	}
	lost := errors.Is(missing, fs.ErrNotExist) || missing == nil && info.Size() == 0
	if lost && len(r.OtherVoters()) > 0 && !r.has(DamagedFile) {
		err = disk.Replace(r.path(repairingFile), []byte(StateFile+" was missing or empty"))
	}
	if err == nil {
		err = r.setAsideAndOpen()
	}
	if errors.Is(err, store.ErrDamaged) {
		if len(r.OtherVoters()) == 0 {
			return machine.Refuse(CodeCorrupt, AloneFix, "%v", err)
		}
		if err = disk.Replace(r.path(DamagedFile), []byte(err.Error())); err == nil {
			err = r.setAsideAndOpen()
		}
	}
	if err != nil || !r.has(repairingFile) {
		return err
	}
	text, err := os.ReadFile(r.path(repairingFile))
	cause := string(text)
	r.cause.Store(&cause)
	r.log.Error("this node fetches the signed state from the other voters", "cause", cause)
	return err
}

func (r *Repair) has(name string) bool {
	_, err := os.Stat(r.path(name))
	return !errors.Is(err, fs.ErrNotExist)
}

func (r *Repair) setAsideAndOpen() (err error) {
	if r.has(DamagedFile) {
		err = r.setAside()
	}
	if err == nil {
		err = r.installReplacement()
	}
	if err == nil {
		r.store, err = store.Open(r.dir)
	}
	if err == nil { // the directory is locked now, so no other process is building one
		err = r.RemoveReplacements()
	}
	return err
}

// setAside begins the repair that DamagedFile asks for. It can be repeated after a crash.
func (r *Repair) setAside() error {
	lock := flock.New(r.path("lock"))
	if locked, err := lock.TryLock(); err != nil {
		return err
	} else if !locked {
		return machine.Refuse(store.CodeFolderInUse, "stop the other process first",
			"the data directory %s is in use by another process", r.dir)
	}
	defer lock.Close()
	var err error
	if r.has(repairingFile) { // half fetched: the state that it replaces says more
		err = disk.Remove(r.path(StateFile))
	} else if r.has(StateFile) {
		err = disk.Rename(r.path(StateFile), r.path(AsideFile))
	}
	if err = errors.Join(err, disk.SyncDir(r.dir)); err != nil {
		return err
	}
	return errors.Join(disk.Rename(r.path(DamagedFile), r.path(repairingFile)), disk.SyncDir(r.dir))
}

// Fetching reports whether the state has been set aside, and its successor has not caught up yet.
func (r *Repair) Fetching() bool { return r.cause.Load() != nil }

// End ends a repair. The state must have caught up, and be on disk.
func (r *Repair) End() error {
	if err := errors.Join(disk.Remove(r.path(repairingFile)), disk.SyncDir(r.dir)); err != nil {
		return err
	}
	r.cause.Store(nil)
	return nil
}

// Repairing reports whether the state is disputed, or is still catching up after a repair.
func (r *Repair) Repairing() bool {
	return r.cause.Load() != nil || r.dispute.Load() != nil
}

// Whole refuses while a repair is under way: even a stale read must not go back to the genesis.
func (r *Repair) Whole() error {
	if r.Repairing() {
		return machine.Refuse(api.CodeNotReady, "use another node", "this node is replacing its damaged state")
	}
	return nil
}

// DamageStatus is why damage keeps the node from being ready; "" if there is none.
func (r *Repair) DamageStatus() string {
	if damage := r.store.Damage(); damage != nil {
		if len(r.OtherVoters()) == 0 {
			return damage.Error() + "; " + AloneFix
		}
		return damage.Error() + "; it is about to fetch the signed state"
	}
	if cause := r.dispute.Load(); cause != nil {
		return "disputed: it keeps its state until it has verified a replacement, because " + *cause
	}
	if cause := r.cause.Load(); cause != nil {
		return "repairing: it fetches the signed state, because " + *cause
	}
	return ""
}
