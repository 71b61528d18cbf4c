package signing

import "github.com/deliberd/deliberd/attest"

// A head is attested here once q voters have signed it as final and this log contains it. A checkpoint of another
// log, or of a later view, ends this node's part in its view.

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
		m.Settle()
	}
}

// prove takes a checkpoint of this epoch. One of a later generation ends this view.
func (m *Machine) prove(c *attest.Certificate) {
	if m.closed || higher(m.attested, c) != c {
		return
	}
	m.floor, m.proven, m.shown = max(m.floor, c.View.Generation), higher(m.proven, c), higher(m.shown, c)
	if c.View.Generation > m.view.Generation && m.gaveUp != m.view {
		if m.engine != nil && m.Contains(c.Head) {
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
	return c != nil && c.View == m.view && m.Contains(c.Head) && !m.Contains(m.base)
}

// attest takes a checkpoint whose head is in this log, whose last entry of the epoch is end.
func (m *Machine) attest(c *attest.Certificate, end attest.Entry) {
	if m.closed || higher(m.attested, c) != c || c.Head.Size < m.FinalHead().Size {
		return
	}
	m.cfg.Pacemaker.Attesting(c)
	m.attested, m.ready.Attested, m.floor = c, c, max(m.floor, c.View.Generation)
	if higher(c, m.proven) == c {
		m.proven = nil
	}
	if end.Last && end.Head == c.Head {
		m.closed, m.ready.Closed, m.unbegun = true, true, nil
	}
}

// FinalHead is the highest head that is known to stay.
func (m *Machine) FinalHead() attest.Head {
	if m.attested != nil {
		return m.attested.Head
	}
	return m.epoch.Opening
}
