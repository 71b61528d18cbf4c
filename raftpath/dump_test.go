package raftpath

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// notary stands in for the voters' signatures: it knows what the honest nodes'
// states hash to, and signs logs that it is shown by them.
type notary struct {
	mu    sync.Mutex
	sums  map[uint64]map[store.Sum]int
	heads map[machine.Checkpoint]bool

	lacking atomic.Int64 // nanoseconds
}

func newNotary() *notary {
	return &notary{sums: map[uint64]map[store.Sum]int{}, heads: map[machine.Checkpoint]bool{}}
}

func (n *notary) Begin() error           { return nil }
func (n *notary) Known() uint64          { return 1 }
func (n *notary) Lacking() time.Duration { return time.Duration(n.lacking.Load()) }

func (n *notary) ProveLog(_ context.Context, at machine.Checkpoint, _ uint64) ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.heads[at] = true
	return []byte("signed"), nil
}

func (n *notary) CheckLog(proof []byte, at machine.Checkpoint) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if string(proof) != "signed" || !n.heads[at] {
		return machine.Refuse("unsigned", "", "nobody has signed this log")
	}
	return nil
}

func (n *notary) Dumped(seq uint64, sum store.Sum) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.sums[seq] == nil {
		n.sums[seq] = map[store.Sum]int{}
	}
	n.sums[seq][sum]++
}

// signatures counts the nodes that have signed a copy of the state after an entry.
func (n *notary) signatures(seq uint64) (count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, signers := range n.sums[seq] {
		count += signers
	}
	return count
}

func (n *notary) ProveState(seq uint64, _ uint64) ([]byte, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, count := range n.sums[seq] {
		if count > 1 {
			return []byte("signed"), true
		}
	}
	return nil, false
}

func (n *notary) CheckState(proof []byte, sum store.Sum, state machine.Tx, entry []byte) error {
	seq, _, err := (&ledger{}).Head(state)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if string(proof) != "signed" || n.sums[seq][sum] < 2 || len(entry) == 0 {
		return machine.Refuse("unsigned", "", "nobody has signed this state")
	}
	return nil
}

// notarized is a cluster that dumps its state and cuts its logs often.
func notarized(t *testing.T, n int) *cluster {
	timing := quick
	timing.SnapshotInterval, timing.SnapshotThreshold, timing.TrailingLogs = quick.Heartbeat/4, 16, 4
	return newClusterWith(t, n, timing, dumping)
}

// dumping has a node dump its state after every eighth entry.
func dumping(x *node, _ *Config) { x.ledger.dumps = 8 }

// prune writes until these nodes have deleted their first 20 entries, and so can
// only send a dump in their place.
func (c *cluster) prune(t *testing.T, nodes ...*node) {
	t.Helper()
	for _, x := range nodes {
		eventually(t, "old entries to be deleted", func() bool {
			if x.first(t) > 20 {
				return true
			}
			if staged, _ := x.store.Staged(); staged == 0 { // a node prunes only after a write
				x.submit(fmt.Sprint("after ", x.entries()))
			}
			return false
		})
	}
}

// A node deletes old copies when it has written a new one, and only those before a copy that is signed
// by then. So the test lets all nodes sign each copy before it causes the next.
func TestOldCopiesOfTheStateGoAlsoWhileTheLogIsWhole(t *testing.T) {
	testmode.E2E(t)
	const every, last = 4, 16
	c := newClusterWith(t, 3, quick, func(x *node, _ *Config) { x.ledger.dumps = every })
	for seq := uint64(every); seq <= last; seq += every {
		c.write(every, fmt.Sprint("up to ", seq))
		eventually(t, "all nodes to sign the copy", func() bool { return c.signers.signatures(seq) == len(c.nodes) })
	}
	for _, x := range c.nodes {
		if kept := x.copies(t); !slices.Equal(kept, []uint64{last - every, last}) || x.first(t) != 1 {
			t.Errorf("node %d keeps the copies %v, and the entries from %d on", x.i, kept, x.first(t))
		}
	}
}

