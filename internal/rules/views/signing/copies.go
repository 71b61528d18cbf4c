package signing

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
)

// A journal can be an old copy, and a key can run twice. Either could make an honest voter equivocate. So voters
// remind each other of their statements, and a key that meets one which its journal lacks is disabled (muted).

// Reminder has the last statements that its sender holds of its recipient.
type Reminder struct {
	Epoch      uint64
	Yours      []attest.Signed
	YourReport *Report
}

// ReminderFor is what this node holds of a voter.
func (m *Machine) ReminderFor(voter int) Reminder {
	r := Reminder{Epoch: m.view.Epoch, YourReport: m.peers[voter].report}
	for _, held := range m.peers[voter].held {
		if held != nil {
			r.Yours = append(r.Yours, *held)
		}
	}
	return r
}

// Remind takes another voter's reminder. Only a statement that would mute this key is verified.
func (m *Machine) Remind(from int, r Reminder) error {
	if from == m.epoch.Self || r.Epoch != m.view.Epoch {
		return nil
	}
	for _, own := range r.Yours {
		if own.Voter == m.epoch.Self && m.HasKey() && m.journal.lacks(own.Statement) {
			if _, err := m.epoch.Voters.Verify(own); err != nil {
				return err
			}
			m.mute()
		}
	}
	if own := r.YourReport; own != nil && own.Voter == m.epoch.Self && m.HasKey() && m.journal.lacksReport(own) {
		if err := own.checkSignature(m.epoch.Voters); err != nil {
			return err
		}
		m.mute()
	}
	m.peers[from].reminded = true
	return nil
}

// vouched reports whether q voters, this one included, have said what they hold of this
// key. Until then the journal may be an old copy, and the key signs nothing.
func (m *Machine) vouched() bool {
	count := 1
	for i := range m.peers {
		if m.peers[i].reminded {
			count++
		}
	}
	return m.cfg.Passive || count >= m.epoch.Voters.Q()
}

// hold remembers a voter's highest statement of each kind, to show it to its signer.
func (m *Machine) hold(s attest.Signed) {
	if at := &m.peers[s.Voter].held[s.Kind-attest.Seen]; *at == nil || outranks(s.Statement, (*at).Statement) {
		*at = &s
		m.cfg.Pacemaker.Signed(s.Voter)
	}
}

// holdReport remembers a verified report, to show it to its signer.
func (m *Machine) holdReport(r *Report) {
	if r.Voter == m.epoch.Self && m.journal.lacksReport(r) {
		m.mute()
	}
	if p := &m.peers[r.Voter]; p.report == nil || r.View.Generation > p.report.View.Generation {
		p.report = r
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
	return ok && root != s.Head.Root && m.Contains(last.Head) && !m.Contains(s.Head)
}

// checkOwnVote mutes this key if it has signed a checkpoint, and the journal does not know.
func (m *Machine) checkOwnVote(c *attest.Certificate) {
	if m.journal.lacks(c.Statement) && slices.ContainsFunc(c.Votes, func(v attest.Vote) bool { return v.Voter == m.epoch.Self }) {
		m.mute()
	}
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
