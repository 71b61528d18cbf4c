package raftpath

import (
	"sort"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Entries have numbers, but voters sign heads of the decision log. These reads translate between the two.

// position is where a state stands.
type position struct {
	seq   uint64
	stamp machine.Stamp
	epoch uint64       // 0 unless the Applier is an Inspector
	head  wire.LogHead // zero unless it is a Checkpointer
}

// loadPosition reads the position from the state.
func (s *appliedState) loadPosition() error {
	return s.Store.View(func(tx machine.Tx) error {
		at, err := s.positionOf(tx)
		if err == nil {
			s.set(at)
		}
		return err
	})
}

// finalPosition is that of the last final entry.
func (s *appliedState) finalPosition() (at position, err error) {
	err = s.Store.ViewFinal(func(tx machine.Tx) (err error) {
		at, err = s.positionOf(tx)
		return err
	})
	return at, err
}

// positionOf reads where a state stands.
func (s *appliedState) positionOf(tx machine.Tx) (position, error) {
	seq, stamp, err := s.Applier.Head(tx)
	if err != nil {
		return position{}, err
	}
	return s.positionAt(tx, seq, stamp)
}

func (s *appliedState) positionAt(tx machine.Tx, seq uint64, stamp machine.Stamp) (at position, err error) {
	at = position{seq: seq, stamp: stamp}
	if at.head, err = s.headAt(tx, seq); err == nil && s.inspector != nil {
		at.epoch, err = s.inspector.Epoch(tx)
	}
	return at, err
}

// headAt is the decision log's head after an entry; zero if the state does not know it.
func (s *appliedState) headAt(tx machine.Tx, seq uint64) (wire.LogHead, error) {
	source, ok := s.Applier.(checkpointer)
	if !ok {
		return wire.LogHead{}, nil
	}
	c, found, err := source.CheckpointAt(tx, seq)
	if err != nil || !found {
		return wire.LogHead{}, err
	}
	return wire.LogHead{Size: c.Size, Root: c.Root}, nil
}

// lastWithin is the last entry after which the decision log had at most size leaves.
func (s *appliedState) lastWithin(tx machine.Tx, size uint64) (seq uint64, head wire.LogHead, err error) {
	last, _, err := s.Applier.Head(tx)
	seq = uint64(sort.Search(int(last), func(i int) bool {
		h, failed := s.headAt(tx, uint64(i)+1)
		if err == nil {
			err = failed
		}
		return h.Size > size
	}))
	if err != nil {
		return 0, head, err
	}
	head, err = s.headAt(tx, seq)
	return seq, head, err
}

// find is the entry after which this node's log had a head.
func (s *appliedState) find(head wire.LogHead) (seq uint64, ok bool, err error) {
	err = s.Store.View(func(tx machine.Tx) error {
		var own wire.LogHead
		seq, own, err = s.lastWithin(tx, head.Size)
		ok = own == head
		return err
	})
	return seq, ok, err
}

// contradicts refuses a base that final state has passed without containing it.
func (s *appliedState) contradicts(base wire.LogHead) error {
	var own wire.LogHead
	err := s.Store.ViewFinal(func(tx machine.Tx) error {
		at, err := s.positionOf(tx)
		if own = base; err == nil && at.head.Size >= base.Size {
			_, own, err = s.lastWithin(tx, base.Size)
		}
		return err
	})
	if err == nil && own != base {
		err = machine.Refuse(wire.CodeContradicted,
			"the node needs the signed state of the others: see `deliberd help recovery`",
			"a quorum continues from another log than this node has stored, at %d leaves", base.Size)
	}
	return err
}

// finalDiffers reports whether the final state has another head after an entry that it has reached.
func (s *appliedState) finalDiffers(at position) bool {
	var own wire.LogHead
	err := s.Store.ViewFinal(func(tx machine.Tx) (err error) {
		own, err = s.headAt(tx, at.seq)
		return err
	})
	return err == nil && at.seq > 0 && own != at.head
}

// endsAt is the check that a batch leads to a head.
func endsAt(want wire.LogHead) func(machine.Tx, position) error {
	return func(_ machine.Tx, at position) error {
		if at.head == want {
			return nil
		}
		return machine.Refuse(wire.CodeDiverged, "compare the nodes' logs",
			"after entry %d this node computes the decision log %x (size %d), not %x (size %d)",
			at.seq, at.head.Root[:8], at.head.Size, want.Root[:8], want.Size)
	}
}

// nextDue is when time alone has something to do.
func (s *appliedState) nextDue() (at machine.Stamp, ok bool, err error) {
	err = s.Store.View(func(tx machine.Tx) (err error) {
		at, ok, err = s.Applier.Next(tx)
		return err
	})
	return at, ok, err
}
