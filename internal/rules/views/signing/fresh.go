package signing

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
)

// A linearizable read asks the voters for their highest certificates, so that it needs neither a leader nor a lease.

// A run numbers its questions upwards from a random number, so that an answer to another run,
// which a peer may still have queued, names none of them. They ascend because an answer also
// covers all earlier questions, and a peer answers only the highest one that waits.

// maxFirstQuestion leaves room for a run's questions.
const maxFirstQuestion = 1 << 63

// Fresh answers the questions up to a number. Whatever was attested anywhere before they
// were asked is covered by any checkpoint that has Size leaves or is of a view after View.
type Fresh struct {
	Question uint64
	View     attest.View
	Size     uint64 // 0: nothing has been certified in the epoch
}

// Covers reports whether a checkpoint is as recent as the answer; nil is none.
func (f Fresh) Covers(c *attest.Certificate) bool {
	if c == nil || f.Size == 0 {
		return f.Size == 0
	}
	return c.Head.Size >= f.Size || c.View.Epoch > f.View.Epoch || c.View.Epoch == f.View.Epoch && c.View.Generation > f.View.Generation
}

// Inquire asks the voters for their highest certificates, for a linearizable read, and
// returns the question's number. It is repeated, in later views too, until [Ready].Fresh.
func (m *Machine) Inquire() uint64 {
	m.asked++
	if m.epoch.Voters != nil {
		m.askAgain()
		m.answerQuestions()
	}
	return m.asked
}

func (m *Machine) askAgain() {
	if m.asked > m.settled {
		m.broadcast(Message{Attest: &attest.Message{View: m.view, Question: m.asked, Ask: true}})
	}
}

// answered counts a voter's answer, if it names an open question of this run.
func (m *Machine) answered(voter int, question uint64) {
	if m.settled < question && question <= m.asked {
		m.questions[voter] = max(m.questions[voter], question)
	}
}

// answerQuestions settles those that enough voters have answered from this view: so many
// that an honest one among them has signed whatever a quorum has. So no later view has
// attested anything, and what earlier views attested is within the base.
func (m *Machine) answerQuestions() {
	if m.asked == m.settled || m.closed {
		return
	}
	answered, v := slices.Clone(m.questions), m.epoch.Voters
	if m.epoch.Sign != nil {
		answered[m.epoch.Self] = m.answerable(m.asked)
	}
	slices.Sort(answered)
	enough := min(v.N(), v.N()-v.Q()+v.F()+1)
	question := answered[v.N()-enough]
	if question <= m.settled {
		return
	}
	m.settled, m.ready.Fresh = question, &Fresh{Question: question, View: m.view}
	if c := higher(higher(m.top, m.shown), m.attested); c != nil {
		m.ready.Fresh.View, m.ready.Fresh.Size = c.View, c.Head.Size
	}
}

// answerable is the number of a question if this node can answer it, and else 0. With the
// closing entry in its log it cannot: the next epoch may have attested more without it.
func (m *Machine) answerable(question uint64) uint64 {
	if m.engine == nil || m.last.Last {
		return 0
	}
	// Once it knows a certificate of a later view, it may have forgotten this view's, or dropped
	// the closing entry. A reader could count it with answers from before that view.
	if m.floor > m.view.Generation || m.top != nil && m.top.View.Generation > m.view.Generation {
		return 0
	}
	return question
}
