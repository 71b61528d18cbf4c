package signing

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// Only verified statements of the epoch's voters count. A peer that asks gets the certificates that it may lack.

// Step takes a message of a peer whom the transport has authenticated. The error says
// why it was refused, and is for the caller's log only.
func (m *Machine) Step(from string, message Message) error {
	view := message.View()
	if message.Attest != nil && message.Attest.Ask {
		m.Update(from, view)
	}
	if view.Epoch != m.view.Epoch || m.closed {
		return nil
	}
	defer m.Settle()
	switch voter := m.epoch.Voters.Index(from); {
	case voter == pbft.Observer:
		return m.stepObserver(from, message.Attest)
	case message.Attest != nil:
		return m.stepAttest(voter, *message.Attest)
	case m.cfg.Passive:
		return nil
	case message.Report != nil:
		return m.stepReport(message.Report)
	}
	return m.stepStart(message.Start)
}

// Update sends a peer the closing checkpoint or the start that has ended its view, if this node has one.
func (m *Machine) Update(to string, view attest.View) {
	var closing *attest.Certificate
	switch {
	case view.Epoch > m.view.Epoch:
	case view.Epoch < m.view.Epoch:
		closing = m.cfg.Log.Closing(view.Epoch)
	case m.closed:
		closing = m.attested
	case view.Generation < m.view.Generation && m.stored(Journal{Start: m.journal.Start}):
		m.send(to, Message{Start: m.journal.Start})
	}
	if closing != nil {
		m.send(to, Message{Attest: &attest.Message{View: closing.View, Statements: closing.Statements()}})
	}
}

// stepObserver takes a message of a node that does not vote. It may only ask.
func (m *Machine) stepObserver(from string, a *attest.Message) error {
	if a == nil || len(a.Statements) > 0 {
		return machine.Refuse(pbft.CodeNotMember, "", "%s does not vote in epoch %d", from, m.view.Epoch)
	}
	if a.Ask && a.View == m.view {
		answer := attest.Message{View: m.view, Question: m.answerable(a.Question), Told: true, Statements: m.certificates(nil)}
		m.send(from, Message{Attest: &answer})
	}
	return nil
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
	m.hold(s)
	if m.engine != nil && s.View == m.view && (!m.left || s.Kind == attest.Final) {
		_ = m.engine.Step(v) // refuses only repetitions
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
	if m.greeted[voter] || !m.HasKey() {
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