// copies lists the entries after which a node has a finished copy of the state on its disk.
func (x *node) copies(t *testing.T) (seqs []uint64) {
	files, err := os.ReadDir(filepath.Join(x.dir, "dumps"))
	noError(t, err)
	for _, file := range files {
		if one, ok := dumps.ParseDump(file.Name()); ok {
			seqs = append(seqs, one.Seq)
		}
	}
	return seqs
}

func (c *cluster) write(n int, what string) {
	for i := range n {
		c.leader().submit(what + strings.Repeat("x", i))
	}
}

// first is the number of the first entry that a node keeps for others.
func (x *node) first(t *testing.T) uint64 {
	keys, err := x.path.keeper.LocalKeys(store.RecordKey(0), store.RecordKey(1<<62), 1)
	if err != nil {
		t.Fatal(err)
	}
	if len(keys) == 0 {
		return 0
	}
	return u64(keys[0][len(keys[0])-8:])
}

func TestNewcomersInstallASignedCopyOfTheState(t *testing.T) {
	testmode.E2E(t)
	c := notarized(t, 3)
	c.write(3, "few")
	early := c.add() // the log is whole: entries alone
	early.start()
	c.same(c.nodes...)
	c.write(60, "more")
	c.prune(t, c.nodes[:3]...)
	for _, x := range c.nodes[:3] {
		if kept := x.copies(t); len(kept) == 0 || kept[0] <= 20 {
			t.Errorf("node %d has deleted its first 20 entries, and keeps the copies %v", x.i, kept)
		}
	}
	late := c.add()
	late.start()
	c.same(c.nodes...)
	c.nodes[1].kill()
	c.nodes[1].start() // and finds its copies again
	c.same(c.nodes...)
}

func TestAStateThatNobodySignedIsNotInstalled(t *testing.T) {
	testmode.E2E(t)
	c := notarized(t, 3)
	c.write(70, "entry")
	c.prune(t, c.nodes...)
	liar, x := c.followers()[0], c.add()
	x.open()
	real := liar.path
	d, proof, ok := real.dumps.Newest(1)
	if !ok {
		t.Fatal("no copy of the state is signed")
	}
	last, err := liar.store.Record(d.Seq)
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(filepath.Join(real.dumps.Dir, d.Name()))
	noError(t, err)
	defer file.Close()
	var honest []byte
	noError(t, dumps.ReadStream(file, func(stream io.Reader, _ int64) (err error) {
		honest, err = io.ReadAll(stream)
		return err
	}))
	forged := doctored(t, honest)
	serve := func(header wire.StateHeader, state []byte) error {
		liar.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			if _, err := s.Recv(); err != nil {
				return err
			}
			if err := s.Send(header.Encode()); err != nil {
				return err
			}
			if err := s.Send(append([]byte{wire.SyncData}, state...)); err != nil {
				return err
			}
			_, err := s.Recv()
			return err
		})
		return x.path.fetchFrom(t.Context(), liar.id, func(Progress) bool { return true })
	}
	for name, c := range map[string]struct {
		header wire.StateHeader
		state  []byte
	}{
		"doctored":        {wire.StateHeader{Size: int64(len(forged)), Seq: d.Seq, Last: last, Proof: proof}, forged},
		"without a proof": {wire.StateHeader{Size: int64(len(honest)), Seq: d.Seq, Last: last, Proof: nil}, honest},
	} {
		if err := serve(c.header, c.state); code(err) != "unsigned" || x.path.Head().Index != 0 {
			t.Errorf("%s: %v, the node stands at %d", name, err, x.path.Head().Index)
		}
	}
	if err := serve(wire.StateHeader{Size: int64(len(honest)), Seq: d.Seq + 1, Last: last, Proof: proof},
		honest); err == nil || x.path.Head().Index != 0 || x.path.Fatal() != nil {
		t.Errorf("with its last entry at another index: %v, the node stands at %d (%v)", err, x.path.Head().Index, x.path.Fatal())
	}
	if err := serve(wire.StateHeader{Size: int64(len(honest)), Seq: d.Seq, Last: last, Proof: proof},
		honest); err != nil || x.path.Head().Index != d.Index {
		t.Errorf("the true state: %v, the node stands at %d", err, x.path.Head().Index)
	}
}

