package approval

import "github.com/deliberd/deliberd/machine"

// CodeNotReleasable refuses to replace a decision with the use of a standing approval.
const CodeNotReleasable = "not_releasable"

// Withdrawal asks a protocol to end a decision on a tool call for its requester.
type Withdrawal struct {
	Subject    string
	CallSHA256 string
	Reason     string
	Always     bool // ends any decision that has not ended: an opposed one too, or one whose time is up
}

// Withdrawer is a [machine.World] in which an action of one machine can end a decision of another.
type Withdrawer interface {
	// Withdraw ends the actor's decision unapproved, and adds the protocol's events to the step's. It
	// refuses unless the decision is on that call and has not ended. Without [Withdrawal.Always] it must
	// also still wait for answers, and have no objection.
	Withdraw(s *machine.Step, protocol string, w Withdrawal) error
}

// Names reports whether a decision with this record, which may be nil, is the actor's on that call.
func (w Withdrawal) Names(request *machine.Approval, actor string) bool {
	return request != nil && request.Requester == actor && request.CallSHA256 == w.CallSHA256
}

// Refuse says why the decision stays as it is.
func (w Withdrawal) Refuse(why string) error {
	return machine.Refuse(CodeNotReleasable, "wait for that decision", "no standing approval can replace %s: %s", w.Subject, why)
}

// The reasons for [Withdrawal.Refuse].
const (
	OtherCall = "it is not your decision on this call under these terms"
	NotOpen   = "it no longer waits for answers"
	Opposed   = "somebody has objected"
	NoWayOut  = "its protocol has no withdrawal"
)
