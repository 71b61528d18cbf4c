package raftpath

import (
	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
)

// A follower's window: the entries that it holds and has not yet both applied and seen attested.
// It bounds Raft's log above the attested head, and so what Raft loads at one commit. It is
// twice what a leader proposes: see [apply.State.Backlog].
const (
	windowEntries = 2 * apply.MaxStaged
	windowBytes   = 2 * apply.MaxUnattestedBytes
)

var errWindowFull = machine.Refuse(machine.CodeBusy, "send the entries again when more is attested", "this node holds too many entries that are not attested")

// resettable reports whether the voters can replace their leader by a reset. Elsewhere a
// leader is trusted, because refusing its entries could stop the cluster for good.
func (p *Path) resettable() bool {
	if !p.cfg.Provisional || p.cfg.Prover == nil || len(p.Group().Voters) < 4 {
		return false
	}
	signer, ok := p.cfg.Prover.(interface{ Unsigned() bool })
	return !ok || !signer.Unsigned()
}

// admitEntries refuses the entries of an append that this follower cannot hold. The
// caller holds the transport's serial lock.
func (x *run) admitEntries(from string, m *guard.Append) error {
	if len(m.Entries) == 0 {
		return nil
	}
	if err := x.makeRoom(m.Entries); err != nil {
		return err
	}
	if !x.owner.Resettable() || m.Term < x.r.CurrentTerm() || m.Prev > x.r.LastIndex() { // Raft refuses the last two
		return nil
	}
	if err := x.refuseExcess(from); err != nil {
		return err
	}
	if err := x.window.update(x); err != nil {
		return err
	}
	known, fitting := x.window.fit(m, x.state.Unattested())
	x.senders.note(from, m.Term, m.Entries[known:fitting])
	if fitting == len(m.Entries) {
		return nil
	}
	return x.takeFirst(from, m, fitting)
}

// takeFirst gives Raft the first n entries of an append and their commit index, and refuses
// the rest. All followers then stop at the same entry, which they can attest.
func (x *run) takeFirst(from string, m *guard.Append, n int) error {
	first := *m
	first.Entries, first.Commit = m.Entries[:n], min(m.Commit, m.Prev+uint64(n))
	if err := x.keepsApplied(from, &first); err != nil {
		return err
	}
	r, err := x.append(from, &first, &first)
	if err != nil || !r.Success { // Raft refuses the whole append too, and tells the leader where its log ends
		return err
	}
	return errWindowFull
}

// window mirrors the entries that Raft's log has and Raft has not delivered. The transport's
// serial lock guards it.
type window struct {
	opened bool
	after  uint64 // the Raft index before slots[0]
	slots  []slot
}

type slot struct {
	term    uint64
	bytes   int
	applied bool // before Raft started
}

func (w *window) last() uint64 { return w.after + uint64(len(w.slots)) }

// update drops what Raft has delivered or replaced, and adds what it has appended.
func (w *window) update(x *run) error {
	at := *x.cursor.Load()
	w.slots, w.after = w.slots[min(at.Index-w.after, uint64(len(w.slots))):], at.Index
	for len(w.slots) > 0 {
		if term, err := x.termAt(w.last()); err == nil && term == w.slots[len(w.slots)-1].term {
			break
		}
		w.slots = w.slots[:len(w.slots)-1]
	}
	for state := x.state.At().Seq; w.last() < x.r.LastIndex(); {
		var l raft.Log
		if err := x.disk.Logs.GetLog(w.last()+1, &l); err != nil {
			return err
		}
		w.slots = append(w.slots, slot{l.Term, len(l.Data), !w.opened && at.Seq < state})
		if l.Type == raft.LogCommand {
			at.Seq++
		}
	}
	w.opened = true
	return nil
}

// fit returns how many leading entries of an append the log has already, and how many it
// has room for, those included. used is what is applied and not attested.
func (w *window) fit(m *guard.Append, used apply.Usage) (known, fitting int) {
	for known < len(m.Entries) && w.has(m.Entries[known]) {
		known++
	}
	for i, s := range w.slots {
		if w.after+uint64(i) < m.Prev+uint64(known) && !s.applied { // the new entries replace later ones
			used = used.Plus(s.bytes)
		}
	}
	for fitting = known; fitting < len(m.Entries); fitting++ {
		size := len(m.Entries[fitting].Data)
		// A new leader commits nothing before its no-op, which has no bytes.
		if used = used.Plus(size); used.Entries > windowEntries || size > 0 && used.Bytes > windowBytes {
			break
		}
	}
	return known, fitting
}

func (w *window) has(e *raft.Log) bool {
	return e.Index <= w.after || e.Index <= w.last() && w.slots[e.Index-w.after-1].term == e.Term
}
