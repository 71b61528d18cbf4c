package raftpath

import (
	"errors"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The store has only final entries, so a restart applies the later ones again from the tails and Raft's log.

// Replay applies Raft's log up to a head, and reports whether the state has that head now. The caller holds life.
func (s *homes) Replay(want wire.LogHead) (bool, error) {
	s.state.applying.Lock()
	defer s.state.applying.Unlock()
	if _, ok, err := s.state.find(want); ok || err != nil || s.inUse() != nil || !s.home.usable() {
		return ok, err
	}
	err := s.withDisk(func(d *disk) error { return s.replay(d, want) })
	if err != nil && !errors.As(err, new(disproven)) {
		return false, s.unlessLost(err)
	}
	_, ok, err := s.state.find(want)
	return ok, err
}

// maxReplayed is how many entries one replay applies at most.
const maxReplayed = 3 * maxStaged

func (s *homes) replay(d *disk, want wire.LogHead) error {
	if err := s.replayBase(d); err != nil {
		return err
	}
	state := s.state.get()
	if state.seq < d.anchors.get().Seq || state.head.Size >= want.Size || state.epoch > s.home.group.Epoch {
		return nil
	}
	var entries [][]byte
	var indexes []uint64
	err := d.commands(d.anchors.get(), func(at wire.Anchor, entry []byte) bool {
		if at.Seq > state.seq {
			entries, indexes = append(entries, entry), append(indexes, at.Index)
		}
		return uint64(len(entries)) < min(want.Size-state.head.Size, maxReplayed) // each adds a leaf at least
	})
	if err != nil {
		return err
	}
	// Under a fixed leader this node may have signed entries before their commit.
	leader, err := d.keys.Get(keyLeader)
	withhold := err == nil && len(leader) > 0
	outcomes, err := s.state.apply(entries,
		applyRules{oneEpoch: true, until: want.Size, withhold: withhold, check: endsAt(want)})
	if len(outcomes) > 0 {
		s.keeper.replayed.Store(max(s.keeper.replayed.Load(), indexes[len(outcomes)-1]))
	}
	return err
}

// replayBase applies the kept entries between the store and the base of a directory's group.
func (s *homes) replayBase(d *disk) error {
	base, err := d.base()
	if err != nil || base.Size <= s.state.get().head.Size {
		return err
	}
	entries, fork, err := s.state.walkTail(base, maxTailBytes, s.state.ownTail)
	if errors.Is(err, errNoTail) || errors.Is(err, errLongTail) || err == nil && fork != s.state.get().head {
		return nil // the state was lost: the sync stream brings it
	} else if err != nil {
		return err
	}
	_, err = s.state.apply(entries, applyRules{check: endsAt(base)})
	return err
}
