package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/transparency-dev/merkle/compact"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// The types of the records that stand in for leaves whose text has left the state. Such a
// record is no leaf itself. It has the index, entry and timestamp of the last leaf that it
// stands for, and a [Gap] as its data.
const (
	ArchivedRecord = "archived"
	ErasedRecord   = "erased"
)

// Gap is a run of archived leaves, or one erased leaf.
type Gap struct {
	First   uint64 `json:"first"`
	Hashes  []byte `json:"hashes"`            // of the fewest subtrees that cover it, 32 bytes each
	Segment uint64 `json:"segment,omitempty"` // that holds the texts
	Erasure uint64 `json:"erasure,omitempty"`
	Seq     uint64 `json:"seq,omitempty"` // the entry that erased it, unless it was archived by then
}

// Gap reports whether a record stands in for leaves, and for which.
func (r Record) Gap() (g Gap, is bool) {
	if r.Type != ArchivedRecord && r.Type != ErasedRecord {
		return g, false
	}
	err := json.Unmarshal(r.Data, &g)
	return g, err == nil
}

// Archived refuses with archived if the record stands in for archived leaves.
func (r Record) Archived() error {
	if g, is := r.Gap(); is && r.Type == ArchivedRecord {
		return archive.InSegment(g.Segment, fmt.Sprintf("the log from leaf %d to %d", g.First, r.Index))
	}
	return nil
}

// isGap tells by a stored record's text, which is canonical and so ends with its type.
func isGap(text []byte) bool {
	return bytes.HasSuffix(text, []byte(`,"type":"`+ArchivedRecord+`"}`)) || bytes.HasSuffix(text, []byte(`,"type":"`+ErasedRecord+`"}`))
}

// putGap stores a gap that ends with the leaf last.
func putGap(tx machine.Tx, recordType string, last Record, g Gap) error {
	last.Type, last.Data, last.Subject, last.To, last.Restricted = recordType, canon.MustMarshal(g), "", nil, false
	text, err := last.encodeIn(nil)
	if err != nil {
		return err
	}
	return tx.Put(seqKey(nsRecord, last.Index), text)
}

// subtrees visits the roots that a stored gap lists.
func subtrees(text []byte, visit func(compact.NodeID, []byte) error) error {
	var r Record
	if err := json.Unmarshal(text, &r); err != nil {
		return err
	}
	g, _ := r.Gap()
	ids := compact.RangeNodes(g.First, max(g.First, r.Index+1), nil)
	if len(ids) == 0 || len(g.Hashes) != sha256.Size*len(ids) {
		return fmt.Errorf("the gap that ends at leaf %d is malformed", r.Index)
	}
	for i, hash := range slices.Collect(slices.Chunk(g.Hashes, sha256.Size)) {
		if err := visit(ids[i], hash); err != nil {
			return err
		}
	}
	return nil
}

// missingNode says why the state lacks a node of the tree.
func missingNode(tx machine.Tx, id compact.NodeID) error {
	first, _ := id.Coverage()
	var archived error
	err := Records(tx, first, func(r Record) (bool, error) {
		archived = r.Archived()
		return false, nil
	})
	if err != nil {
		return err
	} else if archived != nil {
		return archived
	}
	return machine.Refuse(machine.CodeOutOfRange, "ask for a size up to the log's", "the log does not reach node %d/%d", id.Level, id.Index)
}

// checkpointOfSize finds the end of an entry by the size of the log. Checkpoints are never archived.
func checkpointOfSize(tx machine.Tx, size uint64) (c machine.Checkpoint, ok bool, err error) {
	head, err := ReadHead(tx)
	for low, high := uint64(0), head.Seq+1; low < high && err == nil; {
		middle := low + (high-low)/2
		if c, _, err = CheckpointAt(tx, middle); c.Size == size {
			return c, true, err
		} else if c.Size < size {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return c, false, err
}
