package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A damaged state is replaced at a start only, so that nothing derived from it survives in
// memory: the node sets the file aside, begins with an empty one or that of dispute.go, and follows
// the other voters as a joining node does. Raft's log and votes and the signing journals stay.
//
// A node that finds damage while it runs therefore shuts down and starts a successor. The
// *Node that Start returned stays valid: each exported method begins with n.current().

// Files of a repair. The two markers hold its cause.
const (
	stateFile     = "state.db"
	asideFile     = "state.damaged.db"
	damagedFile   = "repair.due"     // marker: the next start sets the state aside
	repairingFile = "repair.running" // marker: it has, and the node has not caught up yet
	votersFile    = "voters.json"    // the other voters, for a node that cannot read its state
)

const aloneFix = `no other voter is known that could replace the state: restore a backup with "deliberd restore" ("deliberd help recovery")`

// repair is a node's part in replacing a damaged state.
type repair struct {
	cause atomic.Pointer[string] // nil unless a repair is under way

	// Only in the node that Start returned:
	successor  atomic.Pointer[Node]
	stop       context.CancelFunc
	supervisor sync.WaitGroup
}

// current is the node that runs in the place of n since the last repair, or n.
func (n *Node) current() *Node {
	if next := n.repair.successor.Load(); next != nil {
		return next
	}
	return n
}

// A repair soon after another waits, twice as long each time: the disk may be failing.
const (
	repairPause    = time.Second
	repairPauseMax = 5 * time.Minute
)

// supervise scrubs the state and replaces it when it is damaged, until endSupervision.
func (n *Node) supervise() {
	ctx, stop := context.WithCancel(context.WithoutCancel(n.ctx))
	n.repair.stop = stop
	n.repair.supervisor.Go(func() {
		for wait := time.Duration(0); ; wait = min(max(2*wait, repairPause), repairPauseMax) {
			running, began := n.current(), time.Now()
			damage := running.store.Scrub(ctx)
			if time.Since(began) > 2*repairPauseMax {
				wait = 0
			}
			if damage == nil || !running.withdraw(damage) || pause(ctx, wait) != nil {
				return
			}
			next, err := running.restart(ctx)
			if err != nil {
				if ctx.Err() == nil {
					running.stopWith(err)
				}
				return
			}
			n.repair.successor.Store(next)
		}
	})
}

func (n *Node) endSupervision() {
	if n.repair.stop != nil {
		n.repair.stop()
	}
	n.repair.supervisor.Wait()
}

// withdraw takes a damaged node out of service, and reports whether it can be repaired.
func (n *Node) withdraw(damage error) bool {
	alone := len(n.otherVoters()) == 0
	if alone {
		n.log.Error("the state is damaged: this node serves nothing", "err", damage, "fix", aloneFix)
	} else if err := disk.Replace(n.cfg.path(damagedFile), []byte(damage.Error())); err != nil {
		n.stopWith(errors.Join(damage, err))
		return false
	} else {
		n.log.Error("the state is damaged: this node restarts to replace it", "err", damage)
	}
	n.feed.grew() // streams end with the store's refusal
	n.handOver()
	n.path.Halt(damage)
	return !alone
}

// restart shuts the node down and starts another at its addresses.
func (n *Node) restart(ctx context.Context) (*Node, error) {
	cfg := n.cfg
	if strings.HasSuffix(cfg.HTTP, ":0") {
		cfg.HTTP = n.door.Addr().String()
	}
	if slices.ContainsFunc(cfg.Listen, func(addr string) bool { return strings.HasSuffix(addr, "/0") }) {
		cfg.Listen = n.host.Addrs()
	}
	if err := n.shutDown(); err != nil {
		n.log.Warn("the damaged node did not stop cleanly", "err", err)
	}
	return launch(ctx, cfg, n.failed)
}

// repairable reports whether an error that would stop the node is left to a repair.
func (n *Node) repairable(err error) bool {
	if r, ok := machine.IsRefusal(err); ok && r.Code == attest.CodeContradicted && len(n.otherVoters()) > 0 {
		n.dispute.raise(r.Message)
		return true
	}
	return n.store.Damage() != nil
}

// otherVoters reads votersFile. It knows none if the file is missing or unreadable.
func (n *Node) otherVoters() (voters []knownPeer) {
	text, err := os.ReadFile(n.cfg.path(votersFile))
	if err != nil || json.Unmarshal(text, &voters) != nil {
		return nil
	}
	return voters
}

// knownPeers are whom the node may call while its state does not name the present members.
func (n *Node) knownPeers() []knownPeer {
	joined, err := loadJoin(n.cfg)
	if err != nil {
		n.log.Warn("the members that let this node join are unknown", "err", err)
	}
	if !n.repairing() {
		return joined.Peers
	}
	return append(joined.Peers, n.otherVoters()...)
}

// noteVoters brings votersFile up to date.
func (n *Node) noteVoters(c *peerSet) error {
	voters := []knownPeer{}
	for _, m := range c.members {
		if m.Node != n.keys.ID() && slices.Contains(c.voters, m.Node) {
			voters = append(voters, knownPeer{m.Node, m.Addrs})
		}
	}
	text, err := json.Marshal(voters)
	if old, _ := os.ReadFile(n.cfg.path(votersFile)); err != nil || bytes.Equal(old, text) {
		return err
	}
	return disk.Replace(n.cfg.path(votersFile), text)
}

