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

var errLogNeeded = errors.New("the Raft log has signed entries that are not final")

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
	switch {
	case err != nil:
	case m.seq <= x.cursor.Load().seq: // Raft has delivered the entry meanwhile
	case p.needsLog(): // refused before Raft stops, or a leader could restart it again and again
		err = errLogNeeded
	default:
		err = p.reanchor(x, m.anchor)
	}
	if err != nil {
		p.log.Info("this node is behind the leader's log and has not caught up yet", "leader", from, "err", err)
		return refusalReply(machine.Refuse(CodeNotReady, "", "the state could not be fetched"))
	}
	return []byte{replyOK}
}

// reanchor starts Raft again, with an empty log that continues after a unless the log is
// still needed. The node has the state up to a either way, so the offer has succeeded.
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
	var moved bool
	err := p.cfg.Store.Insist(p.ctx, func() error {
		d, err := p.openDisk(p.home.dir)
		if err != nil {
			return err
		}
		moved, err = p.moveUnlessNeeded(d, a)
		return errors.Join(err, d.close())
	})
	if err == nil {
		if !moved {
			p.replayed = x.floor() // no leader may replace what the last run has applied
		}
		err = p.startRaft(false)
	}
	if p.unlessLost(err) != nil && p.ctx.Err() == nil {
		return p.fail(err)
	}
	p.log.Info("caught up with the leader's log", "entry", a.seq, "log_emptied", moved)
	return err
}

// moveUnlessNeeded empties the log of a stopped Raft, and has it continue after a.
//
// The log may have grown until Raft stopped, so only this check is decisive. A log that has
// reached a stays too: a leader may have counted the entries after a toward a majority.
func (p *Path) moveUnlessNeeded(d *disk, a anchor) (moved bool, err error) {
	var at raft.Log
	err = d.logs.GetLog(a.index, &at)
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		return false, err
	}
	reached := err == nil && at.Term == a.term || d.anchors.get().index >= a.index
	if reached || p.needsLog() {
		return false, nil
	}
	if err := p.cfg.Store.Flush(p.ctx); err != nil {
		return false, err
	}
	return true, d.anchors.move(a)
}

// needsLog reports whether Raft's log may hold the only copy on disk of an entry that this node
// has signed: one that is applied and not final, or one that a restart could not replay.
func (p *Path) needsLog() bool {
	p.applying.Lock() // the sync stream applies and finalizes under this lock
	defer p.applying.Unlock()
	at := p.pos.get()
	return at.seq > p.pos.getFinal() || at.head.size < p.Group().Signed
}
