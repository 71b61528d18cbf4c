package signing

import (
	"cmp"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// A voter signs one log in a view, which extends the base. If it loses any of that log, it signs nothing more there.

// open moves to the view of a start, or with nil to the epoch's first.
func (m *Machine) open(s *Start) {
	v := m.epoch.Voters
	m.viewState = viewState{view: attest.View{Epoch: v.Epoch()}, base: m.epoch.Opening, questions: make([]uint64, v.N())}
	g := &Group{}
	for i := range v.N() {
		g.Voters = append(g.Voters, v.Node(i))
	}
	g.Holders = g.Voters
	if s != nil {
		m.view, m.base = s.View, s.Base.Head
	}
	if s != nil && s.Certificate != nil {
		g.Holders = nil
		for _, vote := range s.Certificate.Votes {
			g.Holders = append(g.Holders, v.Node(vote.Voter))
		}
	}
	if g.View, g.Base = m.view, m.base; v.F() > 0 {
		g.Leader = v.Node(Coordinator(v, m.view.Generation))
	}
	m.unbegun, m.ready.Begin = g, nil
}

// Begun tells that the log contains the base of a view and that its group runs.
func (m *Machine) Begun(view attest.View) {
	if view != m.view || m.engine != nil || m.unbegun != nil || m.closed {
		return
	}
	if !m.Contains(m.base) {
		m.leave()
		return
	}
	cfg := attest.Config{Self: pbft.Observer, Base: attest.Entry{Head: m.base}}
	if m.HasKey() {
		cfg.Self = m.epoch.Self
	}
	if s := m.journal.Seen; s != nil && s.View == view && m.HasKey() {
		cfg.Seen = s
	}
	if s := m.journal.Final; s != nil && s.View == view && m.HasKey() {
		cfg.Final, cfg.Proof = s, m.journal.Proof.Statements()
	}
	m.run(cfg)
	m.Applied(m.cfg.Log.Last(view.Epoch))
}

// run replaces the engine.
func (m *Machine) run(cfg attest.Config) {
	cfg.View, cfg.Voters, cfg.Log, cfg.Resend = m.view, m.epoch.Voters, m.cfg.Log, m.resend()
	m.engine, _ = attest.New(cfg) // refuses only voters of another epoch, and a place that is not among them
	m.last, m.due, m.greeted = cfg.Base, attest.Ready{}, make([]bool, len(m.peers))
}

// resend is the ticks between an engine's repetitions. Every voter answers each with its certificates,
// so by default a larger cluster repeats less often.
func (m *Machine) resend() int {
	return cmp.Or(m.cfg.Resend, attest.DefaultResend*max(4, len(m.peers))/4)
}

// Contains reports whether this log has a head.
func (m *Machine) Contains(h attest.Head) bool {
	root, ok := m.cfg.Log.Root(h.Size)
	return ok && root == h.Root
}

// Applied takes the end of the next entry of this node's log.
func (m *Machine) Applied(entry attest.Entry) {
	if m.engine == nil || m.closed {
		return
	}
	if !m.last.Last && entry.Head.Size >= m.last.Head.Size && entry.Head.Size > m.epoch.Opening.Size {
		m.last = entry
		m.engine.Applied(entry)
	}
	if m.proven != nil && m.proven.Head.Size <= entry.Head.Size {
		m.reach()
	}
	m.Settle()
}

// Revoked tells that applied entries are about to be dropped. Unless that is part of
// beginning a view, this node signs nothing more in its view. If the caller has not
// stored the Journal that it holds, it may drop it and Enter again.
func (m *Machine) Revoked() {
	if m.engine != nil && !m.closed {
		m.leave()
	}
}

// leave ends this node's signing in the view. It goes on learning what is attested.
func (m *Machine) leave() {
	m.left, m.unbegun = true, nil
	m.run(attest.Config{Self: pbft.Observer, Base: attest.Entry{Head: m.FinalHead()}})
}

// follow is leave for a log that stays as it is.
func (m *Machine) follow() {
	last := m.last
	m.leave()
	m.last = last
	m.engine.Applied(last)
}

// abandon leaves the view and its Raft group, because of what a quorum has signed. The
// others are told who signed this node's log: they can prove it against whoever signed both.
func (m *Machine) abandon(c *attest.Certificate) {
	if m.engine != nil && !m.left && m.epoch.Self != pbft.Observer {
		for voter := range m.peers {
			m.engine.Asked(voter)
		}
		for _, p := range m.engine.Ready().Send {
			m.post(p)
		}
	}
	m.gaveUp, m.ready.Contradicted = m.view, c
	m.leave()
}

// drain takes what the engine has to say. Its Muted ends only this view: whether the key
// is muted is decided by the journal.
func (m *Machine) drain() {
	for m.engine != nil && m.engine.HasReady() {
		r := m.engine.Ready()
		m.top = higher(m.top, m.engine.Certified())
		for _, p := range r.Send {
			m.post(p)
		}
		if len(r.Sign) > 0 {
			m.due = r
		}
		m.diverged += len(r.Diverged)
		m.ready.Diverged, m.ready.Guilt = append(m.ready.Diverged, r.Diverged...), append(m.ready.Guilt, r.Guilt...)
		for _, g := range r.Guilt {
			m.cfg.Pacemaker.Equivocated(g.Smaller.Voter)
		}
		if r.Attested != nil {
			m.attest(r.Attested, m.last)
		}
		if r.Contradicted != nil && !m.closed {
			m.abandon(r.Contradicted)
		} else if r.Muted {
			m.follow()
		}
	}
	if m.engine != nil {
		m.top = higher(m.top, m.engine.Certified())
	}
}
