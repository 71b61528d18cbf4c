package raftpath

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"
)

// These records are both stored and sent, so a change to one changes the data format and the protocol.

// anchor ties Raft's log to the numbered entries: seq entries precede or are at index.
// Raft's own entries take indexes and have no number.
type anchor struct{ index, term, seq uint64 }

func (a anchor) append(b []byte) []byte {
	for _, v := range []uint64{a.index, a.term, a.seq} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return b
}

func (r *reader) anchor() anchor { return anchor{r.position(), r.position(), r.position()} }

// near estimates the number of the entry at a later raft index, without reading the log.
// It does not count the first one, which is raft's own after an election.
func (a anchor) near(index uint64) uint64 { return a.seq + max(index, a.index+1) - a.index - 1 }

// logHead is the decision log at the end of an entry.
type logHead struct {
	size uint64
	root [32]byte
}

func (h logHead) append(b []byte) []byte {
	return append(binary.BigEndian.AppendUint64(b, h.size), h.root[:]...)
}

func (r *reader) logHead() (h logHead) {
	h.size = r.u64()
	copy(h.root[:], r.take(len(h.root)))
	return h
}

// link is an entry and the head before it.
type link struct {
	seq    uint64
	before logHead
	entry  []byte
}

func (l link) append(b []byte) []byte {
	return appendBytes(l.before.append(binary.BigEndian.AppendUint64(b, l.seq)), l.entry)
}

func (r *reader) link() link { return link{r.position(), r.logHead(), r.bytes()} }

// appendEntry writes an entry but for its index, which follows from its place.
func appendEntry(b []byte, e *raft.Log) []byte {
	var at int64
	if !e.AppendedAt.IsZero() {
		at = e.AppendedAt.UnixNano()
	}
	b = binary.BigEndian.AppendUint64(b, e.Term)
	b = append(b, byte(e.Type))
	b = binary.BigEndian.AppendUint64(b, uint64(at))
	return appendBytes(b, e.Data)
}

func (r *reader) entry(index uint64) *raft.Log {
	e := &raft.Log{Index: index, Term: r.position(), Type: raft.LogType(r.byte())}
	if at := int64(r.u64()); at != 0 {
		e.AppendedAt = time.Unix(0, at)
	}
	e.Data = r.bytes()
	if len(e.Data) > maxEntryBytes {
		r.fail()
	}
	return e
}
