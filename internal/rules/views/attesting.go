package views

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// Begun tells that the log contains the base of a view and that its group runs.
func (m *Machine) Begun(view attest.View) {
	if view != m.view || m.engine != nil || m.unbegun != nil || m.closed {
		return
	}
	if !m.contains(m.base) {
		m.leave()
		return
	}
	cfg := attest.Config{Self: pbft.Observer, Base: attest.Entry{Head: m.base}}
	if m.hasKey() {
		cfg.Self = m.epoch.Self
	}
	if s := m.journal.Seen; s != nil && s.View == view && m.hasKey() {
		cfg.Seen = s
	}
	if s := m.journal.Final; s != nil && s.View == view && m.hasKey() {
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

func (m *Machine) contains(h attest.Head) bool {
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
	m.settle()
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
	m.run(attest.Config{Self: pbft.Observer, Base: attest.Entry{Head: m.finalHead()}})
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

// finalHead is the highest head that is known to stay.
func (m *Machine) finalHead() attest.Head {
	if m.attested != nil {
		return m.attested.Head
	}
	return m.epoch.Opening
}

// stepAttest takes a voter's statements, questions and answers.
func (m *Machine) stepAttest(from int, a attest.Message) error {
	forked := m.diverged > 0
	err := m.takeAll(m.withoutSurplus(from, a.Statements))
	if err == nil && !forked && m.diverged > 0 { // what was left out is evidence now
		err = m.takeAll(a.Statements)
	}
	if err != nil {
		return err
	}
	if a.View != m.view || m.closed {
		return nil
	}
	if a.Told {
		m.answered(from, a.Question)
	}
	if a.Told && m.engine != nil {
		m.engine.Told(from)
	}
	if a.Ask && m.engine != nil {
		m.answer(from, a.Question)
	}
	return nil
}

// takeAll verifies statements, and counts all or none.
func (m *Machine) takeAll(statements []attest.Signed) error {
	verified := make([]attest.Verified, len(statements))
	for i, s := range statements {
		var err error
		if verified[i], err = m.epoch.Voters.Verify(s); err != nil {
			return err
		}
	}
	for _, v := range verified {
		m.take(v)
	}
	m.drain()
	m.collect(statements)
	return nil
}

// take counts one statement.
func (m *Machine) take(v attest.Verified) {
	s := v.Signed()
	if s.Kind == attest.Dump {
		m.ready.Dumps = append(m.ready.Dumps, s)
		return
	}
	if s.Voter == m.epoch.Self && (m.journal.lacks(s.Statement) || m.offOwnLog(s)) {
		m.mute()
	}
	m.peers[s.Voter].hold(s)
	if m.engine != nil && s.View == m.view && (!m.left || s.Kind == attest.Final) {
		_ = m.engine.Step(v) // refuses only repetitions
	}
}

// offOwnLog reports whether a statement of this key is not on the log that the key has
// signed since, in the same view: then a copy of the key signed it.
func (m *Machine) offOwnLog(s attest.Signed) bool {
	last := m.journal.Seen
	if last == nil || last.View != s.View || s.Head.Size >= last.Head.Size {
		return false
	}
	root, ok := m.cfg.Log.Root(s.Head.Size)
	return ok && root != s.Head.Root && m.contains(last.Head) && !m.contains(s.Head)
}

// mute ends this key's part for good.
func (m *Machine) mute() {
	if m.epoch.Sign == nil || m.journal.Muted || m.superseded {
		return
	}
	m.record(Journal{Muted: true})
	if m.engine != nil {
		m.follow()
	}
}

// follow is leave for a log that stays as it is.
func (m *Machine) follow() {
	last := m.last
	m.leave()
	m.last = last
	m.engine.Applied(last)
}

// collect finds whole certificates among verified statements. They count in whatever
// view they were made, and whether or not this log has their heads.
func (m *Machine) collect(signed []attest.Signed) {
	q, from := m.epoch.Voters.Q(), 0
	for i, s := range signed {
		if i > 0 && (s.Statement != signed[i-1].Statement || s.Voter <= signed[i-1].Voter) {
			from = i
		}
		switch {
		case i-from+1 != q || s.View.Generation == Closed:
		case s.Kind == attest.Seen:
			m.top = higher(m.top, certificate(signed[from:i+1]))
		case s.Kind == attest.Final:
			m.prove(certificate(signed[from : i+1]))
		}
	}
}

// Proven takes a verified checkpoint that came by another way, as with fetched entries.
func (m *Machine) Proven(c *attest.Certificate) {
	if m.epoch.Voters != nil && c.View.Epoch == m.view.Epoch {
		m.checkOwnVote(c)
		m.prove(c)
		m.settle()
	}
}

// checkOwnVote mutes this key if it has signed a checkpoint, and the journal does not know.
func (m *Machine) checkOwnVote(c *attest.Certificate) {
	if m.journal.lacks(c.Statement) && slices.ContainsFunc(c.Votes, func(v attest.Vote) bool { return v.Voter == m.epoch.Self }) {
		m.mute()
	}
}

// prove takes a checkpoint of this epoch. One of a later generation ends this view.
func (m *Machine) prove(c *attest.Certificate) {
	if m.closed || higher(m.attested, c) != c {
		return
	}
	m.floor, m.proven, m.shown = max(m.floor, c.View.Generation), higher(m.proven, c), higher(m.shown, c)
	if c.View.Generation > m.view.Generation && m.gaveUp != m.view {
		if m.engine != nil && m.contains(c.Head) {
			m.reach()
		}
		if !m.closed {
			m.abandon(c)
		}
		return
	}
	m.reach()
}

// reach compares the highest checkpoint with this log. While a view is begun, only what
// earlier views attested is sure to stay in the log.
func (m *Machine) reach() {
	c := m.proven
	if m.engine == nil && !m.closed && m.lostTo(c) {
		m.abandon(c)
	}
	if c == nil || m.closed || m.engine == nil && c.View.Generation >= m.view.Generation {
		return
	}
	switch root, ok := m.cfg.Log.Root(c.Head.Size); {
	case ok && root == c.Head.Root:
		m.proven = nil
		m.attest(c, m.cfg.Log.Last(m.view.Epoch))
	case ok && m.engine != nil:
		m.proven = nil
		m.abandon(c)
	}
}

// lostTo reports whether a checkpoint shows that the coordinator signed two starts, and that
// the other one has won: this log has the head, and not the base that it would extend.
func (m *Machine) lostTo(c *attest.Certificate) bool {
	return c != nil && c.View == m.view && m.contains(c.Head) && !m.contains(m.base)
}

// attest takes a checkpoint whose head is in this log, whose last entry of the epoch is end.
func (m *Machine) attest(c *attest.Certificate, end attest.Entry) {
	if m.closed || higher(m.attested, c) != c || c.Head.Size < m.finalHead().Size {
		return
	}
	m.countMissed(c)
	m.attested, m.ready.Attested, m.floor = c, c, max(m.floor, c.View.Generation)
	if higher(c, m.proven) == c {
		m.proven = nil
	}
	m.grounds.stalled, m.joining = 0, 0
	if end.Last && end.Head == c.Head {
		m.closed, m.ready.Closed, m.unbegun = true, true, nil
	}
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
			m.shun(m.epoch.Voters.Node(g.Smaller.Voter))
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

// post sends a message of the engine.
func (m *Machine) post(p attest.Parcel) {
	if p.Told {
		p.Question, p.Statements = m.answerable(m.peers[p.To].question), m.certificates(p.Statements)
	}
	if p.To == attest.Everybody {
		m.broadcast(Message{Attest: &p.Message})
	} else if p.To != m.epoch.Self {
		m.send(m.epoch.Voters.Node(p.To), Message{Attest: &p.Message})
	}
}

// certificates adds the highest ones of this view to an answer, unless it has them. The
// engine knows only those whose heads are in this log.
func (m *Machine) certificates(answer []attest.Signed) []attest.Signed {
	for _, c := range []*attest.Certificate{m.attested, m.top} {
		if c == nil || c.View != m.view || c == m.top && m.attested != nil && higher(m.attested, c) != c {
			continue
		}
		all := c.Statements()
		if i := slices.Index(answer, all[len(all)-1]) + 1; i < len(all) || !slices.Equal(answer[i-len(all):i], all) {
			answer = append(answer, all...)
		}
	}
	return answer
}

// answer replies to a voter's question. One that asks for the first time may have begun
// the view after this node spoke, so it gets that again.
func (m *Machine) answer(voter int, question uint64) {
	m.peers[voter].question = question
	m.engine.Asked(voter)
	m.drain()
	if m.greeted[voter] || !m.hasKey() {
		return
	}
	m.greeted[voter] = true
	own := attest.Message{View: m.view, Ask: true}
	for _, s := range m.peers[m.epoch.Self].held {
		if s != nil && s.View == m.view {
			own.Statements = append(own.Statements, *s)
		}
	}
	m.send(m.epoch.Voters.Node(voter), Message{Attest: &own})
}

// hasKey reports whether this node may sign anything at all in the epoch.
func (m *Machine) hasKey() bool {
	return m.epoch.Sign != nil && !m.journal.Muted && !m.superseded && !m.closed && m.Promised() != Closed
}

// mayVote reports whether this node may sign seen and final now.
func (m *Machine) mayVote() bool {
	return m.hasKey() && !m.left && m.Promised() == m.view.Generation && m.vouched() && !m.doubts()
}

// vote signs what the engine wants signed, for the journal.
func (m *Machine) vote() (signed []attest.Verified) {
	if !m.mayVote() {
		return nil
	}
	for _, statement := range m.due.Sign {
		v := m.epoch.Voters.SignWith(statement, m.epoch.Self, m.epoch.Sign)
		if s := v.Signed(); s.Kind == attest.Final {
			m.record(Journal{Final: &s, Proof: certificate(m.due.Proof)})
		} else {
			m.record(Journal{Seen: &s})
		}
		signed = append(signed, v)
	}
	m.due = attest.Ready{}
	return signed
}

// publish sends statements that are durable now.
func (m *Machine) publish(w *write) {
	out := attest.Message{View: w.signed[0].Signed().View}
	for _, v := range w.signed {
		out.Statements = append(out.Statements, v.Signed())
		m.peers[m.epoch.Self].hold(v.Signed())
	}
	m.broadcast(Message{Attest: &out})
	if w.engine == m.engine {
		_ = m.engine.Advance(w.signed...) // refuses only other statements than it handed out
	}
}

// Dump signs this node's snapshot of the final state at a head, if it votes. The statement
// names generation 0, for a reset changes nothing about it. Signing it again is harmless.
func (m *Machine) Dump(head attest.Head, state pbft.Digest) {
	if m.epoch.Sign == nil || m.Promised() == Closed {
		return
	}
	view := attest.View{Epoch: m.view.Epoch}
	s := m.epoch.Voters.SignWith(attest.Statement{View: view, Kind: attest.Dump, Head: head, State: state}, m.epoch.Self, m.epoch.Sign).Signed()
	m.ready.Dumps = append(m.ready.Dumps, s)
	m.broadcast(Message{Attest: &attest.Message{View: view, Statements: []attest.Signed{s}}})
}

// Known is the size of the highest head that is known to be certified in this view, or
// attested, and have is the size of this log as far as it is known to stay in the view.
func (m *Machine) Known() (size, have uint64) {
	size, have = m.base.Size, max(m.last.Head.Size, m.finalHead().Size)
	if m.engine != nil {
		size = max(size, m.engine.Known())
	}
	if m.top != nil && m.top.View == m.view {
		size = max(size, m.top.Head.Size)
	}
	if m.proven != nil {
		size = max(size, m.proven.Head.Size)
	}
	return size, have
}
