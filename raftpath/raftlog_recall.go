package raftpath

import (
	"errors"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A node whose state was repaired has signed entries that it has not applied: only its journal
// names their head, and only Raft's log has them. The keeper deletes nothing above the anchor
// until the state has caught up far enough to apply them again.

// recall applies the entries up to the forgotten head, if it can by now. The caller holds life.
func (s *homes) recall() error {
	signed := s.keeper.forgotten.Load()
	if signed == nil {
		return nil
	}
	s.state.Applying.Lock()
	defer s.state.Applying.Unlock()
	done, err := s.accountsFor(*signed)
	if err == nil && !done {
		done, err = s.replayTo(*signed)
	}
	if err == nil && done {
		s.keeper.forgotten.Store(nil)
	}
	return err
}

// accountsFor reports whether Raft's log need not be replayed for a signed head.
func (s *homes) accountsFor(signed wire.LogHead) (bool, error) {
	final, err := s.state.FinalPosition()
	if err != nil || final.Head.Size >= signed.Size || !s.home.usable() {
		return true, err
	}
	if _, applied, err := s.state.Find(signed); applied || err != nil {
		return true, err
	}
	return s.state.InTails(signed)
}

// replayTo reports false if the state is still too far behind. Otherwise the head is applied,
// or Raft's log does not lead from this state to it.
func (s *homes) replayTo(signed wire.LogHead) (done bool, err error) {
	replay := func(d *disk) error {
		a, seq := d.anchors.get(), s.state.At().Seq
		last, err := d.logs.LastIndex()
		if done = seq >= a.Seq && last <= a.Index+(seq-a.Seq)+maxReplayed; !done || err != nil {
			return err
		}
		if err := s.replay(d, signed); !errors.As(err, new(apply.Disproven)) {
			return err
		}
		return nil
	}
	if d := s.inUse(); d != nil {
		err = replay(d)
	} else {
		err = s.unlessLost(s.withDisk(replay))
	}
	return done, err
}

// recallAbove ends the wait for a forgotten head, once the state has reached the base of a later
// group. If the head continues that base, the start has revoked it, and it goes to the tails. The
// caller holds life.
func (s *homes) recallAbove(base uint64) error {
	if s.keeper.forgotten.Load() == nil {
		return nil
	}
	if err := s.recall(); err != nil {
		return err
	}
	s.state.Applying.Lock()
	defer s.state.Applying.Unlock()
	if err := s.state.Revoke(base); err != nil {
		return s.tasks.Fail(err)
	}
	s.keeper.forgotten.Store(nil)
	return nil
}
