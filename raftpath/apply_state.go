package raftpath

import (
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/store"
)

// The state calls other parts only through the functions that are listed here.

// appliedState is a node's state with its position. Set the exported fields and call Open before any other use.
type appliedState struct {
	Store       *store.Store
	Applier     stateMachine
	inspector   entryInspector // the Applier, if it is one
	tasks       *tasks.Runner
	log         *slog.Logger
	Provisional bool // an entry that raises the epoch is the last of its Raft group
	finalAtOnce bool // nobody attests entries

	resettable func() bool                    // whether a reset can replace the leader
	beginWork  func(what string) (end func()) // bounds an apply in time
	makesDumps func() bool
	takeDump   func(seq uint64, after *store.Snapshot)
	stateHooks

	// applying allows one change of the state at a time. It is exported because each source of
	// entries must compare them with the position and apply them in one step.
	applying waitlock.Mutex

	tracker
	revocable revocables
}

// stateHooks hear of changes, and may be nil. raftpath.Config documents those of the same name.
type stateHooks struct {
	OnStaged, OnApplied, OnFinal func([]entryOutcome)
	OnRevoking, OnRevoked        func()
	OnTransaction                func(took time.Duration)

	OnSettled  func()                                          // an entry has done something that was due
	OnOrdering func(outcomes []entryOutcome, entries [][]byte) // before Wait returns for these entries
}

// Open reads the position of the stored state, all of which is final.
func (s *appliedState) Open() error {
	if err := s.loadPosition(); err != nil {
		return err
	}
	s.setFinal(s.get().seq)
	return nil
}
