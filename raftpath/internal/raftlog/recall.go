package raftlog

import (
	"errors"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A node whose state was repaired has signed entries that it has not applied: only its journal
// names their head, and only Raft's log has them. The keeper deletes nothing above the anchor
// until the state has caught up far enough to apply them again.

// Recall applies the entries up to the forgotten head, if it can by now. The caller holds life.
func (s *Homes) Recall() error {
	signed := s.Keeper.forgotten.Load()
	if signed == nil {
		return nil
	}
	s.State.Applying.Lock()
	defer s.State.Applying.Unlock()
	done, err := s.accountsFor(*signed)
	if err == nil && !done {
		done, err = s.replayTo(*signed)
	}
	if err == nil && done {
		s.Keeper.forgotten.Store(nil)
	}
	return err
}

// accountsFor reports whether Raft's log need not be replayed for a signed head.
func (s *Homes) accountsFor(signed wire.LogHead) (bool, error) {
	final, err := s.State.FinalPosition()
	if err != nil || final.Head.Size >= signed.Size || !s.home.Usable() {
		return true, err
	}
	if _, applied, err := s.State.Find(signed); applied || err != nil {
		return true, err
	}
	return s.State.InTails(signed)
}

// replayTo reports false if the state is still too far behind. Otherwise the head is applied,
// or Raft's log does not lead from this state to it.
func (s *Homes) replayTo(signed wire.LogHead) (done bool, err error) {
	replay := func(d *Disk) error {
		a, seq := d.Anchors.Get(), s.State.At().Seq
		last, err := d.Logs.LastIndex()
		if done = seq >= a.Seq && last <= a.Index+(seq-a.Seq)+maxReplayed; !done || err != nil {
			return err
		}
		if err := s.replay(d, signed); !errors.As(err, new(apply.Disproven)) {
			return err
		}
		return nil
	}
	if d := s.InUse(); d != nil {
		err = replay(d)
	} else {
		err = s.UnlessLost(s.WithDisk(replay))
	}
	return done, err
}

// RecallAbove ends the wait for a forgotten head, once the state has reached the base of a later
// group. If the head continues that base, the start has revoked it, and it goes to the tails. The
// caller holds life.
func (s *Homes) RecallAbove(base uint64) error {
	if s.Keeper.forgotten.Load() == nil {
		return nil
	}
	if err := s.Recall(); err != nil {
		return err
	}
	s.State.Applying.Lock()
	defer s.State.Applying.Unlock()
	if err := s.State.Revoke(base); err != nil {
		return s.Tasks.Fail(err)
	}
	s.Keeper.forgotten.Store(nil)
	return nil
}
