package raftpath

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These are the public ways to read and advance the position. Package apply does the work.

// Head is the state's position, with the present group.
func (p *Path) Head() Head {
	h, g := Head(wire.StoredHead(p.state.At().Seq)), p.Group()
	if h.Generation = g.Generation; len(g.Voters) > 0 {
		h.Config, h.ConfigIndex = raft.EncodeConfiguration(wire.ConfigurationOf(g.Voters)), p.base.Load()+1
	}
	return h
}

// Applied is the number and stamp of the last applied entry.
func (p *Path) Applied() (seq uint64, stamp machine.Stamp) {
	at := p.state.At()
	return at.Seq, at.Stamp
}

// WaitApplied returns when entry number seq is applied here and committed, or with ctx's error.
func (p *Path) WaitApplied(ctx context.Context, seq uint64) error { return p.state.Wait(ctx, seq, 0) }

// ReadHead reads raft's position from the state; the zero Head when nothing
// has been applied.
func ReadHead(tx machine.Tx) (Head, error) {
	head, err := wire.ReadHead(tx)
	return Head(head), err
}

// Finalize says that the first size leaves of this node's decision log are attested. Their
// entries can no longer be revoked, and are written to disk in the background. It calls
// [Config].OnFinal, and may wait for a call of [Config].OnApplied to end.
func (p *Path) Finalize(size uint64) {
	p.state.Finalize(size)
}

// Tail returns the applied entries from number from on. It refuses with [CodeCompacted]
// if they are no longer kept.
func (p *Path) Tail(from uint64) (entries [][]byte, err error) {
	return p.state.Tail(from)
}
