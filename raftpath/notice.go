package raftpath

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// announce tells the other voters that entries are committed, as this node's
// state machine begins to apply them. raft itself would tell them with the
// next entry, or after CommitTimeout. The notice is an AppendEntries without
// entries, the very message raft sends later.
func (x *run) announce(last *raft.Log) {
	term, ok := x.leads()
	if !ok || x.trueCommit(last.Index) < last.Index {
		return
	}
	if time.Since(x.noticed) < noticeEvery && x.attestsEarly() {
		return
	}
	x.noticed = time.Now()
	for _, id := range x.otherVoters() {
		m := &guard.Append{Term: term, Prev: last.Index, PrevTerm: last.Term, Commit: last.Index}
		if x.t.Stopped() {
			return
		}
		// A notice that does not get through is no loss: raft repeats it.
		_ = x.cfg.Host.SendLatest(id, p2p.Notice, x.t.Tagged(wire.EncodeAppend(m)))
	}
}

// noticeEvery is how often commits are announced to followers that do not wait for that. It tells
// one that gets no entries that it lags.
const noticeEvery = 100 * time.Millisecond

// attestsEarly reports whether followers attest each entry as it arrives. They then know that it is
// final about as soon as a notice would tell them that it is committed.
func (x *run) attestsEarly() bool {
	return x.fixedLeader() != "" && x.owner.Resettable() && x.hurried()
}

// takeNotice gives a commit notice to raft.
func (p *Path) takeNotice(from string, frame []byte) error {
	x, frame, err := p.untag(frame)
	if err != nil {
		return nil // of another group, most likely
	}
	if frame[0] != wire.KindAppend {
		return wire.ErrFrame
	}
	m, err := wire.DecodeAppend(frame[1:])
	if err != nil || len(m.Entries) != 0 || m.Prev != m.Commit || m.Prev == 0 {
		return wire.ErrFrame
	}
	if !x.t.Guard.Leader(from, m.Term) {
		return nil // its first append says so, or it does not lead
	}
	p.heardCommit(m.Commit, x.cursor.Load().Index)
	x.t.Serial.Lock()
	defer x.t.Serial.Unlock()
	x.notice(from, m)
	return nil
}

// lagGrace is how long a node may be behind a commit it has heard of and
// still pass for caught up.
const lagGrace = 2 * time.Second

// heardCommit remembers what the leader says is committed: a node whose disk
// takes nothing any more hears of commits and cannot follow them.
func (p *Path) heardCommit(index, applied uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if index <= p.heard {
		return
	}
	p.heard = index
	if p.prunePending(applied); len(p.pending) > 0 && time.Since(p.pending[len(p.pending)-1].at) < lagGrace/20 {
		p.pending[len(p.pending)-1].index = index
	} else {
		p.pending = append(p.pending, commit{index, time.Now()})
	}
}

// commit is a commit index, and about when this node heard of it.
type commit struct {
	index uint64
	at    time.Time
}

// prunePending drops the commits that are applied, and of the overdue ones all but the last.
func (p *Path) prunePending(applied uint64) {
	for len(p.pending) > 0 && p.pending[0].index <= applied || len(p.pending) > 1 && time.Since(p.pending[1].at) > lagGrace {
		p.pending = p.pending[1:]
	}
}

// lags reports whether this node has long been behind a commit it has heard of.
func (p *Path) lags(applied uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.prunePending(applied)
	return len(p.pending) > 0 && time.Since(p.pending[0].at) > lagGrace
}

// early is a notice that came before its entry: the two travel on different
// streams.
type early struct {
	from string
	m    *guard.Append
}

// notice passes a notice on, or keeps it until its entry has come; the caller
// holds serial. What raft answers interests nobody.
func (x *run) notice(from string, m *guard.Append) {
	switch r := x.r; {
	case m.Term != r.CurrentTerm():
	case r.CommitIndex() >= m.Commit: // applied on append, or heard of before
		if term, err := x.termAt(m.Prev); err == nil && term == m.PrevTerm {
			x.told(m.Prev, m.Commit)
		}
	case r.LastIndex() < m.Prev:
		x.early = &early{from, m}
	default:
		_, _ = x.append(from, m, m)
	}
}

// late gives raft a notice whose entry has just come; the caller holds serial.
func (x *run) late() {
	if e := x.early; e != nil && x.r.LastIndex() >= e.m.Prev {
		x.early = nil
		x.notice(e.from, e.m)
	}
}
