package dumps

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Dumps are written in the background, and an old one is deleted once a later one is signed.

// Prover is what this package needs of raftpath.Prover.
type Prover interface {
	Dumped(seq uint64, sum store.Sum)
	ProveState(seq uint64, known uint64) (proof []byte, ok bool)
}

// SizeProver is a [Prover] that also signs the sizes of dumps, and verifies a dump's proofs before
// it is downloaded. The methods are those of node/finality's Service.
type SizeProver interface {
	DumpedWithSize(seq uint64, sum store.Sum, size uint64)
	ProveSize(seq uint64) []byte
	CheckOffer(stateProof, sizeProof []byte) (leaves uint64, sum store.Sum, size uint64, err error)
}

// Set keeps this node's copies of the state, each as it was after one entry,
// the same for all voters. What a newcomer installs is one that enough voters
// have signed; the raw entries are kept back to it.
type Set struct {
	Store      *store.Store
	Prover     Prover // nil: no dumps are made
	Tasks      *tasks.Runner
	Log        *slog.Logger
	MakesDumps func() bool // whether this node votes

	Dir string
	wg  sync.WaitGroup

	writing waitlock.Mutex // one copy at a time
	busy    atomic.Int32   // copies being written or waiting for that

	mu   sync.Mutex // its holder may read the store
	list []Dump     // ascending
}

// Dump names one copy of the state.
type Dump struct {
	Seq, Index uint64
	sum        store.Sum
}

// Name is the dump's file: where it stands and what it hashes to.
func (d Dump) Name() string { return fmt.Sprintf("%020d-%020d-%x", d.Seq, d.Index, d.sum) }

// ParseDump reads a file's name, and reports false for any but a finished dump.
func ParseDump(name string) (d Dump, ok bool) {
	parts := strings.Split(name, "-")
	if len(parts) != 3 {
		return d, false
	}
	sum, err := hex.DecodeString(parts[2])
	_, seqErr := fmt.Sscanf(parts[0], "%020d", &d.Seq)
	_, indexErr := fmt.Sscanf(parts[1], "%020d", &d.Index)
	copy(d.sum[:], sum)
	return d, errors.Join(err, seqErr, indexErr) == nil && d.Name() == name
}

// Read opens a dump. Unlike os.Open, os.OpenInRoot lets Windows delete the file meanwhile.
func (d *Set) Read(one Dump) (*os.File, error) { return os.OpenInRoot(d.Dir, one.Name()) }

