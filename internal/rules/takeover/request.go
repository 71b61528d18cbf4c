package takeover

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// A request is a tool call that its requester has given an id. A hold ends with its deadline, whereas the
// record of a request stays for good, so that no repeat is ever put to the approvers as if it were new.

const (
	maxEarlier = 16      // the number of earlier decisions that a request remembers
	maxRequire = 1 << 10 // bytes
)

// RequestStatus says how a request has been decided.
type RequestStatus string

// The statuses that this package sets. The others are the outcomes of Agora.
const (
	Pending      RequestStatus = "pending"
	Approved     RequestStatus = "approved"
	Rejected     RequestStatus = "rejected"
	Emergency    RequestStatus = "emergency"
	UsedStanding RequestStatus = "standing"
	Withdrawn    RequestStatus = "withdrawn"
	Voided       RequestStatus = "unknown" // by a restore
)

// Asked is one decision on a request, and what has become of it.
type Asked struct {
	Subject string        `json:"subject" doc:"The round, or the standing approval that has covered the call."`
	Status  RequestStatus `json:"status" enum:"pending,approved,rejected,vetoed,timed-out,emergency,standing,withdrawn,unknown" doc:"unknown: a restore has voided the request, and the call may have run."`
	Result  Result        `json:"result,omitempty" enum:"ran,failed,unknown,not_run" doc:"Absent until the call is started or finished."`

	Restored bool `json:"restored,omitempty" doc:"A restore or recovery came after this was asked. Later decisions may be lost, so the call may have run whatever the result says."`
}

// Request is the record of a request, and the response of the methods that change it.
type Request struct {
	machine.RequestName
	Asked
	Tool       string        `json:"tool"`
	CallSHA256 string        `json:"call_sha256"`
	Terms      string        `json:"terms_sha256"`
	Since      uint64        `json:"since" doc:"An index of the decision log before the proposal."`
	Decided    machine.Stamp `json:"decided_ms,omitempty" doc:"The timestamp of agora.resolved or gate.used."`
	Changed    machine.Stamp `json:"changed_ms,omitempty" doc:"The timestamp of the last gate.changed."`
	Started    machine.Stamp `json:"started_ms,omitempty" doc:"When the call was last started."`
	Finished   bool          `json:"finished,omitempty" doc:"Whether the requester has sent gate.finish."`
	Earlier    []Asked       `json:"earlier,omitempty" doc:"The last 16 decisions before this one, the oldest first."`

	Lapsed string `json:"lapsed,omitempty" enum:"approval_lapsed,approval_revoked" doc:"Why the cluster has withdrawn an approved request before its start. From state-machine version 5."`
}

// Permits reports whether the decision lets the call start.
func (a Asked) Permits() bool {
	return a.Status == Approved || a.Status == Emergency || a.Status == UsedStanding
}

// Unused reports whether the call can still be started for the first time, now or after its approval.
func (r *Request) Unused() bool { return r.Status == Pending || r.Permits() && r.Result == "" }

// History is what the next decision on the request must show to its approvers.
func (r *Request) History() []Asked {
	all := append(slices.Clone(r.Earlier), r.Asked)
	return all[max(0, len(all)-maxEarlier):]
}

// checkRequest lets Agora refuse a proposal that would repeat a request.
func checkRequest(s *machine.Step, name machine.RequestName, action []byte) error {
	_, err := (&step{s}).nextRequest(s.Actor, name, action)
	return err
}

// nextRequest makes the record for a call that is proposed under a name. If the id is taken, the call
// must show its history, and the earlier decision must no longer be able to start it.
func (s *step) nextRequest(gate string, name machine.RequestName, action []byte) (*requestRecord, error) {
	call, ok := toolcall.Read(action)
	if !ok || len(call.Tool) > 1024 || len(name.Require) > maxRequire {
		return nil, machine.Refuse(machine.CodeMalformed, "propose a tool call, or leave out request",
			"the action is not a tool call, or its tool or the request's require is longer than 1 KiB")
	}
	before, err := s.request(gate, name.ID)
	if err != nil {
		return nil, err
	}
	next := &requestRecord{Gate: gate, Seq: s.Seq, Request: Request{RequestName: name, Tool: call.Tool}}
	next.Status, next.CallSHA256 = Pending, approval.Request(gate, action, 0).CallSHA256
	shown := call.Earlier()
	switch {
	case before == nil && shown != nil:
		return nil, machine.Refuse(machine.CodeNotFound, "ask without "+toolcall.EarlierField,
			"%s has no earlier request %q", gate, name.ID)
	case before == nil:
	case before.Unused() || !bytes.Equal(shown, canon.MustMarshal(before.History())):
		return nil, before.refuse(machine.CodeAlreadyExists,
			"use that request; to ask again, withdraw or finish it, and show its history in "+toolcall.EarlierField,
			"exists already")
	default:
		next.Earlier = before.History()
	}
	next.Since, err = s.lastLeaf()
	return next, err
}

// openRequest records the request that an accepted proposal names, and returns its id, or else "".
func (s *step) openRequest(a machine.Action, e machine.Event, terms string) (string, error) {
	var body struct {
		Action  json.RawMessage      `json:"action"`
		Request *machine.RequestName `json:"request"`
	}
	if s.Version < feature.Requests || a.Kind != "agora.propose" || json.Unmarshal(a.Body, &body) != nil || body.Request == nil {
		return "", nil
	}
	r, err := s.nextRequest(a.Actor, *body.Request, body.Action)
	if err != nil {
		return "", err
	}
	r.Subject, r.Terms, r.Restricted = e.Subject, terms, e.Restricted
	return r.ID, s.saveRequest(r)
}

// decideRequest hears that a round has ended.
func (s *step) decideRequest(e machine.Event) error {
	if s.Version < feature.Requests || e.Type != "agora.resolved" {
		return nil
	}
	r, err := s.requestOf(e.Subject)
	if _, voiding := machine.IsRefusal(err); voiding { // the sweep gives it its status
		return nil
	}
	if r == nil || r.Status != Pending {
		return err
	}
	var end struct {
		Resolution struct{ Outcome RequestStatus }
		Approval   machine.Approval
	}
	if err := json.Unmarshal(canon.MustMarshal(e.Data), &end); err != nil {
		return err
	}
	r.Status, r.Decided = end.Resolution.Outcome, s.Now
	if r.Status == Approved && !end.Approval.Approved { // a quorum can be met by votes that are no approvals
		r.Status = Rejected
	}
	return s.saveRequest(r)
}

// requestToCover is the record that a use of standing approvals would create or release, or nil for a call
// without an id. covers is false if the approvers must see the call: it has a history, or it is so large or deep
// that gate.used would not have it, and another process could not read it.
func (s *step) requestToCover(b UseBody) (r *requestRecord, covers bool, err error) {
	switch {
	case b.InsteadOf != "":
		r, err = s.requestOf(b.InsteadOf)
	case b.Request != nil:
		r, err = s.nextRequest(s.Actor, *b.Request, b.Call)
	}
	return r, r == nil || r.Earlier == nil && s.logsCall(b.Call), err
}

// coverRequest records that a standing approval has decided a request.
func (s *step) coverRequest(r *requestRecord, by *standingRecord, terms string) error {
	if r == nil {
		return nil
	}
	if r.Status != Pending {
		return approval.Withdrawal{Subject: r.Subject}.Refuse(approval.NotOpen)
	}
	r.Subject, r.Status, r.Terms, r.Restricted, r.Decided = by.Subject, UsedStanding, terms, by.Restricted, s.Now
	return s.saveRequest(r)
}
