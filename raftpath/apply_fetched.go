package raftpath

import (
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// What comes over the sync stream is attested, so it becomes final in the step that applies it.

// applyProven applies those entries of a frame that this node lacks, and makes all final. It
// returns when its own work began.
func (s *appliedState) applyProven(m wire.EntriesFrame) (began time.Time, err error) {
	s.applying.Lock()
	defer s.applying.Unlock()
	began = time.Now()
	switch seq, check := s.get().seq, endsAt(m.Head); {
	case seq+uint64(len(m.Entries)) < m.Seq:
		return began, machine.Refuse(wire.CodeNotReady, "ask again", "entries have been revoked meanwhile")
	case seq < m.Seq:
		_, err = s.apply(m.Entries[uint64(len(m.Entries))-(m.Seq-seq):], applyRules{check: check})
	default:
		err = s.Store.View(func(tx machine.Tx) error {
			head, err := s.headAt(tx, m.Seq)
			if err == nil && head != m.Head {
				err = disproven{check(tx, position{seq: m.Seq, head: head})}
			}
			return err
		})
	}
	if err == nil {
		s.finalize(m.Seq)
	}
	return began, err
}

// lacks refuses a state that would not take this node further.
func (s *appliedState) lacks(seq uint64) error {
	if err := s.tasks.Fatal(); err != nil {
		return wire.Halted(err)
	}
	if own := s.get().seq; seq <= own {
		return machine.Refuse(wire.CodeNotReady, "ask another node",
			"the peer's state ends at entry %d, this node's at %d", seq, own)
	}
	return nil
}

// giveWay prepares this node for a state that ends at entry seq, and reports whether that revokes
// entries. The caller holds Applying.
func (s *appliedState) giveWay(seq uint64, state machine.Tx) (forked bool, err error) {
	if err := s.lacks(seq); err != nil {
		return false, err
	}
	own := s.get()
	head, err := s.headAt(state, own.seq)
	if forked = err == nil && own.seq > s.getFinal() && head != own.head; forked {
		tasks.Call(s.OnRevoking)
	}
	return forked, err
}

// replaced continues from a peer's state that ends at entry seq, which the store has just
// installed. The caller holds Applying.
func (s *appliedState) replaced(seq uint64) error {
	s.revocable.changing.Lock()
	defer s.revocable.changing.Unlock()
	s.revocable.dropAfter(0)
	defer s.setFinal(seq)
	return s.loadPosition()
}
