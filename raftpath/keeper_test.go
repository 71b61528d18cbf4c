package raftpath

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// stopped runs f while a node's Raft is stopped.
func (x *node) stopped(f func() error) error {
	x.path.life.Lock()
	defer x.path.life.Unlock()
	noError(x.c.t, x.path.stopRaft())
	return f()
}

// serves reports whether a node could send the entry that leads to a head.
func (x *node) serves(head wire.LogHead) bool {
	_, ok, err := x.path.state.LinkTo(head)
	noError(x.c.t, err)
	return ok
}

func TestNoDeletionTakesASignedEntryUntilItIsFinalAndOnDisk(t *testing.T) {
	for name, deletion := range map[string]func(x *node, signed wire.Anchor) error{
		"a snapshot of Raft": func(x *node, signed wire.Anchor) error {
			disk := x.path.running().disk
			sink, _ := disk.Anchors.Create(raft.SnapshotVersionMax, signed.Index, signed.Term, raft.Configuration{}, 0, nil)
			_, err := sink.Write(be(signed.Seq))
			if err = errors.Join(err, sink.Close()); err != nil {
				return err
			}
			return disk.Logs.DeleteRange(0, signed.Index)
		},
		"an offer": func(x *node, signed wire.Anchor) error {
			far := wire.Anchor{Index: farIndex, Term: signed.Term, Seq: signed.Seq}
			return x.stopped(func() error {
				return x.path.homes.WithDisk(func(d *raftlog.Disk) error { return x.path.keeper.EmptyLog(d, far) })
			})
		},
		"the next directory": func(x *node, _ wire.Anchor) error {
			return x.stopped(func() error { return x.path.makeHome(Group{Epoch: 2}, 0) })
		},
		"the purge of a directory": func(x *node, _ wire.Anchor) error {
			return x.stopped(func() error { return x.path.keeper.EmptyHome(x.path.homes.Latest()) })
		},
		"raw entries": func(x *node, signed wire.Anchor) error {
			return x.path.keeper.DropKeys(x.path.ctx, signed.Seq, [][]byte{store.RecordKey(signed.Seq - 1)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDriven(t, 1, quick)
			x := d.nodes[0]
			d.attest("final", x)
			signed := d.order("signed", x)
			eventually(t, "the cursor", func() bool { return x.path.running().cursor.Load().Seq == signed.Size })
			at := *x.path.running().cursor.Load()
			if err := deletion(x, at); !errors.Is(err, raftlog.ErrSigned) {
				t.Fatalf("before the entry is final: %v", err)
			}
			x.kill()
			if x.open(); !x.replays(signed) { // without Start, nothing else writes the store
				t.Fatal("the signed entry is lost")
			}
			d.begin(d.group(1, 0, wire.LogHead{}), x)
			// Raft takes no snapshot of what it has not delivered, and would miss those entries.
			eventually(t, "the cursor", func() bool { return x.path.running().cursor.Load().Seq == signed.Size })
			x.path.Finalize(signed.Size)
			noError(t, deletion(x, at))
			if staged, _ := x.store.Staged(); staged > 0 {
				t.Errorf("%d entries are only in memory", staged)
			}
		})
	}
}

func TestALeaderReplacesOnlyEntriesThatCannotBeSigned(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	d.order("signed", x)
	logs, signed := x.path.running().disk.Logs, x.path.running().r.LastIndex()
	other := func(index uint64) *raft.Log { return &raft.Log{Index: index, Term: 9, Data: []byte("other")} }
	noError(t, logs.StoreLog(other(signed+1)))
	for name, err := range map[string]error{
		"an end":      logs.DeleteRange(signed, signed+1),
		"a beginning": logs.DeleteRange(0, signed),
		"overwriting": logs.StoreLog(other(signed)),
	} {
		if !errors.Is(err, raftlog.ErrSigned) {
			t.Errorf("%s: %v", name, err)
		}
	}

	x.path.life.Lock() // so that nothing recalls the head
	defer x.path.life.Unlock()
	x.path.keeper.Remind(wire.LogHead{Size: 99})
	if err := logs.DeleteRange(signed+1, signed+1); !errors.Is(err, raftlog.ErrSigned) {
		t.Errorf("while only the journal knows what is signed: %v", err)
	}
	noError(t, x.path.homes.Recall()) // Raft's log does not lead to that head, so the keeper gives it up
	noError(t, logs.DeleteRange(signed+1, signed+1))
}

func TestATailStaysWhileItContinuesTheFinalState(t *testing.T) {
	d := newDriven(t, 4, patient)
	x := d.nodes[0]
	first, second, third := x.forge("junk 1"), x.forge("junk 2"), x.forge("junk 3")
	x.path.Abandon()
	inTails := func(want ...bool) {
		t.Helper()
		noError(t, x.path.keeper.DropTails(t.Context()))
		for i, head := range []wire.LogHead{first, second, third} {
			if got, err := x.path.state.InTails(head); got != want[i] || err != nil {
				t.Errorf("entry %d is in the tails: %t, %v", i+1, got, err)
			}
		}
	}
	inTails(true, true, true)
	x.path.Finalize(x.forge("junk 1").Size)
	inTails(false, true, true)
	x.path.Finalize(x.forge("another").Size)
	inTails(false, false, false)
}

func TestAPurgeDeletesWhatAResetHasRevokedAndKeepsWhatIsSigned(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	base := d.attest("one", x)
	revoked := x.forge("junk")
	g := d.group(1, 1, base)
	d.begin(g, x)
	erasure := d.attest("erasure", x)
	eventually(t, "the purge", func() bool { return x.path.Purge(t.Context(), erasure.Size, true) == nil })
	if record, err := x.store.Record(base.Size); x.serves(revoked) || record != nil || err != nil {
		t.Errorf("the revoked entry or the one before the erasure is kept (%v)", err)
	}
	signed := d.order("signed", x)
	eventually(t, "another purge", func() bool { return x.path.Purge(t.Context(), erasure.Size, true) == nil })
	x.kill()
	if x.open(); !x.replays(signed) {
		t.Error("the signed entry is lost")
	}
}

func TestAVoterSavesItsSignedEntriesWhenItsLogIsDamaged(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	signed := d.order("signed", x)
	x.path.homes.LoseVotes(filepath.Join(x.dir, x.path.Group().dirName()), store.ErrDamaged)
	eventually(t, "the entry to be in the tails", func() bool {
		kept, _ := x.path.state.InTails(signed)
		return kept
	})
	x.kill()
	x.start()
	if d.begin(d.group(1, 1, signed), x); x.head() != signed {
		t.Errorf("the node is at entry %d, want %d", x.head().Size, signed.Size)
	}
}

// repaired is a voter that has lost its state, and whose Raft log begins after a final entry and
// has a signed one. All other nodes are down. restore gives it the final entry.
func repaired(t *testing.T) (d *driven, x *node, final, signed wire.LogHead, restore func()) {
	d = newFixed(t, 4, patient)
	x, final = d.nodes[1], d.attest("final", d.nodes...)
	eventually(t, "the snapshot", func() bool {
		return x.path.running().r.Snapshot().Error() == nil && x.path.running().disk.Anchors.Get().Seq == final.Size
	})
	signed = d.order("signed", d.nodes...)
	entry, err := x.store.Record(final.Size)
	noError(t, err)
	for _, y := range d.nodes {
		y.kill()
	}
	noError(t, os.Remove(filepath.Join(x.dir, "state.db")))
	x.start()
	return d, x, final, signed, func() {
		_, err := x.path.state.ApplyProven(wire.EntriesFrame{Entries: [][]byte{entry}, Seq: final.Size, Head: final})
		noError(t, err)
	}
}

func (g Group) withSigned(head wire.LogHead) Group {
	g.Signed, g.SignedRoot = head.Size, head.Root
	return g
}

func TestARepairedVoterKeepsItsLogUntilItHasAppliedWhatItSigned(t *testing.T) {
	d, x, final, signed, restore := repaired(t)
	d.begin(d.fixedGroup().withSigned(signed), x)
	run := x.path.running()
	far := wire.Anchor{Index: farIndex, Term: run.r.CurrentTerm(), Seq: final.Size}
	if noError(t, x.path.reanchor(run, far)); x.path.running().disk.Anchors.Get() == far {
		t.Fatal("the log is emptied")
	}
	restore()
	eventually(t, "the signed entry", func() bool { return x.head() == signed && !x.path.keeper.HasForgotten() })
	if run = x.path.running(); run.floor() != run.r.LastIndex() {
		t.Errorf("a leader may replace the entries above index %d of %d", run.floor(), run.r.LastIndex())
	}
	x.path.Finalize(signed.Size)
	noError(t, x.path.keeper.Allows(x.path.keeper.LastSigned()))
}

func TestARepairedVoterTakesWhatItSignedIntoTheNextGroup(t *testing.T) {
	for _, revoked := range []bool{false, true} {
		t.Run(map[bool]string{false: "as its base", true: "as a revoked tail"}[revoked], func(t *testing.T) {
			d, x, final, signed, restore := repaired(t)
			restore()
			base := signed
			if revoked {
				base = final
			}
			d.begin(d.group(1, d.fixedGroup().Generation+1, base).withSigned(signed), x)
			x.kill()
			if x.open(); !x.replays(base) || !x.serves(signed) {
				t.Errorf("the node has %d entries, and not the signed one", x.head().Size)
			}
		})
	}
}
