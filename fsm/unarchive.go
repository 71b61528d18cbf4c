package fsm

import (
	"errors"

	"github.com/transparency-dev/merkle/compact"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// Unarchived is a state with encoded segments put back in memory, for reading. The caller has
// checked that they are the ones that the state has logged.
func Unarchived(state machine.Tx, segments ...[]byte) (machine.Tx, error) {
	tx := newOverlay(state)
	for _, text := range segments {
		s, err := archive.DecodeSegment(text)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(putLeaves(tx, s), putDecisions(tx, s)); err != nil {
			return nil, err
		}
	}
	return tx, nil
}

func putLeaves(tx *overlay, s *archive.Segment) error {
	if _, err := rangeOf(s.First, s.Leaves, func(id compact.NodeID, hash []byte) { tx.set(string(nodeKey(id)), hash) }); err != nil {
		return err
	}
	for i, leaf := range s.Leaves {
		index := s.First + uint64(i)
		if leaf.Text != nil {
			tx.set(string(seqKey(nsRecord, index)), leaf.Text)
			continue
		}
		var stored Record
		if err := Records(tx.base, index, func(r Record) (bool, error) { stored = r; return false, nil }); err != nil {
			return err
		}
		if stored.Type != ArchivedRecord { // it has stayed in the state
			continue
		}
		stored.Index = index // the file alone has lost its text, and with it the exact entry and time
		if err := putGap(tx, ErasedRecord, stored, Gap{First: index, Hashes: leaf.Hash[:]}); err != nil {
			return err
		}
	}
	return nil
}

func putDecisions(tx *overlay, s *archive.Segment) error {
	for _, item := range s.Decisions {
		if item.Text == nil {
			continue
		}
		d, err := archive.DecodeDecision(item.Text)
		if err != nil {
			return err
		}
		for _, p := range d.Pairs {
			tx.set(string(p.Key), p.Value)
		}
	}
	return nil
}
