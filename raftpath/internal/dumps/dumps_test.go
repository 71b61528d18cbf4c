package dumps

import (
	"log/slog"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// These tests check that the needed dump stays, and that none blocks the store.

// signedUpTo proves the dumps up to an entry.
type signedUpTo uint64

func (signedUpTo) Dumped(uint64, store.Sum)                  {}
func (s signedUpTo) ProveState(seq, _ uint64) ([]byte, bool) { return nil, seq <= uint64(s) }

func newTestDumps(t *testing.T, signed signedUpTo) *Set {
	s, err := store.Open(t.TempDir())
	noError(t, err)
	d := &Set{Store: s, Prover: signed, Log: slog.Default(), MakesDumps: func() bool { return true }}
	t.Cleanup(func() {
		d.Wait()
		noError(t, s.Close())
	})
	noError(t, d.Open(0), s.Update(func(tx machine.Tx) error { return tx.Put([]byte("key"), []byte("value")) }))
	return d
}

func TestTheNewestSignedDumpStaysWithTheEntriesAfterIt(t *testing.T) {
	d := newTestDumps(t, 2)
	for seq := range uint64(3) {
		snapshot, err := d.Store.SnapshotFinal()
		noError(t, err)
		d.Take(seq+1, snapshot)
		d.Wait()
	}
	if err := d.DropBefore(3, false); wire.CodeOf(err) != wire.CodeNotReady {
		t.Errorf("a purge of the only signed dump: %v", err)
	}
	if from := d.NeededFrom(); from != 2 || len(d.list) != 2 {
		t.Errorf("entries are needed from %d on, for the dumps %v", from, d.list)
	}
}

func TestADumpReleasesItsSnapshotWhileAnotherReaderOfTheStoreWaits(t *testing.T) {
	d := newTestDumps(t, 0)
	snapshot, err := d.Store.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	d.mu.Lock() // as a reader does that waits for a writer, which waits for the snapshot
	defer d.mu.Unlock()
	go d.Take(1, snapshot)
	for began := time.Now(); snapshot.Size() > 0; time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the snapshot is not released")
		}
	}
}

// The goroutines that write two dumps may finish in either order.
func TestADumpThatIsFinishedLateDoesNotReplaceANewerOne(t *testing.T) {
	d := newTestDumps(t, 2)
	for _, seq := range []uint64{2, 1} {
		snapshot, err := d.Store.SnapshotFinal()
		noError(t, err)
		d.Take(seq, snapshot)
		d.Wait()
	}
	if from := d.NeededFrom(); from != 2 || len(d.list) != 1 {
		t.Errorf("entries are needed from %d on, for the dumps %v", from, d.list)
	}
}
