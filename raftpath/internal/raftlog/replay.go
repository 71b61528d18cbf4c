package raftlog

import (
	"errors"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The store has only final entries, so a restart applies the later ones again from the tails and Raft's log.

// Replay applies Raft's log up to a head, and reports whether the state has that head now. The caller holds life.
func (s *Homes) Replay(want wire.LogHead) (bool, error) {
	s.State.Applying.Lock()
	defer s.State.Applying.Unlock()
	if _, ok, err := s.State.Find(want); ok || err != nil || s.InUse() != nil || !s.home.Usable() {
		return ok, err
	}
	err := s.WithDisk(func(d *Disk) error { return s.replay(d, want) })
	if err != nil && !errors.As(err, new(apply.Disproven)) {
		return false, s.UnlessLost(err)
	}
	_, ok, err := s.State.Find(want)
	return ok, err
}

// maxReplayed is how many entries one replay applies at most.
const maxReplayed = 3 * apply.MaxStaged

func (s *Homes) replay(d *Disk, want wire.LogHead) error {
	if err := s.replayBase(d); err != nil {
		return err
	}
	state := s.State.At()
	if state.Seq < d.Anchors.Get().Seq || state.Head.Size >= want.Size || state.Epoch > s.home.Group.Epoch {
		return nil
	}
	var entries [][]byte
	var indexes []uint64
	err := d.Commands(d.Anchors.Get(), func(at wire.Anchor, entry []byte) bool {
		if at.Seq > state.Seq {
			entries, indexes = append(entries, entry), append(indexes, at.Index)
		}
		return uint64(len(entries)) < min(want.Size-state.Head.Size, maxReplayed) // each adds a leaf at least
	})
	if err != nil {
		return err
	}
	// Under a fixed leader this node may have signed entries before their commit.
	leader, err := d.Keys.Get(keyLeader)
	withhold := err == nil && len(leader) > 0
	outcomes, err := s.State.Apply(entries,
		apply.Rules{OneEpoch: true, Until: want.Size, Withhold: withhold, Check: apply.EndsAt(want)})
	if len(outcomes) > 0 {
		s.Keeper.replayed.Store(max(s.Keeper.replayed.Load(), indexes[len(outcomes)-1]))
	}
	return err
}

// replayBase applies the kept entries between the store and the base of a directory's group.
func (s *Homes) replayBase(d *Disk) error {
	base, err := d.base()
	if err != nil || base.Size <= s.State.At().Head.Size {
		return err
	}
	entries, fork, err := s.State.WalkTail(base, apply.MaxTailBytes, s.State.OwnTail)
	if errors.Is(err, apply.ErrNoTail) || errors.Is(err, apply.ErrLongTail) || err == nil && fork != s.State.At().Head {
		return nil // the state was lost: the sync stream brings it
	} else if err != nil {
		return err
	}
	_, err = s.State.Apply(entries, apply.Rules{Check: apply.EndsAt(base)})
	return err
}
