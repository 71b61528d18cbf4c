package fsm

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// Withdraw implements [approval.Withdrawer]. A reaction would not do, because its refusal leaves the action standing.
func (w world) Withdraw(s *machine.Step, protocol string, what approval.Withdrawal) error {
	at, known := w.f.byName[protocol]
	if !known || w.f.hooks[at].Withdraw == nil {
		return what.Refuse(approval.NoWayOut)
	}
	theirs := *s
	theirs.Tx = w.f.scope(w.tx, at)
	err := w.f.hooks[at].Withdraw(&theirs, what)
	s.Events = theirs.Events
	return err
}
