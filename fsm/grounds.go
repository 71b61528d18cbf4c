package fsm

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// Grounds implements [approval.GroundsReader]. The deciding event would not do, because it lacks the rule.
func (w world) Grounds(s *machine.Step, protocol, subject string, ended *machine.Approval) (approval.Grounds, error) {
	at, known := w.f.byName[protocol]
	if !known || w.f.hooks[at].Grounds == nil {
		return approval.Grounds{}, nil
	}
	theirs := *s
	theirs.Tx = w.f.scope(w.tx, at)
	return w.f.hooks[at].Grounds(&theirs, subject, ended)
}