// doctored is a state's stream with another answer in it, and the hash to match.
func doctored(t *testing.T, stream []byte) []byte {
	t.Helper()
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, err := s.Replace(bytes.NewReader(stream), nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Update(func(tx machine.Tx) error { return tx.Put([]byte("a/entry"), []byte("approved")) }); err != nil {
		t.Fatal(err)
	}
	snapshot, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Release()
	var out bytes.Buffer
	if _, err := snapshot.Stream(&out); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestEntriesOfALogThatNobodySignedAreNotApplied(t *testing.T) {
	testmode.E2E(t)
	c := notarized(t, 3)
	c.write(3, "entry")
	c.same(c.nodes...)
	liar, x := c.followers()[0], c.add()
	x.open()
	frame := wire.EntriesFrame{BeatFrame: wire.BeatFrame{Target: 1},
		Entries: [][]byte{encodeEntry(0, 0, 1, [][]byte{[]byte("forged")})},
		Seq:     1, Head: wire.LogHead{Size: 9}, Proof: []byte("signed")}
	liar.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
		if _, err := s.Recv(); err != nil {
			return err
		}
		if err := s.Send(frame.Encode()); err != nil {
			return err
		}
		_, err := s.Recv()
		return err
	})
	if err := x.path.fetchFrom(t.Context(), liar.id, func(Progress) bool { return true }); code(err) != "unsigned" || x.path.Head().Index != 0 || x.path.Fatal() != nil {
		t.Errorf("%v, the node stands at %d (%v)", err, x.path.Head().Index, x.path.Fatal())
	}
}

// The head that comes with entries is signed, but is that of an earlier entry, or none.
func TestEntriesBehindTheSignedHeadAreNotApplied(t *testing.T) {
	testmode.E2E(t)
	c := notarized(t, 3)
	c.write(3, "entry")
	c.same(c.nodes...)
	liar := c.followers()[0]
	var early machine.Checkpoint
	err := liar.store.View(func(tx machine.Tx) (err error) {
		early, _, err = liar.ledger.CheckpointAt(tx, 1)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	proof, err := liar.path.cfg.Prover.ProveLog(t.Context(), machine.Checkpoint{Seq: 2, Size: early.Size, Root: early.Root}, 1) // no signature covers the number
	if err != nil {
		t.Fatal(err)
	}
	none, err := liar.path.cfg.Prover.ProveLog(t.Context(), machine.Checkpoint{Seq: 1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	first, err := liar.store.Record(1)
	if err != nil {
		t.Fatal(err)
	}
	forged := encodeEntry(0, 0, 1<<50, [][]byte{[]byte("forged")})
	for name, frame := range map[string]wire.EntriesFrame{
		"an earlier head": {Entries: [][]byte{first, forged}, Seq: 2,
			Head: wire.LogHead{Size: early.Size, Root: early.Root}, Proof: proof},
		"no head": {Entries: [][]byte{forged}, Seq: 1, Proof: none},
	} {
		x := c.add()
		x.open()
		frame.Target = frame.Seq
		liar.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			if _, err := s.Recv(); err != nil {
				return err
			}
			if err := s.Send(frame.Encode()); err != nil {
				return err
			}
			_, err := s.Recv()
			return err
		})
		if err := x.path.fetchFrom(t.Context(), liar.id, func(Progress) bool { return true }); err == nil || x.path.Head().Index != 0 || x.path.Fatal() != nil {
			t.Errorf("%s: %v, the node stands at %d (%v)", name, err, x.path.Head().Index, x.path.Fatal())
		}
	}
}

func TestNothingWaitsForADump(t *testing.T) {
	testmode.E2E(t)
	c := notarized(t, 3)
	for _, x := range c.nodes {
		resume := x.path.dumps.Stall()
		defer resume()
	}
	c.write(60, "more")
	c.same(c.nodes...)
	for _, x := range c.nodes {
		eventually(t, "dumps to wait", func() bool {
			finished, waiting := x.path.dumps.Count()
			return waiting > 0 && finished == 0
		})
	}
	c.write(10, "still")
	c.same(c.nodes...)
}
