package wire

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"
)

// These records are both stored and sent, so a change to one changes the data format and the protocol.

// Anchor ties Raft's log to the numbered entries: seq entries precede or are at index.
// Raft's own entries take indexes and have no number.
type Anchor struct{ Index, Term, Seq uint64 }

func (a Anchor) Append(b []byte) []byte {
	for _, v := range []uint64{a.Index, a.Term, a.Seq} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return b
}

func (r *Reader) Anchor() Anchor { return Anchor{r.Position(), r.Position(), r.Position()} }

// Near estimates the number of the entry at a later raft index, without reading the log.
// It does not count the first one, which is raft's own after an election.
func (a Anchor) Near(index uint64) uint64 { return a.Seq + max(index, a.Index+1) - a.Index - 1 }

// LogHead is the decision log at the end of an entry.
type LogHead struct {
	Size uint64
	Root [32]byte
}

func (h LogHead) Append(b []byte) []byte {
	return append(binary.BigEndian.AppendUint64(b, h.Size), h.Root[:]...)
}

func (r *Reader) LogHead() (h LogHead) {
	h.Size = r.U64()
	copy(h.Root[:], r.Take(len(h.Root)))
	return h
}

// Link is an entry and the head before it.
type Link struct {
	Seq    uint64
	Before LogHead
	Entry  []byte
}

func (l Link) Append(b []byte) []byte {
	return AppendBytes(l.Before.Append(binary.BigEndian.AppendUint64(b, l.Seq)), l.Entry)
}

func (r *Reader) Link() Link { return Link{r.Position(), r.LogHead(), r.Bytes()} }

// AppendEntry writes an entry but for its index, which follows from its place.
func AppendEntry(b []byte, e *raft.Log) []byte {
	var at int64
	if !e.AppendedAt.IsZero() {
		at = e.AppendedAt.UnixNano()
	}
	b = binary.BigEndian.AppendUint64(b, e.Term)
	b = append(b, byte(e.Type))
	b = binary.BigEndian.AppendUint64(b, uint64(at))
	return AppendBytes(b, e.Data)
}

func (r *Reader) Entry(index uint64) *raft.Log {
	e := &raft.Log{Index: index, Term: r.Position(), Type: raft.LogType(r.byte())}
	if at := int64(r.U64()); at != 0 {
		e.AppendedAt = time.Unix(0, at)
	}
	e.Data = r.Bytes()
	if len(e.Data) > MaxEntryBytes {
		r.fail()
	}
	return e
}
