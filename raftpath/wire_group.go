package raftpath

import (
	"cmp"
	"encoding/binary"
)

// A Raft group has an order among the groups, and a tag that keeps its messages apart from those of others.

// tag names a group in its directory and in its Raft messages.
type tag [8]byte

func (r *reader) tag() (t tag) {
	copy(t[:], r.take(len(t)))
	return t
}

// plainGroup is a group that changes its voters by a closing entry, without attestation.
type plainGroup struct {
	epoch, base uint64
	voters      []string
}

func (g plainGroup) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, g.epoch), g.base)
	b = binary.AppendUvarint(b, uint64(len(g.voters)))
	for _, id := range g.voters {
		b = appendBytes(b, []byte(id))
	}
	return b
}

func (r *reader) plainGroup() plainGroup {
	g := plainGroup{epoch: r.position(), base: r.position()}
	for n := r.uvarint(maxEntriesAwire); n > 0 && r.err == nil; n-- {
		g.voters = append(g.voters, string(r.bytes()))
	}
	return g
}

// groupID orders the Raft groups of a cluster.
type groupID struct{ Epoch, Generation uint64 }

// compare is negative if g is the earlier group.
func (g groupID) compare(o groupID) int {
	return cmp.Or(cmp.Compare(g.Epoch, o.Epoch), cmp.Compare(g.Generation, o.Generation))
}
