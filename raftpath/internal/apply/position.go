package apply

import (
	"sort"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Entries have numbers, but voters sign heads of the decision log. These reads translate between the two.

// Position is where a state stands.
type Position struct {
	Seq   uint64
	Stamp machine.Stamp
	Epoch uint64       // 0 unless the Applier is an Inspector
	Head  wire.LogHead // zero unless it is a Checkpointer
}

// LoadPosition reads the position from the state.
func (s *State) LoadPosition() error {
	return s.Store.View(func(tx machine.Tx) error {
		at, err := s.positionOf(tx)
		if err == nil {
			s.set(at)
		}
		return err
	})
}

// FinalPosition is that of the last final entry.
func (s *State) FinalPosition() (at Position, err error) {
	err = s.Store.ViewFinal(func(tx machine.Tx) (err error) {
		at, err = s.positionOf(tx)
		return err
	})
	return at, err
}

// positionOf reads where a state stands.
func (s *State) positionOf(tx machine.Tx) (Position, error) {
	seq, stamp, err := s.Applier.Head(tx)
	if err != nil {
		return Position{}, err
	}
	return s.positionAt(tx, seq, stamp)
}

func (s *State) positionAt(tx machine.Tx, seq uint64, stamp machine.Stamp) (at Position, err error) {
	at = Position{Seq: seq, Stamp: stamp}
	if at.Head, err = s.HeadAt(tx, seq); err == nil && s.Inspector != nil {
		at.Epoch, err = s.Inspector.Epoch(tx)
	}
	return at, err
}

// HeadAt is the decision log's head after an entry; zero if the state does not know it.
func (s *State) HeadAt(tx machine.Tx, seq uint64) (wire.LogHead, error) {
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

// LastWithin is the last entry after which the decision log had at most size leaves.
func (s *State) LastWithin(tx machine.Tx, size uint64) (seq uint64, head wire.LogHead, err error) {
	last, _, err := s.Applier.Head(tx)
	seq = uint64(sort.Search(int(last), func(i int) bool {
		h, failed := s.HeadAt(tx, uint64(i)+1)
		if err == nil {
			err = failed
		}
		return h.Size > size
	}))
	if err != nil {
		return 0, head, err
	}
	head, err = s.HeadAt(tx, seq)
	return seq, head, err
}

// Find is the entry after which this node's log had a head.
func (s *State) Find(head wire.LogHead) (seq uint64, ok bool, err error) {
	err = s.Store.View(func(tx machine.Tx) error {
		var own wire.LogHead
		seq, own, err = s.LastWithin(tx, head.Size)
		ok = own == head
		return err
	})
	return seq, ok, err
}

// Contradicts refuses a base that final state has passed without containing it.
func (s *State) Contradicts(base wire.LogHead) error {
	var own wire.LogHead
	err := s.Store.ViewFinal(func(tx machine.Tx) error {
		at, err := s.positionOf(tx)
		if own = base; err == nil && at.Head.Size >= base.Size {
			_, own, err = s.LastWithin(tx, base.Size)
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

// FinalDiffers reports whether the final state has another head after an entry that it has reached.
func (s *State) FinalDiffers(at Position) bool {
	var own wire.LogHead
	err := s.Store.ViewFinal(func(tx machine.Tx) (err error) {
		own, err = s.HeadAt(tx, at.Seq)
		return err
	})
	return err == nil && at.Seq > 0 && own != at.Head
}

// EndsAt is the check that a batch leads to a head.
func EndsAt(want wire.LogHead) func(machine.Tx, Position) error {
	return func(_ machine.Tx, at Position) error {
		if at.Head == want {
			return nil
		}
		return machine.Refuse(wire.CodeDiverged, "compare the nodes' logs",
			"after entry %d this node computes the decision log %x (size %d), not %x (size %d)",
			at.Seq, at.Head.Root[:8], at.Head.Size, want.Root[:8], want.Size)
	}
}

// NextDue is when time alone has something to do.
func (s *State) NextDue() (at machine.Stamp, ok bool, err error) {
	err = s.Store.View(func(tx machine.Tx) (err error) {
		at, ok, err = s.Applier.Next(tx)
		return err
	})
	return at, ok, err
}