// Open finds the dumps of earlier runs, up to the last applied entry.
func (d *Set) Open(applied uint64) error {
	d.Dir = filepath.Join(d.Store.Dir(), "dumps")
	if d.Prover == nil {
		return nil
	}
	if err := os.MkdirAll(d.Dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(d.Dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		one, ok := ParseDump(e.Name())
		if !ok || one.Seq > applied { // unfinished, or of a state that was replaced
			err = errors.Join(err, os.Remove(filepath.Join(d.Dir, e.Name())))
			continue
		}
		d.list = append(d.list, one)
		d.sign(one)
	}
	return err
}

// sign has the prover sign a dump, with the size that its file states. A file that cannot be read
// is left to scrub.
func (d *Set) sign(one Dump) {
	sizer, ok := d.Prover.(SizeProver)
	if !ok {
		d.Prover.Dumped(one.Seq, one.sum)
		return
	}
	sizer.DumpedWithSize(one.Seq, one.sum, dumpSize(filepath.Join(d.Dir, one.Name())))
}

// maxDumps is how many copies are written or wait for that at most: changes of the
// voters, each of which causes one, may follow each other closely.
const maxDumps = 4

// Take copies the state after an entry, behind all other work, and releases the snapshot.
// It does not take mu before that: see [store.Snapshot].
func (d *Set) Take(seq uint64, snapshot *store.Snapshot) {
	if d.Prover == nil || d.busy.Load() >= maxDumps {
		snapshot.Release()
		return
	}
	if free := d.Store.Free(); free < uint64(snapshot.Size()) ||
		store.RoomOf(free-uint64(snapshot.Size())) != store.Enough {
		snapshot.Release()
		d.Log.Warn("the disk has no room for a dump of the state", "entry", seq)
		return
	}
	d.busy.Add(1)
	d.wg.Go(func() {
		one := Dump{Seq: seq, Index: wire.IndexOf(seq)}
		d.writing.Lock()
		err := d.Write(&one, snapshot)
		d.writing.Unlock()
		snapshot.Release()
		d.Newest(0) // deletes those before it, which nobody needs
		d.mu.Lock()
		d.busy.Add(-1)
		if err == nil {
			d.list = append(d.list, one)
			// A later dump may have finished first, and Newest would then delete it in favour of this one.
			slices.SortFunc(d.list, func(a, b Dump) int { return cmp.Compare(a.Seq, b.Seq) })
		}
		d.mu.Unlock()
		if err != nil {
			d.Log.Error("dumping the state failed", "entry", seq, "err", err)
			return
		}
		d.sign(one)
	})
}

// Write stores a snapshot under the dump's name, and fills in its hash. The caller holds writing.
func (d *Set) Write(one *Dump, snapshot *store.Snapshot) error {
	temp := filepath.Join(d.Dir, "unfinished")
	f, err := os.OpenFile(temp, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	err = WriteStream(f, func(w io.Writer) (err error) {
		one.sum, err = snapshot.Stream(w)
		return err
	})
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	return files.Rename(temp, filepath.Join(d.Dir, one.Name()))
}

// Newest is the newest dump that is proven, for a node that knows so much; ok is
// false when there is none. Older ones are deleted.
func (d *Set) Newest(known uint64) (one Dump, proof []byte, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i, have := range slices.Backward(d.list) {
		if proof, ok = d.Prover.ProveState(have.Seq, known); !ok {
			continue
		}
		for _, old := range d.list[:i] {
			if err := os.Remove(filepath.Join(d.Dir, old.Name())); err != nil {
				d.Log.Warn("an old dump of the state stays", "err", err)
			}
		}
		d.list = slices.Clone(d.list[i:])
		return have, proof, true
	}
	return Dump{}, nil, false
}

// Retake makes a dump of a state that was just fetched: this node lacks the entries
// before it, and may be the next one to be asked. The caller holds Applying.
func (d *Set) Retake(m wire.StateHeader) {
	if d.Prover == nil || !d.MakesDumps() {
		return
	}
	err := d.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(store.RecordKey(m.Seq), m.Last) })
	snapshot, failed := d.Store.SnapshotFinal()
	if failed == nil {
		d.Take(m.Seq, snapshot)
	}
	if err = errors.Join(err, failed); err != nil {
		d.Log.Warn("this node cannot serve the state that it has fetched", "err", err)
	}
}

// DropBefore deletes the dumps before an entry. Unless anyway, a later one must be signed.
func (d *Set) DropBefore(seq uint64, anyway bool) (err error) {
	if d.Prover == nil {
		return nil
	}
	if newest, _, _ := d.Newest(0); newest.Seq < seq && !anyway {
		return wire.PurgeWaits("no later snapshot is signed")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	idle := d.writing.TryLock()
	if idle {
		defer d.writing.Unlock()
	}
	if !idle || d.busy.Load() > 0 {
		return wire.PurgeWaits("a snapshot is being written")
	}
	d.list = slices.DeleteFunc(d.list, func(one Dump) bool { return one.Seq < seq })
	entries, err := os.ReadDir(d.Dir)
	for _, e := range entries {
		if one, ok := ParseDump(e.Name()); !ok || one.Seq < seq {
			err = errors.Join(err, os.Remove(filepath.Join(d.Dir, e.Name())))
		}
	}
	return errors.Join(err, files.SyncDir(d.Dir))
}

// NeededFrom is the first raw entry that a peer needs after the newest signed dump: 0 while there is
// none, and beyond all entries at a node that makes no dumps.
func (d *Set) NeededFrom() uint64 {
	if d.Prover == nil || !d.MakesDumps() {
		return math.MaxUint64
	}
	newest, _, _ := d.Newest(0)
	return newest.Seq
}

// Wait returns when no dump is being written.
func (d *Set) Wait() { d.wg.Wait() }
