package coalitions

import (
	"cmp"
	"errors"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

const lookAgain = "call my_view: it lists what you can do now, with the ids"

// fixes say what a model can do about the host's refusals.
var fixes = map[coalition.Code]string{
	coalition.SchemaInvalid:      "send only what the tool's input schema describes",
	coalition.UnknownParticipant: "call list_coalitions for your Coalitions, or join_coalition with an invitation",
	coalition.ScopeViolation:     "name in only just members who can see the tasks concerned, or leave it out",
	coalition.NotADecider:        "leave it to the deciders; pending_questions lists what your user decides",
	coalition.StaleSubject:       "take the current subject from pending_questions, and ask again",
	coalition.StewardBlocked:     "leave out what the policy objects to, or ask your user",
	coalition.DeadlineExceeded:   "wait for the host to ask again: the time for this is over",
	coalition.RateLimited:        "call again after data.wait_ms",
}

// refuse is a refusal under one of the protocol's codes.
func refuse(code coalition.Code, format string, args ...any) *machine.Refusal {
	return machine.Refuse(string(code), cmp.Or(fixes[code], lookAgain), format, args...)
}

// notAMember is the same whether or not there is such a Coalition.
func notAMember() error {
	return refuse(coalition.UnknownParticipant, "you are not a member of a Coalition with this id")
}

// explain turns the errors of a Coalition into refusals; others pass.
func explain(err error) error {
	if b, ok := errors.AsType[*member.Breach](err); ok {
		r := machine.Refuse(string(b.Reason), "tell your user not to rely on this host", "%s", b.Error())
		if len(b.Proof.Said) > 0 {
			r.Fix += "; `deliberd coalition verify --proof` checks data.proof"
			return r.With("proof", b.Proof)
		}
		return r
	}
	no, ok := errors.AsType[*coalition.Refusal](err)
	if !ok {
		return err
	}
	r := refuse(no.Code, "%s", cmp.Or(member.Printable(no.Detail.Message, 400), strings.ReplaceAll(string(no.Code), "_", " ")))
	if no.Detail.PolicyID == host.PolicyQuarantine {
		r.Fix = "tell your user; other words will be refused too"
	}
	if no.Detail.PolicyID != "" {
		r = r.With("policy_id", no.Detail.PolicyID)
	}
	if no.Detail.RetryAfterMS > 0 {
		r = r.With("wait_ms", no.Detail.RetryAfterMS)
	}
	return r
}

// is reports whether an error is a refusal with this code.
func is[Code ~string](err error, code Code) bool {
	r, ok := machine.IsRefusal(explain(err))
	return ok && r.Code == string(code)
}

// advise gives the refusal with a code a better fix; other errors pass.
func advise[Code ~string](err error, code Code, fix string) error {
	r, ok := machine.IsRefusal(explain(err))
	if !ok || r.Code != string(code) {
		return err
	}
	better := *r
	better.Fix = fix
	return &better
}
