package wire

import (
	"cmp"
	"encoding/binary"
)

// A Raft group has an order among the groups, and a tag that keeps its messages apart from those of others.

// Tag names a group in its directory and in its Raft messages.
type Tag [8]byte

func (r *Reader) Tag() (t Tag) {
	copy(t[:], r.Take(len(t)))
	return t
}

// PlainGroup is a group that changes its voters by a closing entry, without attestation.
type PlainGroup struct {
	Epoch, Base uint64
	Voters      []string
}

func (g PlainGroup) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, g.Epoch), g.Base)
	b = binary.AppendUvarint(b, uint64(len(g.Voters)))
	for _, id := range g.Voters {
		b = AppendBytes(b, []byte(id))
	}
	return b
}

func (r *Reader) PlainGroup() PlainGroup {
	g := PlainGroup{Epoch: r.Position(), Base: r.Position()}
	for n := r.Uvarint(maxEntriesAwire); n > 0 && r.Err == nil; n-- {
		g.Voters = append(g.Voters, string(r.Bytes()))
	}
	return g
}

// GroupID orders the Raft groups of a cluster.
type GroupID struct{ Epoch, Generation uint64 }

// Compare is negative if g is the earlier group.
func (g GroupID) Compare(o GroupID) int {
	return cmp.Or(cmp.Compare(g.Epoch, o.Epoch), cmp.Compare(g.Generation, o.Generation))
}
