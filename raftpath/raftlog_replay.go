package raftpath

import (
	"errors"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The store has only final entries, so a restart applies the later ones again from the tails and Raft's log.

// Replay applies Raft's log up to a head, and reports whether the state has that head now. The caller holds life.
func (s *homes) Replay(want wire.LogHead) (bool, error) {
	s.state.Applying.Lock()
	defer s.state.Applying.Unlock()
	if _, ok, err := s.state.Find(want); ok || err != nil || s.inUse() != nil || !s.home.usable() {
		return ok, err
	}
	err := s.withDisk(func(d *disk) error { return s.replay(d, want) })
	if err != nil && !errors.As(err, new(apply.Disproven)) {
		return false, s.unlessLost(err)
	}
	_, ok, err := s.state.Find(want)
	return ok, err
}

// maxReplayed is how many entries one replay applies at most.
const maxReplayed = 3 * apply.MaxStaged

func (s *homes) replay(d *disk, want wire.LogHead) error {
	if err := s.replayBase(d); err != nil {
		return err
	}
	state := s.state.At()
	if state.Seq < d.anchors.get().Seq || state.Head.Size >= want.Size || state.Epoch > s.home.group.Epoch {
		return nil
	}
	var entries [][]byte
	var indexes []uint64
	err := d.commands(d.anchors.get(), func(at wire.Anchor, entry []byte) bool {
		if at.Seq > state.Seq {
			entries, indexes = append(entries, entry), append(indexes, at.Index)
		}
		return uint64(len(entries)) < min(want.Size-state.Head.Size, maxReplayed) // each adds a leaf at least
	})
	if err != nil {
		return err
	}
	// Under a fixed leader this node may have signed entries before their commit.
	leader, err := d.keys.Get(keyLeader)
	withhold := err == nil && len(leader) > 0
	outcomes, err := s.state.Apply(entries,
		apply.Rules{OneEpoch: true, Until: want.Size, Withhold: withhold, Check: apply.EndsAt(want)})
	if len(outcomes) > 0 {
		s.keeper.replayed.Store(max(s.keeper.replayed.Load(), indexes[len(outcomes)-1]))
	}
	return err
}

// replayBase applies the kept entries between the store and the base of a directory's group.
func (s *homes) replayBase(d *disk) error {
	base, err := d.base()
	if err != nil || base.Size <= s.state.At().Head.Size {
		return err
	}
	entries, fork, err := s.state.WalkTail(base, apply.MaxTailBytes, s.state.OwnTail)
	if errors.Is(err, apply.ErrNoTail) || errors.Is(err, apply.ErrLongTail) || err == nil && fork != s.state.At().Head {
		return nil // the state was lost: the sync stream brings it
	} else if err != nil {
		return err
	}
	_, err = s.state.Apply(entries, apply.Rules{Check: apply.EndsAt(base)})
	return err
}
