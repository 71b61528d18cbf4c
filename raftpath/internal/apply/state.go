package apply

import (
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/store"
)

// The state calls other parts only through the functions that are listed here.

// State is a node's state with its position. Set the exported fields and call Open before any other use.
type State struct {
	Store       *store.Store
	Applier     Machine
	Inspector   Inspector // the Applier, if it is one
	Tasks       *tasks.Runner
	Log         *slog.Logger
	Provisional bool // an entry that raises the epoch is the last of its Raft group
	FinalAtOnce bool // nobody attests entries

	Resettable func() bool                    // whether a reset can replace the leader
	BeginWork  func(what string) (end func()) // bounds an apply in time
	MakesDumps func() bool
	TakeDump   func(seq uint64, after *store.Snapshot)
	Hooks

	// Applying allows one change of the state at a time. It is exported because each source of
	// entries must compare them with the position and apply them in one step.
	Applying waitlock.Mutex

	tracker
	revocable revocables
}

// Hooks hear of changes, and may be nil. raftpath.Config documents those of the same name.
type Hooks struct {
	OnStaged, OnApplied, OnFinal func([]Outcome)
	OnRevoking, OnRevoked        func()
	OnTransaction                func(took time.Duration)

	OnSettled  func()                                     // an entry has done something that was due
	OnOrdering func(outcomes []Outcome, entries [][]byte) // before Wait returns for these entries
}

// Open reads the position of the stored state, all of which is final.
func (s *State) Open() error {
	if err := s.LoadPosition(); err != nil {
		return err
	}
	s.setFinal(s.At().Seq)
	return nil
}
