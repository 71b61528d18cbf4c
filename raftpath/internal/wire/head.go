package wire

import (
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// The state records its own position, so that a snapshot says where the log continues.

// Head has the fields of raftpath.Head, which documents them.
type Head struct {
	Generation  uint64
	Index, Term uint64
	Config      []byte
	ConfigIndex uint64
}

// HeadKey is where the state keeps raft's position; the prefix "r/" is raftpath's.
var HeadKey = []byte("r/head")

// IndexOf is the public position of an entry, which is the same on all nodes.
func IndexOf(seq uint64) uint64 {
	if seq == 0 {
		return 0
	}
	return seq + 1
}

// StoredHead depends on nothing that differs between nodes: it is part of signed dumps.
func StoredHead(seq uint64) Head { return Head{Index: IndexOf(seq), Term: 1} }

func (h Head) Encode() []byte {
	b := []byte{1}
	for _, v := range []uint64{h.Generation, h.Index, h.Term, h.ConfigIndex} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return AppendBytes(b, h.Config)
}

func decodeHead(b []byte) (Head, error) {
	r := NewReader(b)
	if r.byte() != 1 {
		r.fail()
	}
	h := Head{Generation: r.U64(), Index: r.Position(), Term: r.Position(), ConfigIndex: r.Position()}
	h.Config = append([]byte(nil), r.Bytes()...)
	if err := r.End(); err != nil {
		return Head{}, fmt.Errorf("raft's head in the state: %w", err)
	}
	return h, nil
}

// ReadHead reads raft's position from the state; the zero Head when nothing
// has been applied.
func ReadHead(tx machine.Tx) (Head, error) {
	b, err := tx.Get(HeadKey)
	if err != nil || b == nil {
		return Head{}, err
	}
	return decodeHead(b)
}

// Configuration is raft's configuration at the head; empty before the first.
func (h Head) Configuration() (raft.Configuration, error) {
	if h.ConfigIndex == 0 {
		return raft.Configuration{}, nil
	}
	return decodeConfiguration(h.Config)
}
