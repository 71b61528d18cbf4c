package raftpath

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Prover makes and checks the proofs that travel with state and entries on the
// sync stream. Without one, peers are believed. A proof is opaque here. known is
// what a node says that it believes already, so that it need not be proven.
type Prover interface {
	// Begin makes the state before the first entry, where there is none.
	Begin() error
	Known() uint64
	// Signed waits until the voters have signed more than so many leaves of the
	// decision log, or ctx ends, and returns how many they have.
	Signed(ctx context.Context, above uint64) uint64
	// ProveLog proves that the decision log has this head after an entry. It
	// waits until the voters have signed so far.
	ProveLog(ctx context.Context, at machine.Checkpoint, known uint64) (proof []byte, err error)
	CheckLog(proof []byte, at machine.Checkpoint) error
	// Dumped hears of this node's copy of the state after an entry.
	Dumped(seq uint64, sum store.Sum)
	// ProveState proves such a copy; ok is false while too few voters have signed it.
	ProveState(seq uint64, known uint64) (proof []byte, ok bool)
	// Lacking is for how long a quorum has signed more than this node has applied.
	Lacking() time.Duration
	// CheckState checks a state that has come and the entry that it ends with.
	CheckState(proof []byte, sum store.Sum, state machine.Tx, entry []byte) error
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
	p   *Path
	dir string
	wg  sync.WaitGroup

	writing waitlock.Mutex // one copy at a time
	busy    atomic.Int32   // copies being written or waiting for that

	mu   sync.Mutex // its holder may read the store
	list []dump     // ascending
}

type dump struct {
	seq, index uint64
	sum        store.Sum
}

// name is the dump's file: where it stands and what it hashes to.
func (d dump) name() string { return fmt.Sprintf("%020d-%020d-%x", d.seq, d.index, d.sum) }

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

// open finds the dumps of earlier runs.
func (d *dumps) open(p *Path) error {
	d.p, d.dir = p, filepath.Join(p.cfg.Store.Dir(), "dumps")
	if p.cfg.Prover == nil {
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
		if !ok || one.seq > p.pos.get().seq { // unfinished, or of a state that was replaced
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
	sizer, ok := d.p.cfg.Prover.(sizeProver)
	if !ok {
		d.p.cfg.Prover.Dumped(one.seq, one.sum)
		return
	}
	sizer.DumpedWithSize(one.seq, one.sum, dumpSize(filepath.Join(d.dir, one.name())))
}

// maxDumps is how many copies are written or wait for that at most: changes of the
// voters, each of which causes one, may follow each other closely.
const maxDumps = 4

// makesDumps reports whether this node votes, or did before a restart and is still replaying.
func (p *Path) makesDumps() bool {
	g := p.Group()
	return slices.Contains(g.Voters, p.id) || len(g.Voters) == 0 && g.Epoch > 0
}

// take copies the state after an entry, behind all other work, and releases the snapshot.
// It does not take mu before that: see [store.Snapshot].
func (d *dumps) take(seq uint64, snapshot *store.Snapshot) {
	if d.p.cfg.Prover == nil || d.busy.Load() >= maxDumps {
		snapshot.Release()
		return
	}
	if free := d.p.cfg.Store.Free(); free < uint64(snapshot.Size()) || store.RoomOf(free-uint64(snapshot.Size())) != store.Enough {
		snapshot.Release()
		d.p.log.Warn("the disk has no room for a dump of the state", "entry", seq)
		return
	}
	d.busy.Add(1)
	d.wg.Go(func() {
		one := dump{seq: seq, index: indexOf(seq)}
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
			d.p.log.Error("dumping the state failed", "entry", seq, "err", err)
			return
		}
		d.sign(one)
	})
}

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
		if proof, ok = d.p.cfg.Prover.ProveState(have.seq, known); !ok {
			continue
		}
		for _, old := range d.list[:i] {
			if err := os.Remove(filepath.Join(d.dir, old.name())); err != nil {
				d.p.log.Warn("an old dump of the state stays", "err", err)
			}
		}
		d.list = slices.Clone(d.list[i:])
		return have, proof, true
	}
	return dump{}, nil, false
}
