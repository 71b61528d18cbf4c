// Package archive is what the state machine and its protocols share about retention and
// erasure: the segments that leave the state, the tombstones that stay, and the hooks with
// which a protocol names the keys of a decision. docs/reference/retention.md describes the feature.
package archive

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/internal/base/wire"
	"github.com/deliberd/deliberd/machine"
)

// Segment is a run of the decision log, with the records of the decisions that ended in it.
type Segment struct {
	Number    uint64 // from 1
	First     uint64 // index of its first leaf
	Leaves    []Item
	Decisions []Item // each an encoded [Decision]
}

// Item is a text and its RFC 6962 leaf hash. An item without text is erased, or is a leaf
// that has stayed in the state.
type Item struct {
	Text []byte
	Hash [sha256.Size]byte
}

// ItemOf hashes a text.
func ItemOf(text []byte) Item {
	return Item{text, [sha256.Size]byte(rfc6962.DefaultHasher.HashLeaf(text))}
}

// Archived is the data of the event that logs a segment.
type Archived struct {
	Segment   uint64 `json:"segment"`
	First     uint64 `json:"first"` // leaf
	Leaves    int    `json:"leaves"`
	Decisions int    `json:"decisions"`
	Root      []byte `json:"root"` // RFC 6962, over the leaves and then the decisions

	Content []byte `json:"-"` // the encoded segment, for the node to write
	LastSeq uint64 `json:"-"` // the entry of its last leaf
}

// Describe is what the log says of the segment. Erasing an item does not change it.
func (s *Segment) Describe() Archived {
	tree := (&compact.RangeFactory{Hash: rfc6962.DefaultHasher.HashChildren}).NewEmptyRange(0)
	for _, items := range [][]Item{s.Leaves, s.Decisions} {
		for i := range items {
			_ = tree.Append(items[i].Hash[:], nil) // errs only for a corrupt range
		}
	}
	root, _ := tree.GetRootHash(nil) // errs only for a range that does not begin at 0
	return Archived{Segment: s.Number, First: s.First, Leaves: len(s.Leaves), Decisions: len(s.Decisions), Root: root}
}

// Key is equal for two descriptions only if they are of the same segment.
func (a Archived) Key() string {
	return fmt.Sprintf("%d %d %d %d %x", a.Segment, a.First, a.Leaves, a.Decisions, a.Root)
}

// Matches reports whether a segment is the one that was logged.
func (a Archived) Matches(s *Segment) bool { return s.Describe().Key() == a.Key() }

// Encode writes `number:u64 first:u64`, then the leaves and the decisions, each as `count:u32` and
// items. An item is `length:u32` and its text, or a length of 0 and its hash.
func (s *Segment) Encode() []byte {
	b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, s.Number), s.First)
	for _, items := range [][]Item{s.Leaves, s.Decisions} {
		b = binary.BigEndian.AppendUint32(b, uint32(len(items)))
		for _, item := range items {
			if b = appendField(b, item.Text); len(item.Text) == 0 {
				b = append(b, item.Hash[:]...)
			}
		}
	}
	return b
}

// NumberOf is the number of an encoded segment.
func NumberOf(segment []byte) uint64 { return (&wire.Reader{Left: segment}).U64() }

var errMalformed = errors.New("the segment is malformed")

// DecodeSegment reads what [Segment.Encode] wrote. The result refers to text.
func DecodeSegment(text []byte) (*Segment, error) { return DecodeSegmentOf(text, len(text)) }

// DecodeSegmentOf is [DecodeSegment] for a segment of at most so many items. An item takes ten
// times the memory of its shortest encoding.
func DecodeSegmentOf(text []byte, most int) (*Segment, error) {
	r := &wire.Reader{Left: text}
	s := &Segment{Number: r.U64(), First: r.U64()}
	for _, items := range []*[]Item{&s.Leaves, &s.Decisions} {
		for n := r.U32(); n > 0 && !r.Bad; n-- {
			r.Want(len(s.Leaves)+len(s.Decisions) < most)
			if text := field(r); len(text) > 0 {
				*items = append(*items, ItemOf(text))
			} else {
				*items = append(*items, Item{Hash: r.Digest()})
			}
		}
	}
	if !r.Done() {
		return nil, errMalformed
	}
	return s, nil
}

// Decision is what the state held of one ended decision.
type Decision struct {
	Subject
	Ended machine.Stamp
	Pairs []Pair
}

// Pair is a key of the whole state and its value.
type Pair struct{ Key, Value []byte }

// Encode writes `ended:u64`, then the kind, the id, and each key and value, as `length:u32` and bytes.
func (d *Decision) Encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(d.Ended))
	b = appendField(appendField(b, []byte(d.Kind)), []byte(d.ID))
	for _, p := range d.Pairs {
		b = appendField(appendField(b, p.Key), p.Value)
	}
	return b
}

// DecodeDecision reads what [Decision.Encode] wrote. The result refers to text.
func DecodeDecision(text []byte) (*Decision, error) {
	r := &wire.Reader{Left: text}
	d := &Decision{Ended: machine.Stamp(r.U64()), Subject: Subject{Kind: string(field(r)), ID: string(field(r))}}
	for len(r.Left) > 0 && !r.Bad {
		d.Pairs = append(d.Pairs, Pair{field(r), field(r)})
	}
	if r.Bad {
		return nil, errMalformed
	}
	return d, nil
}

func appendField(b, text []byte) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(text))), text...)
}

func field(r *wire.Reader) []byte {
	if text := r.Bytes(int(r.U32())); text != nil {
		return text
	}
	return []byte{} // an empty value is no absent one
}