// openOrRepair opens the store: an empty one in place of a damaged one, if there are other voters.
func (n *Node) openOrRepair() (err error) {
	info, missing := os.Stat(n.cfg.path(stateFile))
	lost := errors.Is(missing, fs.ErrNotExist) || missing == nil && info.Size() == 0
	if lost && len(n.otherVoters()) > 0 && !n.has(damagedFile) {
		err = disk.Replace(n.cfg.path(repairingFile), []byte(stateFile+" was missing or empty"))
	}
	if err == nil {
		err = n.setAsideAndOpen()
	}
	if errors.Is(err, store.ErrDamaged) {
		if len(n.otherVoters()) == 0 {
			return machine.Refuse(CodeCorrupt, aloneFix, "%v", err)
		}
		if err = disk.Replace(n.cfg.path(damagedFile), []byte(err.Error())); err == nil {
			err = n.setAsideAndOpen()
		}
	}
	if err != nil || !n.has(repairingFile) {
		return err
	}
	text, err := os.ReadFile(n.cfg.path(repairingFile))
	cause := string(text)
	n.repair.cause.Store(&cause)
	n.log.Error("this node fetches the signed state from the other voters", "cause", cause)
	return err
}

func (n *Node) has(name string) bool {
	_, err := os.Stat(n.cfg.path(name))
	return !errors.Is(err, fs.ErrNotExist)
}

func (n *Node) setAsideAndOpen() (err error) {
	if n.has(damagedFile) {
		err = n.setAside()
	}
	if err == nil {
		err = n.installReplacement()
	}
	if err == nil {
		n.store, err = store.Open(n.cfg.Dir)
	}
	if err == nil { // the directory is locked now, so no other process is building one
		err = n.removeReplacements()
	}
	return err
}

// setAside begins the repair that damagedFile asks for. It can be repeated after a crash.
func (n *Node) setAside() error {
	lock := flock.New(n.cfg.path("lock"))
	if locked, err := lock.TryLock(); err != nil {
		return err
	} else if !locked {
		return machine.Refuse(store.CodeFolderInUse, "stop the other process first", "the data directory %s is in use by another process", n.cfg.Dir)
	}
	defer lock.Close()
	var err error
	if n.has(repairingFile) { // half fetched: the state that it replaces says more
		err = disk.Remove(n.cfg.path(stateFile))
	} else if n.has(stateFile) {
		err = disk.Rename(n.cfg.path(stateFile), n.cfg.path(asideFile))
	}
	if err = errors.Join(err, disk.SyncDir(n.cfg.Dir)); err != nil {
		return err
	}
	return errors.Join(disk.Rename(n.cfg.path(damagedFile), n.cfg.path(repairingFile)), disk.SyncDir(n.cfg.Dir))
}

// tendRepair ends a repair that is under way, and then keeps what the next one needs.
func (n *Node) tendRepair(ctx context.Context) {
	for n.repair.cause.Load() != nil {
		if err := n.endRepair(ctx); err != nil && pause(ctx, 100*time.Millisecond) != nil {
			return
		}
	}
	var noted *peerSet
	for ok := true; ok; ok = idle.Pause(ctx, 100*time.Millisecond) == nil {
		if c := n.peers.Load(); c != noted {
			if err := n.noteVoters(c); err != nil {
				n.log.Warn("the other voters could not be noted, so a damaged state may not be repaired", "err", err)
			}
			noted = c
		}
	}
}

// endRepair waits until the state has everything that was decided before.
func (n *Node) endRepair(ctx context.Context) error {
	if err := n.catchUp(ctx); err != nil {
		return err
	}
	if err := n.store.Flush(ctx); err != nil { // a restart must not find less, and serve it
		return err
	}
	if err := errors.Join(disk.Remove(n.cfg.path(repairingFile)), disk.SyncDir(n.cfg.Dir)); err != nil {
		return err
	}
	n.repair.cause.Store(nil)
	n.refreshPeers()
	n.log.Info("the state is repaired")
	return nil
}

// repairing reports whether the state is disputed, or is still catching up after a repair.
func (n *Node) repairing() bool {
	return n.repair.cause.Load() != nil || n.dispute.cause.Load() != nil
}

// whole refuses while a repair is under way: even a stale read must not go back to the genesis.
func (n *Node) whole() error {
	if n.repairing() {
		return machine.Refuse(api.CodeNotReady, "use another node", "this node is replacing its damaged state")
	}
	return nil
}

// damageStatus is why damage keeps the node from being ready; "" if there is none.
func (n *Node) damageStatus() string {
	if damage := n.store.Damage(); damage != nil {
		if len(n.otherVoters()) == 0 {
			return damage.Error() + "; " + aloneFix
		}
		return damage.Error() + "; it is about to fetch the signed state"
	}
	if cause := n.dispute.cause.Load(); cause != nil {
		return "disputed: it keeps its state until it has verified a replacement, because " + *cause
	}
	if cause := n.repair.cause.Load(); cause != nil {
		return "repairing: it fetches the signed state, because " + *cause
	}
	return ""
}
