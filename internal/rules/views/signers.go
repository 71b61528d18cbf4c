package views

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// A voter counts as not signing once it has signed nothing for signingGrace, while at least
// missedLimit checkpoints were made. One is too few: its statement may have been lost.
// After signingGrace a voter also takes the reset that it has reported for as abandoned.
const (
	signingGrace = 10 * time.Second
	missedLimit  = 2
)

// Signing reports whether a voter, which may be this node, signs checkpoints as far as this
// node can tell. It is for monitoring: no step of the protocol depends on it.
func (m *Machine) Signing(voter int) bool {
	p := &m.peers[voter]
	switch {
	case m.signer.EpochClosed():
		return true
	case m.Silenced(voter), m.sidelined(voter):
		return false
	case m.self == pbft.Observer: // it gets neither statements nor regular statuses
		return true
	case voter != m.self && m.now-max(p.heardAt, m.enteredAt) > signingGrace:
		return false
	}
	return p.missed < missedLimit || m.now-p.missedAt <= signingGrace
}

// AwaitsReset reports whether a voter, which may be this node, is sidelined in a view that the leader
// can end by resigning.
func (m *Machine) AwaitsReset(voter int) bool {
	return m.sidelined(voter) && m.modern() && m.voters.F() > 0
}

// sidelined reports whether a voter has been done with its view for signingGrace, while the others have
// continued in it. An observer may ask this of itself, and never is, because it has no key.
func (m *Machine) sidelined(voter int) bool {
	return m.doneWithView(voter) && m.now-max(m.peers[voter].includedAt, m.enteredAt) > signingGrace
}

// doneWithView reports whether a voter will sign again only in a later view. A status shows a
// promise, but not that its sender has left the view.
func (m *Machine) doneWithView(voter int) bool {
	generation := m.View().Generation
	switch {
	case m.signer.EpochClosed():
		return false
	case voter == m.self:
		return m.signer.HasKey() && (m.Promised() > generation || m.signer.Left())
	}
	s := m.peers[voter].status
	return s != nil && !s.Mute && s.Promised > max(s.View.Generation, generation)
}

// watchSidelined times the voters that are done with a view in which the others continue. Without a
// quorum, this node cannot tell whether they do.
func (m *Machine) watchSidelined() {
	t, q := m.tally(), m.voters.Q()
	continues := t.heard >= q && kthHighest(t.promises, q) <= m.View().Generation
	for i := range m.peers {
		if !continues || !m.doneWithView(i) {
			m.peers[i].includedAt = m.now
		}
	}
	if m.sidelined(m.self) { // the next reset will have its own ground
		m.cause = NoGround
	}
}

// countMissed notes which voters have not signed as far as a new checkpoint. An honest voter
// signs the latest head even if it is attested already, which clears its count.
func (m *Machine) countMissed(c *attest.Certificate) {
	own := slices.ContainsFunc(c.Votes, func(v attest.Vote) bool { return v.Voter == m.self })
	for i := range m.peers {
		p := &m.peers[i]
		// A voter may have signed an old checkpoint while this node was away.
		seen, witnessed := m.signer.SeenBy(i), m.heard(i) != nil && (own || m.heard(i).Attested < c.Head.Size)
		if i == m.self {
			seen = m.signer.OwnSeen()
		}
		if !witnessed || seen != nil && seen.Head.Size >= c.Head.Size {
			continue
		}
		if p.missed++; p.missed == 1 {
			p.missedAt = m.now
		}
	}
}
