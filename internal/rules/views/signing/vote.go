package signing

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// The engine chooses the heads to sign within a view. The key signs them only while it has promised no later view.

// HasKey reports whether this node may vote at all in the epoch.
func (m *Machine) HasKey() bool {
	return m.epoch.Sign != nil && !m.journal.Muted && !m.superseded && !m.closed && m.Promised() != Closed
}

// mayVote reports whether this node may sign seen and final now.
func (m *Machine) mayVote() bool {
	return m.HasKey() && !m.left && m.Promised() == m.view.Generation && m.vouched() && !m.cfg.Pacemaker.Doubts()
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
