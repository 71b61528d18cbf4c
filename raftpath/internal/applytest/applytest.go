// Package applytest gives tests an applied state on a real store, without Raft or a network.
package applytest

import (
	"crypto/sha256"
	"errors"
	"log/slog"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Poison is an entry that cannot be applied.
const Poison = "poison"

// chain is a state machine whose decision log has one leaf for each entry, and a hash chain as its root.
// Its state is the list of all roots.
type chain struct{}

var rootsKey = []byte("roots")

func (chain) Prepare(_ machine.Tx, entry []byte) any       { return entry }
func (chain) Next(machine.Tx) (machine.Stamp, bool, error) { return 0, false, nil }

func (chain) Apply(tx machine.Tx, prepared any) (apply.Outcome, error) {
	entry := prepared.([]byte)
	if string(entry) == Poison {
		return apply.Outcome{}, errors.New("a bug")
	}
	roots, err := tx.Get(rootsKey)
	if err != nil {
		return apply.Outcome{}, err
	}
	root := sha256.Sum256(slices.Concat(roots, entry))
	roots = slices.Concat(roots, root[:])
	return apply.Outcome{Seq: uint64(len(roots) / sha256.Size)}, tx.Put(rootsKey, roots)
}

func (chain) Head(tx machine.Tx) (uint64, machine.Stamp, error) {
	roots, err := tx.Get(rootsKey)
	return uint64(len(roots) / sha256.Size), 0, err
}

func (chain) CheckpointAt(tx machine.Tx, seq uint64) (machine.Checkpoint, bool, error) {
	roots, err := tx.Get(rootsKey)
	if err != nil || seq == 0 || seq*sha256.Size > uint64(len(roots)) {
		return machine.Checkpoint{}, false, err
	}
	return machine.Checkpoint{Seq: seq, Size: seq, Root: [32]byte(roots[(seq-1)*sha256.Size:])}, true, nil
}

// New returns an empty state whose entries stay revocable until they are finalized.
func New(t testing.TB) *apply.State {
	t.Helper()
	db, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s := &apply.State{
		Store:       db,
		Applier:     chain{},
		Tasks:       tasks.NewRunner(func(error) {}),
		Log:         slog.New(slog.DiscardHandler),
		Provisional: true,
		Resettable:  func() bool { return true },
		BeginWork:   func(string) func() { return func() {} },
	}
	t.Cleanup(func() {
		s.Tasks.Stop()
		s.Tasks.Wait()
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := s.Open(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Add applies one entry, and returns the head after it.
func Add(t testing.TB, s *apply.State, entry string) wire.LogHead {
	t.Helper()
	s.Applying.Lock()
	defer s.Applying.Unlock()
	if _, err := s.Apply([][]byte{[]byte(entry)}, apply.Rules{}); err != nil {
		t.Fatal(err)
	}
	return s.At().Head
}
