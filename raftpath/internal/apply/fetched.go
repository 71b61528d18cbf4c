package apply

import (
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// What comes over the sync stream is attested, so it becomes final in the step that applies it.

// ApplyProven applies those entries of a frame that this node lacks, and makes all final. It
// returns when its own work began.
func (s *State) ApplyProven(m wire.EntriesFrame) (began time.Time, err error) {
	s.Applying.Lock()
	defer s.Applying.Unlock()
	began = time.Now()
	switch seq, check := s.At().Seq, EndsAt(m.Head); {
	case seq+uint64(len(m.Entries)) < m.Seq:
		return began, machine.Refuse(wire.CodeNotReady, "ask again", "entries have been revoked meanwhile")
	case seq < m.Seq:
		_, err = s.Apply(m.Entries[uint64(len(m.Entries))-(m.Seq-seq):], Rules{Check: check})
	default:
		err = s.Store.View(func(tx machine.Tx) error {
			head, err := s.HeadAt(tx, m.Seq)
			if err == nil && head != m.Head {
				err = Disproven{check(tx, Position{Seq: m.Seq, Head: head})}
			}
			return err
		})
	}
	if err == nil {
		s.FinalizeEntry(m.Seq)
	}
	return began, err
}

// Lacks refuses a state that would not take this node further.
func (s *State) Lacks(seq uint64) error {
	if err := s.Tasks.Fatal(); err != nil {
		return wire.Halted(err)
	}
	if own := s.At().Seq; seq <= own {
		return machine.Refuse(wire.CodeNotReady, "ask another node",
			"the peer's state ends at entry %d, this node's at %d", seq, own)
	}
	return nil
}

// GiveWay prepares this node for a state that ends at entry seq, and reports whether that revokes
// entries. The caller holds Applying.
func (s *State) GiveWay(seq uint64, state machine.Tx) (forked bool, err error) {
	if err := s.Lacks(seq); err != nil {
		return false, err
	}
	own := s.At()
	head, err := s.HeadAt(state, own.Seq)
	if forked = err == nil && own.Seq > s.Final() && head != own.Head; forked {
		tasks.Call(s.OnRevoking)
	}
	return forked, err
}

// Replaced continues from a peer's state that ends at entry seq, which the store has just
// installed. The caller holds Applying.
func (s *State) Replaced(seq uint64) error {
	s.revocable.changing.Lock()
	defer s.revocable.changing.Unlock()
	s.revocable.dropAfter(0)
	defer s.setFinal(seq)
	return s.LoadPosition()
}
