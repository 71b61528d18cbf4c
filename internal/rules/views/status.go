package views

import (
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// peer is what is known of one voter in the epoch.
type peer struct {
	status  *Status // the last one; nil: none has come
	heardAt time.Duration

	missed   int           // checkpoints since its last new statement
	missedAt time.Duration // of the first of them

	includedAt time.Duration // see watchSidelined
}

// interval is the time between two statuses.
func (m *Machine) interval() time.Duration { return min(m.cfg.Patience/8, 500*time.Millisecond) }

// hearing is for how long a status counts.
func (m *Machine) hearing() time.Duration { return max(3*m.interval(), m.cfg.Patience*3/8) }

// heard is the status of a voter that is there and can sign, this node included; else nil.
func (m *Machine) heard(voter int) *Status {
	p := &m.peers[voter]
	if voter == m.self && m.signer.HasKey() {
		return m.status()
	}
	if p.status == nil || p.status.Mute || m.now-p.heardAt > m.hearing() {
		return nil
	}
	return p.status
}

// Silenced reports whether a voter, which may be this node, is known to sign nothing more
// in the epoch.
func (m *Machine) Silenced(voter int) bool {
	if voter == m.self {
		return !m.signer.HasKey()
	}
	return m.peers[voter].status != nil && m.peers[voter].status.Mute
}

func (m *Machine) status() *Status {
	s := &Status{
		View: m.View(), Promised: m.Promised(), Stop: m.stop, Ground: m.ground,
		Attested: m.signer.FinalHead().Size, Mute: !m.signer.HasKey(),
	}
	s.Leader = uint16(m.voters.Index(m.leader) + 1)
	if m.cause != NoGround {
		s.Ground = m.cause
	}
	m.stateLeadership(s)
	return s
}

// tell sends a voter this node's status, and what this node holds of it.
func (m *Machine) tell(voter int, ask bool) {
	s, reminder := m.status(), m.signer.ReminderFor(voter)
	s.Ask, s.Yours, s.YourReport = ask, reminder.Yours, reminder.YourReport
	m.send(m.voters.Node(voter), Message{Status: s})
}

// announce tells all voters. An observer tells one after the other, to learn of later
// views and whether they sign.
func (m *Machine) announce() {
	if m.self == pbft.Observer {
		m.polled++
		m.tell(m.polled%len(m.peers), true)
		return
	}
	for i := range m.peers {
		if i != m.self {
			m.tell(i, m.peers[i].status == nil)
		}
	}
}

// pulse repeats, each interval, what may have been lost.
func (m *Machine) pulse() {
	if m.now < m.statusAt || m.signer.EpochClosed() {
		return
	}
	m.statusAt = m.now + m.interval()
	m.watchSidelined()
	m.announce()
	m.signer.Repeat()
}

// stepStatus takes the status of any peer.
func (m *Machine) stepStatus(from string, s *Status) error {
	m.signer.Update(from, s.View)
	if s.View.Epoch > m.View().Epoch && s.Ask { // it has just handed over
		m.send(from, Message{Status: &Status{View: m.View(), Mute: true}})
	}
	if s.View.Epoch != m.View().Epoch || m.signer.EpochClosed() {
		return nil
	}
	defer m.signer.Settle()
	switch voter := m.voters.Index(from); {
	case m.cfg.Passive, voter == m.self: // an observer answers no other observer either
	case voter != pbft.Observer:
		return m.hearVoter(voter, s)
	case s.Ask:
		m.send(from, Message{Status: &Status{View: m.View(), Mute: !m.Signing(m.self)}})
	}
	return nil
}

// hearVoter takes the status of another voter of the epoch.
func (m *Machine) hearVoter(from int, s *Status) error {
	if err := m.signer.Remind(from, s.reminder()); err != nil {
		return err
	}
	m.peers[from].status, m.peers[from].heardAt = s, m.now
	m.signer.Republish(from, s.reminder())
	if s.Ask {
		m.tell(from, false)
	}
	if s.View == m.View() && s.Attested > m.signer.FinalHead().Size && m.signer.Running() && m.Idle() {
		// An idle engine asks for nothing, and a leader may have left this node out.
		m.send(m.voters.Node(from), Message{Attest: &attest.Message{View: m.View(), Ask: true}})
	}
	return nil
}
