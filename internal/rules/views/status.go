package views

import (
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// peer is what is known of one voter in the epoch.
type peer struct {
	status   *Status // the last one; nil: none has come
	heardAt  time.Duration
	question uint64            // its last one
	held     [2]*attest.Signed // its highest seen and final
	report   *Report           // its last one
	offered  *Report           // its last one to this node as coordinator, with the certificate

	missed   int           // checkpoints since its last new statement
	missedAt time.Duration // of the first of them
}

func (p *peer) hold(s attest.Signed) {
	if at := &p.held[s.Kind-attest.Seen]; *at == nil || outranks(s.Statement, (*at).Statement) {
		*at, p.missed = &s, 0
	}
}

// interval is the time between two statuses.
func (m *Machine) interval() time.Duration { return min(m.cfg.Patience/8, 500*time.Millisecond) }

// hearing is for how long a status counts.
func (m *Machine) hearing() time.Duration { return max(3*m.interval(), m.cfg.Patience*3/8) }

// heard is the status of a voter that is there and can sign, this node included; else nil.
func (m *Machine) heard(voter int) *Status {
	p := &m.peers[voter]
	if voter == m.epoch.Self && m.hasKey() {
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
	if voter == m.epoch.Self {
		return !m.hasKey()
	}
	return m.peers[voter].status != nil && m.peers[voter].status.Mute
}

// vouched reports whether q voters, this one included, have said what they hold of this
// key. Until then the journal may be an old copy, and the key signs nothing.
func (m *Machine) vouched() bool {
	count := 1
	for i := range m.peers {
		if m.peers[i].status != nil {
			count++
		}
	}
	return m.cfg.Passive || count >= m.epoch.Voters.Q()
}

func (m *Machine) status() *Status {
	s := &Status{View: m.view, Promised: m.Promised(), Stop: m.stop, Ground: m.ground, Attested: m.finalHead().Size, Busy: m.grounds.seen.Busy, Mute: !m.hasKey()}
	s.Leader = uint16(m.epoch.Voters.Index(m.leader) + 1)
	if m.cause != NoGround {
		s.Ground = m.cause
	}
	m.stateLeadership(s)
	return s
}

// tell sends a voter this node's status, and what this node holds of it.
func (m *Machine) tell(voter int, ask bool) {
	s, p := m.status(), &m.peers[voter]
	s.Ask, s.YourReport = ask, p.report
	for _, held := range p.held {
		if held != nil {
			s.Yours = append(s.Yours, *held)
		}
	}
	m.send(m.epoch.Voters.Node(voter), Message{Status: s})
}

// announce tells all voters. An observer tells one after the other, to learn of later
// views and whether they sign.
func (m *Machine) announce() {
	if m.epoch.Self == pbft.Observer {
		m.polled++
		m.tell(m.polled%len(m.peers), true)
		return
	}
	for i := range m.peers {
		if i != m.epoch.Self {
			m.tell(i, m.peers[i].status == nil)
		}
	}
}

// pulse repeats, each interval, what may have been lost.
func (m *Machine) pulse() {
	if m.now < m.statusAt || m.closed {
		return
	}
	m.statusAt = m.now + m.interval()
	m.announce()
	m.sendReport()
	m.askAgain()
	m.reach()
}

// stepStatus takes a voter's status. Only a statement that would mute this key is verified.
func (m *Machine) stepStatus(from int, s *Status) error {
	if from == m.epoch.Self {
		return nil
	}
	for _, own := range s.Yours {
		if own.Voter == m.epoch.Self && m.hasKey() && m.journal.lacks(own.Statement) {
			if _, err := m.epoch.Voters.Verify(own); err != nil {
				return err
			}
			m.mute()
		}
	}
	if own := s.YourReport; own != nil && own.Voter == m.epoch.Self && m.hasKey() && m.journal.lacksReport(own) {
		if err := own.checkSignature(m.epoch.Voters); err != nil {
			return err
		}
		m.mute()
	}
	m.peers[from].status, m.peers[from].heardAt = s, m.now
	if s.Ask {
		m.tell(from, false)
	}
	if s.View == m.view && s.Attested > m.finalHead().Size && m.engine != nil && m.engine.Idle() {
		// An idle engine asks for nothing, and a leader may have left this node out.
		m.send(m.epoch.Voters.Node(from), Message{Attest: &attest.Message{View: m.view, Ask: true}})
	}
	return nil
}
