package raftlog

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/applytest"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check the keeper's rule on real files, without Raft.

var signedAt = wire.Anchor{Index: 2, Term: 2, Seq: 1}

// homeWithEntry returns a directory whose log has one entry, at signedAt, which is not applied.
func homeWithEntry(t *testing.T) *Homes {
	state := applytest.New(t)
	s := &Homes{
		Store:  state.Store,
		State:  state,
		Keeper: &Keeper{Store: state.Store, State: state, Tasks: state.Tasks},
		Watch:  &Watchdog{Limit: time.Hour},
		Tasks:  state.Tasks,
		Log:    state.Log,
		InUse:  func() *Disk { return nil },
	}
	noError(t, s.MakeHome("raft-1-0-a", wire.LogHead{}, 0, nil))
	noError(t, s.WithDisk(func(d *Disk) error {
		return d.Logs.StoreLog(&raft.Log{Index: signedAt.Index, Term: signedAt.Term, Data: []byte("signed")})
	}))
	return s
}

func TestAnAppliedEntryIsDeletedOnlyOnceItIsFinalAndStored(t *testing.T) {
	for name, deletion := range map[string]func(*Homes) error{
		"the anchor": func(s *Homes) error {
			return s.WithDisk(func(d *Disk) error { return s.Keeper.advanceAnchor(d, signedAt) })
		},
		"the log": func(s *Homes) error {
			return s.WithDisk(func(d *Disk) error { return s.Keeper.EmptyLog(d, signedAt) })
		},
		"the directory":  func(s *Homes) error { return s.Keeper.EmptyHome(s.Latest()) },
		"the next group": func(s *Homes) error { return s.MakeHome("raft-1-1-b", wire.LogHead{}, 0, nil) },
	} {
		s := homeWithEntry(t)
		head := applytest.Add(t, s.State, "signed")
		if err := deletion(s); !errors.Is(err, ErrSigned) {
			t.Errorf("%s, before the entry is final: %v", name, err)
		}
		s.State.Finalize(head.Size)
		noError(t, deletion(s))
		if staged, _ := s.Store.Staged(); staged > 0 {
			t.Errorf("%s: the entry is only in memory", name)
		}
	}
}

func TestAForgottenEntryKeepsItsDirectoryUntilItIsInTheTails(t *testing.T) {
	s := homeWithEntry(t)
	signed := applytest.Add(t, applytest.New(t), "signed")
	s.Keeper.Remind(signed)
	if err := s.Keeper.EmptyHome(s.Latest()); !errors.Is(err, ErrSigned) {
		t.Fatalf("while the entry is forgotten: %v", err)
	}
	noError(t, s.RecallAbove(0), s.Keeper.EmptyHome(s.Latest()))
	if kept, err := s.State.InTails(signed); !kept || err != nil {
		t.Errorf("the entry is lost: %v", err)
	}
}
