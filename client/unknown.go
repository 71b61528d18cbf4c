package client

// A write that fails may have run, or may still run. This file tells the caller so, and keeps the error's code
// and advice from leading to a second action under a new id.

import (
	"cmp"
	"errors"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/advice"
	"github.com/deliberd/deliberd/machine"
)

// maxUnsettled bounds the actions with an unknown outcome that a client remembers.
const maxUnsettled = 4096

// UnknownOutcome reports whether the action of a failed write may have run, or may still run,
// and returns that action. Pass it to [Client.Submit] to try again: under a new id the work
// could be done twice. The error's data then holds the action_id.
//
// The outcome is unknown if no node could serve, and after a refusal that the replicated state
// does not keep, such as over_quota. For a [Proven] client it is unknown after every refusal
// without a valid proof; see also [ProvenIfPossible]. Other clients trust any other refusal of an
// action's first attempt.
func UnknownOutcome(err error) (Action, bool) {
	if e, ok := errors.AsType[*Error](err); ok && e.unsettled != nil {
		return *e.unsettled, true
	}
	return Action{}, false
}

// sendAgain is the advice after an unknown outcome.
const sendAgain = "it may take effect nevertheless, so to try again send the same action, which runs once"

// unknown reports an error as an unknown outcome.
func (s *submission) unknown(cause *Error) *Error {
	e := cause.with("action_id", s.action.ID)
	if cause.unsent() && !s.past.reached {
		return e
	}
	e.unsettled = &s.action
	if code := s.recode(cause.Code); code != "" {
		e.Code, e.Data["refusal"] = code, cause.Code
		e.Message = "the outcome is unknown, although a node has refused the action: " + cause.Error()
	}
	if e.Fix = advice.Without(e.Fix, "new id", "new ULID"); !strings.Contains(e.Fix, "same action") {
		e.Fix = advice.Add(e.Fix, sendAgain)
	}
	return e
}

// recode is the code that replaces that of a refusal which is not final, or "" to keep it.
// Programs react to these refusals by signing the same body anew. Others need a correction first.
func (s *submission) recode(code string) string {
	ofID := code == machine.CodeIDTooOld || code == machine.CodeIDFromFuture || code == machine.CodeIDReused
	switch {
	case ofID && s.c.trust != nil:
		return CodeUnproven
	case ofID && s.past.reached, code == machine.CodeOverQuota && s.past.lost:
		return api.CodeUnknown
	}
	return ""
}

// attempts is what the failed requests of one call show about a write.
type attempts struct {
	reached bool   // an earlier request may have reached a node, which may order the action
	lost    bool   // an earlier request of this call got no response, or one that left the outcome open
	doubt   *Error // the first timeout: what later requests say does not change it
}

// note takes the error of a request that is repeated.
func (a *attempts) note(e *Error) {
	if e.unsent() || e.Code == machine.CodeWrongCluster {
		return
	}
	a.reached = true
	if e.Code == api.CodeUnknown || e.Code == api.CodeTimeout {
		a.doubt = cmp.Or(a.doubt, e)
	}
	a.lost = a.lost || a.doubt != nil || e.Code == CodeUnreachable || e.Code == CodeBadAnswer
}

// report is the error of a call that gives up after this one.
func (a *attempts) report(last *Error) error { return cmp.Or(a.doubt, last) }
