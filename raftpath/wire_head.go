package raftpath

import (
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// The state records its own position, so that a snapshot says where the log continues.

// stateHead has the fields of raftpath.Head, which documents them.
type stateHead struct {
	Generation  uint64
	Index, Term uint64
	Config      []byte
	ConfigIndex uint64
}

// headKey is where the state keeps raft's position; the prefix "r/" is raftpath's.
var headKey = []byte("r/head")

// indexOf is the public position of an entry, which is the same on all nodes.
func indexOf(seq uint64) uint64 {
	if seq == 0 {
		return 0
	}
	return seq + 1
}

// storedHead depends on nothing that differs between nodes: it is part of signed dumps.
func storedHead(seq uint64) stateHead { return stateHead{Index: indexOf(seq), Term: 1} }

func (h stateHead) encode() []byte {
	b := []byte{1}
	for _, v := range []uint64{h.Generation, h.Index, h.Term, h.ConfigIndex} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return appendBytes(b, h.Config)
}

func decodeHead(b []byte) (stateHead, error) {
	r := newReader(b)
	if r.byte() != 1 {
		r.fail()
	}
	h := stateHead{Generation: r.u64(), Index: r.position(), Term: r.position(), ConfigIndex: r.position()}
	h.Config = append([]byte(nil), r.bytes()...)
	if err := r.end(); err != nil {
		return stateHead{}, fmt.Errorf("raft's head in the state: %w", err)
	}
	return h, nil
}

// readHead reads raft's position from the state; the zero stateHead when nothing
// has been applied.
func readHead(tx machine.Tx) (stateHead, error) {
	b, err := tx.Get(headKey)
	if err != nil || b == nil {
		return stateHead{}, err
	}
	return decodeHead(b)
}

// configuration is raft's configuration at the head; empty before the first.
func (h stateHead) configuration() (raft.Configuration, error) {
	if h.ConfigIndex == 0 {
		return raft.Configuration{}, nil
	}
	return decodeConfiguration(h.Config)
}
