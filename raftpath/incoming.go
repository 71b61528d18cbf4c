package raftpath

import (
	"bytes"
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// serveRaft serves one stream of the raft plane.
func (p *Path) serveRaft(_ context.Context, s *p2p.Stream) error {
	return transport.AnswerWith(p.ctx, p.cfg.Timing.RPC, p.receive, s)
}

// receive decodes and checks one message and returns what is left to do in
// its turn.
func (p *Path) receive(from string, frame []byte) func() []byte {
	refuse := func(err error) func() []byte { return func() []byte { return wire.RefusalReply(err) } }
	run, frame, err := p.untag(frame)
	if err != nil {
		return refuse(err)
	}
	t := run.t
	switch frame[0] {
	case wire.KindAppend:
		m, err := wire.DecodeAppend(frame[1:])
		if err == nil {
			err = t.Guard.CheckLeader(from, m.Term)
		}
		if err != nil {
			return refuse(err)
		}
		return run.hearing(m.Term, func() []byte { return run.takeAppend(from, m) })
	case wire.KindVote:
		m, err := wire.DecodeVote(frame[1:])
		if err == nil {
			err = t.Guard.Voter(from)
		}
		if err == nil && run.bars(from) {
			err = machine.Refuse(guard.CodeNotLed, "", "node %s may not stand so soon after a reset", from)
		}
		if err != nil {
			return refuse(err)
		}
		return func() []byte {
			run.forgetWinner()
			return t.TakeVote(from, m)
		}
	case wire.KindOffer:
		m, err := wire.DecodeOffer(frame[1:])
		if err == nil {
			err = t.Guard.CheckLeader(from, m.Term)
		}
		if err != nil {
			return refuse(err)
		}
		return func() []byte { return p.takeOffer(run, from, m) }
	}
	return refuse(wire.ErrFrame)
}

// untag takes the group's tag off the end of a frame, which is not empty then.
func (p *Path) untag(frame []byte) (*run, []byte, error) {
	end := len(frame) - len(wire.Tag{})
	if end < 1 {
		return nil, nil, wire.ErrFrame
	}
	x, err := p.inGroup(wire.NewReader(frame[end:]))
	return x, frame[:end], err
}

func (x *run) takeAppend(from string, m *guard.Append) []byte {
	t := x.t
	if f := t.Beat.Load(); f != nil && m.Prev == 0 && len(m.Entries) == 0 && m.Commit == 0 {
		return t.BeatFast(*f, from, m)
	}
	t.Serial.Lock()
	defer t.Serial.Unlock()
	given := x.fit(m)
	if err := x.admitEntries(from, given); err != nil {
		return wire.RefusalReply(err)
	}
	if m.Term >= x.r.CurrentTerm() { // a deposed leader may well have other entries: raft tells it the term
		if err := x.keepsApplied(from, given); err != nil {
			return wire.RefusalReply(err)
		}
	}
	r, err := x.append(from, x.unapplied(given), given)
	if err != nil {
		return wire.RefusalReply(err)
	}
	if len(m.Entries) > 0 {
		x.late()
	}
	return wire.EncodeAppendReply(r)
}

// fit cuts off a message what lies before this node's anchor. All of that is
// committed, so every leader holds the same. raft would only say that it does not
// find it, and the leader would look for a common entry further back, for ever.
// Nothing lies before a group's first anchor, the only one of term 1. A leader with a log of data
// format 2 has other entries there. Raft must turn it back, until it offers its own anchor.
func (x *run) fit(m *guard.Append) *guard.Append {
	a := x.disk.Anchors.Get()
	if m.Prev >= a.Index || m.Prev == 0 && (a.Term == 1 || len(m.Entries) == 0) {
		return m
	}
	if a.Term == 1 {
		return &guard.Append{Term: m.Term, Prev: m.Prev, PrevTerm: m.PrevTerm}
	}
	given, known := *m, a.Index-m.Prev // the last one known is at the anchor
	given.Prev, given.PrevTerm = a.Index, a.Term
	switch {
	case uint64(len(m.Entries)) < known:
		given.Entries, given.Commit = nil, min(m.Commit, a.Index)
	case m.Entries[known-1].Term != a.Term:
		return m // no leader's: raft refuses it
	default:
		given.Entries = m.Entries[known:]
	}
	return &given
}

// keepsApplied refuses entries in place of others that this node has applied: its
// state would be nobody else's. No leader has such entries unless voters lie, or one
// has voted twice because two processes run under its identity.
func (x *run) keepsApplied(from string, m *guard.Append) error {
	applied := x.kept()
	for _, e := range m.Entries {
		if e.Index > applied {
			return nil
		}
		var held raft.Log
		err := x.disk.Logs.GetLog(e.Index, &held)
		if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
		if err == nil && (held.Term != e.Term || held.Type != e.Type || !bytes.Equal(held.Data, e.Data)) {
			x.forked.Do(func() {
				x.log.Error("a leader has other entries than this node has applied: this node does not follow it",
					"leader", from, "index", e.Index)
			})
			return machine.Refuse(CodeDiverged, "see with `deliberd status` which nodes differ, and whether one runs twice", "this node has applied another entry %d than node %s has", e.Index, from)
		}
	}
	return nil
}

// unapplied is a message without the entries that this node has applied from the sync stream.
// Their timestamps are not judged again: cluster time may have been set back since.
func (x *run) unapplied(m *guard.Append) *guard.Append {
	rest, applied := *m, x.state.At().Seq
	if m.Prev > x.r.LastIndex() { // Raft takes none of them, and tells the leader where its log ends
		rest.Entries = nil
		return &rest
	} else if applied <= x.cursor.Load().Seq {
		return m
	}
	seq, err := x.seqAt(m.Prev)
	for ; err == nil && seq < applied && len(rest.Entries) > 0; rest.Entries = rest.Entries[1:] {
		if e := rest.Entries[0]; e.Type == raft.LogCommand && e.Index > x.cursor.Load().Index {
			seq++
		}
	}
	return &rest
}
