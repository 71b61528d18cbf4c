package raftpath

import (
	"context"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// offer is InstallSnapshot without data: "I lead in this term, and my log continues after
// this anchor".
type offer struct {
	term uint64
	anchor
}

// InstallSnapshot implements raft.Transport by an offer.
func (t *transport) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	b, err := io.ReadAll(data)
	r := &reader{b: b}
	m := offer{a.Term, anchor{a.LastLogIndex, a.LastLogTerm, r.position()}}
	if err = errors.Join(err, r.end()); err != nil {
		return err
	}
	if _, err := t.call(string(id), m.encode(), t.offered); err != nil {
		return err
	}
	*resp = raft.InstallSnapshotResponse{RPCHeader: header(string(id)), Term: a.Term, Success: true}
	return nil
}

// takeOffer answers once this node's log continues after the leader's anchor. The state
// up to there comes over the sync stream first, with its proof. Where Raft has those
// entries is the leader's word: if it lies, this node computes a log that no quorum signs.
func (p *Path) takeOffer(x *run, from string, m offer) []byte {
	if !x.t.guard.Leader(from, m.term) || m.term < x.r.CurrentTerm() {
		return refusalReply(machine.Refuse(CodeNotReady, "", "the offer is of term %d, in which this node follows another", m.term))
	}
	if term, err := x.termAt(m.index); m.index <= x.disk.anchors.get().index || err == nil && term == m.anchor.term {
		return []byte{replyOK}
	}
	if m.index <= x.kept() || m.seq <= x.cursor.Load().seq {
		return refusalReply(machine.Refuse(CodeDiverged, "", "this node has applied entry %d at another place", m.seq))
	}
	ctx, cancel := context.WithTimeout(x.t.ctx, p.cfg.Timing.CatchUp)
	defer cancel()
	p.offered.Store(m.seq)
	defer p.offered.Store(0)
	p.wakeFollower()
	err := p.pos.wait(ctx, 0, m.seq)
	if err == nil {
		err = p.cfg.Store.Flush(ctx)
	}
	if err == nil {
		err = p.reanchor(x, m.anchor)
	}
	if err != nil {
		p.log.Info("this node is behind the leader's log and has not caught up yet", "leader", from, "err", err)
		return refusalReply(machine.Refuse(CodeNotReady, "", "the state could not be fetched"))
	}
	return []byte{replyOK}
}

// reanchor starts raft again with an empty log that continues after a.
func (p *Path) reanchor(x *run, a anchor) error {
	p.life.Lock()
	defer p.life.Unlock()
	if p.running() != x {
		return errStopped
	}
	p.hear(x.leader(), a.seq)
	if err := p.stopRaft(); err != nil {
		return p.fail(err)
	}
	err := p.cfg.Store.Insist(p.ctx, func() error {
		d, err := p.openDisk(p.home.dir)
		if err != nil {
			return err
		}
		return errors.Join(d.anchors.move(a), d.close())
	})
	if err == nil {
		err = p.startRaft(false)
	}
	if p.unlessLost(err) != nil && p.ctx.Err() == nil {
		return p.fail(err)
	}
	p.log.Info("caught up with the leader's log", "entry", a.seq)
	return err
}
