package takeover

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// CodeStarted refuses to start or withdraw a call that has been started.
const CodeStarted = "already_started"

// RequestBody names a request, and the call that the caller takes it for.
type RequestBody struct {
	ID         string `json:"id" is:"line" minLength:"1" maxLength:"200"`
	CallSHA256 string `json:"call_sha256" is:"sha256" doc:"The action is refused if the request has been asked again since."`
}

// StartBody is the body of gate.start.
type StartBody struct {
	RequestBody
	RetryAfterMS *int64 `json:"retry_after_ms,omitempty" minimum:"0" maximum:"315360000000" doc:"Start the call again if its last start is at least this old, and it has not been finished. Only for calls that are idempotent."`
}

// FinishBody is the body of gate.finish.
type FinishBody struct {
	RequestBody
	Result Result `json:"result" enum:"ran,failed,unknown,not_run" doc:"unknown and failed can be corrected, because a call that has failed may have taken effect. A call that was not approved takes only not_run."`

	Unstarted bool `json:"unstarted,omitempty" doc:"Refuse if the call has been started or voided, so that a caller who has not seen that overwrites nothing."`
	// StartedMS does the same for a call that is started several times. It cannot replace Unstarted,
	// because a restore voids a request without giving it a start.
	StartedMS machine.Stamp `json:"started_ms,omitempty" minimum:"1" doc:"Refuse if the call has been started again since this start."`
}

// WithdrawBody is the body of gate.withdraw.
type WithdrawBody struct {
	RequestBody
	Reason string `json:"reason,omitempty" maxLength:"1024" doc:"Tells the approvers why."`
}

// changed is the data of gate.changed, which proves what has become of a request after its decision.
type changed struct {
	CallSHA256 string        `json:"call_sha256"`
	Status     RequestStatus `json:"status"`
	Result     Result        `json:"result,omitempty"`
	Lapsed     string        `json:"lapsed,omitempty" enum:"approval_lapsed,approval_revoked"`
}

// startRequest lets one caller run an approved call. Its result is unknown until that caller finishes it.
func (s *step) startRequest(b StartBody) (Request, error) {
	r, err := s.requestFor(b.RequestBody)
	switch {
	case err != nil:
		return Request{}, err
	case r.Lapsed != "":
		return Request{}, r.refuse(r.Lapsed, lapsedFix, "cannot start: "+r.Why)
	case !r.Permits():
		return Request{}, r.refuse(approval.CodeNotApproved, "do not carry out the call", "has the status "+string(r.Status))
	case r.Result != "" && !s.mayRetry(r, b.RetryAfterMS):
		return Request{}, r.refuseStarted()
	}
	if err := s.checkStart(r); err != nil {
		return Request{}, err
	}
	r.Result, r.Started = Unknown, s.Now
	err = s.changeRequest(r)
	return r.Request, err
}

func (s *step) mayRetry(r *requestRecord, afterMS *int64) bool {
	if afterMS == nil || r.Finished {
		return false
	}
	setBack := s.Now < r.Started // the age of the start is then unknown, and a retry is safe at any age
	return setBack || s.Now-r.Started >= machine.Stamp(*afterMS)
}

func (s *step) finishRequest(b FinishBody) (Request, error) {
	r, err := s.requestFor(b.RequestBody)
	if err == nil && b.Result == NotRun {
		err = s.withdrawLapsed(r)
	}
	if err != nil {
		return Request{}, err
	}
	started := r.Result != "" && r.Result != NotRun
	if b.Unstarted && started || b.StartedMS != 0 && b.StartedMS != r.Started {
		return Request{}, r.refuseStarted()
	}
	err = s.finish(r, b.Result)
	return r.Request, err
}

func (s *step) finish(r *requestRecord, result Result) error {
	switch {
	case r.Finished && r.Result == result:
		return nil
	case r.Result == Ran || r.Result == NotRun:
		return r.refuse(CodeReported, "read the result with gate.request", "is already reported as "+string(r.Result))
	case r.Status == Pending:
		return r.refuse(approval.CodeNotApproved, "wait for the decision, or withdraw the request", "is pending")
	case !r.Permits() && r.Status != Voided && result != NotRun:
		return r.refuse(approval.CodeNotApproved, "report not_run", "has the status "+string(r.Status))
	}
	r.Result, r.Finished = result, true
	if r.Status != UsedStanding { // that subject has the report of the call which gave the standing approval
		s.Emit(reportedEvent, r.Subject, Report{r.Gate, result}, r.Gate)
	}
	return s.changeRequest(r)
}

func (s *step) withdrawRequest(b WithdrawBody) (Request, error) {
	r, err := s.requestFor(b.RequestBody)
	if err == nil {
		err = s.withdrawLapsed(r)
	}
	switch {
	case err != nil:
		return Request{}, err
	case r.Permits() && r.Result != "" && r.Result != NotRun:
		return Request{}, r.refuseStarted()
	case r.Status == Voided && r.Result != NotRun:
		return Request{}, r.refuse(CodeVoided, "find out whether the call has run, and report that",
			"has been voided by a restore or recovery, and its call may have run")
	case !r.Unused():
		return r.Request, nil
	case r.Status == Pending:
		w := approval.Withdrawal{Subject: r.Subject, CallSHA256: r.CallSHA256, Reason: b.Reason, Always: true}
		if err := s.withdrawDecision("agora", w); err != nil {
			return Request{}, err
		}
		r.Decided = s.Now
	}
	r.Status = Withdrawn
	err = s.changeRequest(r)
	return r.Request, err
}

// changeRequest stores and logs a change that the round's own events do not show.
func (s *step) changeRequest(r *requestRecord) error {
	r.Changed = s.Now
	s.Events = append(s.Events, machine.Event{
		Type: "gate.changed", Subject: r.Subject, To: []string{r.Gate}, Restricted: r.Restricted,
		Data: changed{r.CallSHA256, r.Status, r.Result, r.Lapsed},
	})
	if r.Status == Withdrawn && r.Lapsed == "" || r.Result == NotRun {
		if err := s.endTicket(r.Subject); err != nil {
			return err
		}
	}
	if err := s.mirrorResult(r); err != nil {
		return err
	}
	return s.saveRequest(r)
}

// mirrorResult lets gate.get show the result to the approvers, for as long as the round is in the state.
func (s *step) mirrorResult(r *requestRecord) error {
	key := reportKey(r.Subject, "agora")
	p, err := machine.Load[proposal](s, key)
	if p == nil || r.Status == UsedStanding {
		return err
	}
	p.Result = r.Result
	return machine.Save(s, key, p)
}

func (r *requestRecord) refuseStarted() error {
	return r.refuse(CodeStarted, "do not carry out the call again; to repeat it, ask again",
		"has been started or finished, with the result "+string(r.Result))
}

// refuse adds the record, so that the proof of the refusal also proves the state of the request.
func (r *requestRecord) refuse(code, fix, predicate string) error {
	return machine.Refuse(code, fix, "the request %q %s", r.ID, predicate).With("request", r.Request)
}
