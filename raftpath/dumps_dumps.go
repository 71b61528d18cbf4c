package raftpath

import (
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

// dumpProver is what this package needs of raftpath.Prover.
type dumpProver interface {
	Dumped(seq uint64, sum store.Sum)
	ProveState(seq uint64, known uint64) (proof []byte, ok bool)
}

// sizeProver is a [Prover] that also signs the sizes of dumps, and verifies a dump's proofs before
// it is downloaded. The methods are those of node/finality's Service.
type sizeProver interface {
	DumpedWithSize(seq uint64, sum store.Sum, size uint64)
	ProveSize(seq uint64) []byte
	CheckOffer(stateProof, sizeProof []byte) (leaves uint64, sum store.Sum, size uint64, err error)
}

// dumps keeps this node's copies of the state, each as it was after one entry,
// the same for all voters. What a newcomer installs is one that enough voters
// have signed; the raw entries are kept back to it.
type dumps struct {
	Store      *store.Store
	Prover     dumpProver // nil: no dumps are made
	tasks      *tasks.Runner
	log        *slog.Logger
	makesDumps func() bool // whether this node votes

	dir string
	wg  sync.WaitGroup

	writing waitlock.Mutex // one copy at a time
	busy    atomic.Int32   // copies being written or waiting for that

	mu   sync.Mutex // its holder may read the store
	list []dump     // ascending
}

// dump names one copy of the state.
type dump struct {
	seq, index uint64
	sum        store.Sum
}

// name is the dump's file: where it stands and what it hashes to.
func (d dump) name() string { return fmt.Sprintf("%020d-%020d-%x", d.seq, d.index, d.sum) }

// parseDump reads a file's name, and reports false for any but a finished dump.
func parseDump(name string) (d dump, ok bool) {
	parts := strings.Split(name, "-")
	if len(parts) != 3 {
		return d, false
	}
	sum, err := hex.DecodeString(parts[2])
	_, seqErr := fmt.Sscanf(parts[0], "%020d", &d.seq)
	_, indexErr := fmt.Sscanf(parts[1], "%020d", &d.index)
	copy(d.sum[:], sum)
	return d, errors.Join(err, seqErr, indexErr) == nil && d.name() == name
}

// read opens a dump. Unlike os.Open, os.OpenInRoot lets Windows delete the file meanwhile.
func (d *dumps) read(one dump) (*os.File, error) { return os.OpenInRoot(d.dir, one.name()) }

// open finds the dumps of earlier runs, up to the last applied entry.
func (d *dumps) open(applied uint64) error {
	d.dir = filepath.Join(d.Store.Dir(), "dumps")
	if d.Prover == nil {
		return nil
	}
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		one, ok := parseDump(e.Name())
		if !ok || one.seq > applied { // unfinished, or of a state that was replaced
			err = errors.Join(err, os.Remove(filepath.Join(d.dir, e.Name())))
			continue
		}
		d.list = append(d.list, one)
		d.sign(one)
	}
	return err
}

// sign has the prover sign a dump, with the size that its file states. A file that cannot be read
// is left to scrub.
func (d *dumps) sign(one dump) {
	sizer, ok := d.Prover.(sizeProver)
	if !ok {
		d.Prover.Dumped(one.seq, one.sum)
		return
	}
	sizer.DumpedWithSize(one.seq, one.sum, dumpSize(filepath.Join(d.dir, one.name())))
}

// maxDumps is how many copies are written or wait for that at most: changes of the
// voters, each of which causes one, may follow each other closely.
const maxDumps = 4

// take copies the state after an entry, behind all other work, and releases the snapshot.
// It does not take mu before that: see [store.Snapshot].
func (d *dumps) take(seq uint64, snapshot *store.Snapshot) {
	if d.Prover == nil || d.busy.Load() >= maxDumps {
		snapshot.Release()
		return
	}
	if free := d.Store.Free(); free < uint64(snapshot.Size()) ||
		store.RoomOf(free-uint64(snapshot.Size())) != store.Enough {
		snapshot.Release()
		d.log.Warn("the disk has no room for a dump of the state", "entry", seq)
		return
	}
	d.busy.Add(1)
	d.wg.Go(func() {
		one := dump{seq: seq, index: wire.IndexOf(seq)}
		d.writing.Lock()
		err := d.write(&one, snapshot)
		d.writing.Unlock()
		snapshot.Release()
		d.newest(0) // deletes those before it, which nobody needs
		d.mu.Lock()
		d.busy.Add(-1)
		if err == nil {
			d.list = append(d.list, one)
		}
		d.mu.Unlock()
		if err != nil {
			d.log.Error("dumping the state failed", "entry", seq, "err", err)
			return
		}
		d.sign(one)
	})
}

// write stores a snapshot under the dump's name, and fills in its hash. The caller holds writing.
func (d *dumps) write(one *dump, snapshot *store.Snapshot) error {
	temp := filepath.Join(d.dir, "unfinished")
	f, err := os.OpenFile(temp, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	err = writeDump(f, func(w io.Writer) (err error) {
		one.sum, err = snapshot.Stream(w)
		return err
	})
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	return files.Rename(temp, filepath.Join(d.dir, one.name()))
}

// newest is the newest dump that is proven, for a node that knows so much; ok is
// false when there is none. Older ones are deleted.
func (d *dumps) newest(known uint64) (one dump, proof []byte, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i, have := range slices.Backward(d.list) {
		if proof, ok = d.Prover.ProveState(have.seq, known); !ok {
			continue
		}
		for _, old := range d.list[:i] {
			if err := os.Remove(filepath.Join(d.dir, old.name())); err != nil {
				d.log.Warn("an old dump of the state stays", "err", err)
			}
		}
		d.list = slices.Clone(d.list[i:])
		return have, proof, true
	}
	return dump{}, nil, false
}

// retake makes a dump of a state that was just fetched: this node lacks the entries
// before it, and may be the next one to be asked. The caller holds Applying.
func (d *dumps) retake(m wire.StateHeader) {
	if d.Prover == nil || !d.makesDumps() {
		return
	}
	err := d.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(store.RecordKey(m.Seq), m.Last) })
	snapshot, failed := d.Store.SnapshotFinal()
	if failed == nil {
		d.take(m.Seq, snapshot)
	}
	if err = errors.Join(err, failed); err != nil {
		d.log.Warn("this node cannot serve the state that it has fetched", "err", err)
	}
}

// dropBefore deletes the dumps before an entry. Unless anyway, a later one must be signed.
func (d *dumps) dropBefore(seq uint64, anyway bool) (err error) {
	if d.Prover == nil {
		return nil
	}
	if newest, _, _ := d.newest(0); newest.seq < seq && !anyway {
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
	d.list = slices.DeleteFunc(d.list, func(one dump) bool { return one.seq < seq })
	entries, err := os.ReadDir(d.dir)
	for _, e := range entries {
		if one, ok := parseDump(e.Name()); !ok || one.seq < seq {
			err = errors.Join(err, os.Remove(filepath.Join(d.dir, e.Name())))
		}
	}
	return errors.Join(err, files.SyncDir(d.dir))
}

// neededFrom is the first raw entry that a peer needs after the newest signed dump: 0 while there is
// none, and beyond all entries at a node that makes no dumps.
func (d *dumps) neededFrom() uint64 {
	if d.Prover == nil || !d.makesDumps() {
		return math.MaxUint64
	}
	newest, _, _ := d.newest(0)
	return newest.seq
}

// Wait returns when no dump is being written.
func (d *dumps) Wait() { d.wg.Wait() }
