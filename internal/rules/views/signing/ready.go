package signing

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
)

// No vote of the key leaves the machine before it is durable. Ready hands it out in a journal, and only
// Advance sends it.

// Parcel is an encoded message and the peer who gets it.
type Parcel struct {
	To      string
	Message []byte
}

// Ready is what the caller must do now; package views has the order.
type Ready struct {
	Send     []Parcel
	Attested *attest.Certificate // a new highest checkpoint, whose head is in this log
	Closed   bool                // Attested ends the epoch
	// Contradicted is signed by a quorum, and is about another log or a later view than
	// this node's. If it is a checkpoint that contradicts what is final, the node must stop.
	Contradicted *attest.Certificate
	Journal      *Journal
	Begin        *Group

	Fresh    *Fresh
	Diverged []attest.Signed // as in [attest.Ready]
	Guilt    []attest.Guilt
	Dumps    []attest.Signed // verified signatures under snapshots, this node's too
}

// write is a journal write that is under way.
type write struct {
	Journal
	engine *attest.Engine // that waits for signed
	signed []attest.Verified
}

// HasReady reports whether there is something to do.
func (m *Machine) HasReady() bool {
	r := &m.ready
	if len(r.Send)+len(r.Diverged)+len(r.Guilt)+len(r.Dumps) > 0 || r.Attested != nil || r.Contradicted != nil || r.Fresh != nil {
		return true
	}
	return m.writing == nil && (m.unsaved != Journal{} || m.unbegun != nil || (m.mayVote() && len(m.due.Sign) > 0))
}

// Ready hands out what to do now. It hands out no second Journal before [Machine.Advance].
func (m *Machine) Ready() Ready {
	if m.writing == nil {
		signed := m.vote()
		if m.unsaved != (Journal{}) {
			m.writing, m.unsaved = &write{m.unsaved, m.engine, signed}, Journal{}
			m.ready.Journal = &m.writing.Journal
		} else {
			m.ready.Begin, m.unbegun = m.unbegun, nil
		}
	}
	r := m.ready
	m.ready = Ready{}
	return r
}

// Advance tells that the Journal that was handed out is durable.
func (m *Machine) Advance() {
	w := m.writing
	m.writing = nil
	if w == nil {
		return
	}
	if len(w.signed) > 0 {
		m.publish(w)
	}
	if w.Report != nil {
		m.sendReport()
	}
	if s := w.Start; s != nil && Coordinator(m.epoch.Voters, s.View.Generation) == m.epoch.Self {
		m.broadcast(Message{Start: s})
	}
	m.Settle()
}

// publish sends statements that are durable now.
func (m *Machine) publish(w *write) {
	out := attest.Message{View: w.signed[0].Signed().View}
	for _, v := range w.signed {
		out.Statements = append(out.Statements, v.Signed())
		m.hold(v.Signed())
	}
	m.broadcast(Message{Attest: &out})
	if w.engine == m.engine {
		_ = m.engine.Advance(w.signed...) // refuses only other statements than it handed out
	}
}

// Republish sends a voter this key's seen statement for the last checkpoint, if the voter's reminder lacks it.
// An idle engine repeats nothing, so after a loss that voter would take this one for a voter that does not sign.
func (m *Machine) Republish(to int, r Reminder) {
	own := m.journal.Seen
	if own == nil || !m.HasKey() || !m.stored(Journal{Seen: own}) || slices.Contains(r.Yours, *own) {
		return
	}
	if m.Idle() && m.BaseAttested() && own.View == m.view && own.Head == m.attested.Head {
		m.send(m.epoch.Voters.Node(to), Message{Attest: &attest.Message{View: m.view, Statements: []attest.Signed{*own}}})
	}
}

// record has something stored. The machine keeps to it from now on, and shows it to
// nobody before it is durable.
func (m *Machine) record(j Journal) {
	m.journal.Merge(j)
	m.unsaved.Merge(j)
}

// stored reports whether the journal's seen statement, report or start, whichever is set in j, is durable.
func (m *Machine) stored(j Journal) bool {
	waiting := m.unsaved
	if m.writing != nil {
		waiting.Merge(m.writing.Journal)
	}
	return j.Seen != nil && waiting.Seen == nil || j.Report != nil && waiting.Report == nil || j.Start != nil && waiting.Start == nil
}

// Send queues an encoded message. The pacemaker's statuses share the queue, so that all messages keep their order.
func (m *Machine) Send(to string, text []byte) { m.ready.Send = append(m.ready.Send, Parcel{to, text}) }

func (m *Machine) send(to string, message Message) {
	if message.Attest != nil || !m.cfg.Passive {
		m.Send(to, message.Encode())
	}
}

// broadcast sends to all other voters.
func (m *Machine) broadcast(message Message) {
	text := message.Encode()
	for i := range m.peers {
		if i != m.epoch.Self {
			m.Send(m.epoch.Voters.Node(i), slices.Clip(text))
		}
	}
}
