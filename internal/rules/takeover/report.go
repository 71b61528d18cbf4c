package takeover

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

const reportedEvent = "gate.reported"

// Result is how a decided call has ended, according to its gate.
type Result string

// The results.
const (
	Ran     Result = "ran"
	Failed  Result = "failed"  // the server responded with an error
	Unknown Result = "unknown" // sent, without a final response
	NotRun  Result = "not_run" // never sent, or turned away by the server
)

// ReportBody is the body of gate.report.
type ReportBody struct {
	Subject string `json:"subject" is:"line" minLength:"26" maxLength:"257" doc:"The round or proposal that decided the call."`
	Result  Result `json:"result" enum:"ran,failed,unknown,not_run" doc:"unknown: the call was sent and has no final response. Only unknown can be replaced, by ran or failed."`
}

// Report is the record of a proposed tool call, the response of gate.report and the data
// of gate.reported.
type Report struct {
	Gate   string `json:"gate" doc:"Who proposed the call."`
	Result Result `json:"result,omitempty" enum:"ran,failed,unknown,not_run"`
}

// proposal is a [Report] as it is stored.
type proposal struct {
	Report
	Terms   string `json:"terms,omitempty"`   // their hash, from feature.StandingRelease
	Request string `json:"request,omitempty"` // its id, if the call has one
	Seq     uint64 `json:"seq,omitempty"`     // the entry that proposed it, from feature.StandingRelease
	Refused bool   `json:"refused,omitempty"` // its decision has ended, and lets no call run
}

// View is the response of gate.get. Without a hold, Status has only a State, which follows from Result.
type View struct {
	Status
	Result Result `json:"result,omitempty" enum:"ran,failed,unknown,not_run" doc:"How the call ended, according to its gate. Absent until the gate has reported it, and unknown if a restore or recovery came first."`
}

// A report and a standing approval leave the state with their decision, when that is archived or erased.
func init() {
	archive.Declare(Name, archive.Hooks{
		CheckRequest: checkRequest, Notes: notesOn, Ends: activity.LoggedEvent, Reporters: reportersOf,
	})
}

func notesOn(tx machine.Tx, of archive.Subject) (keys []string, err error) {
	r, err := standingFrom(tx, of.ID, of.Kind)
	if r != nil {
		keys = r.keys()
	}
	if of.Kind == "agora" {
		keys = append(keys, byAwaited+of.ID)
	}
	return append(keys, reportKey(of.ID, of.Kind)), err
}

// reportKey names the protocol, because decisions of two protocols can have the same id.
func reportKey(subject, protocol string) string { return bySubject + name(subject, protocol) }

// proposed lets the proposer of a tool call, and nobody else, report its end. It also binds the call's offer.
func (s *step) proposed(a machine.Action, e machine.Event) error {
	if s.Version < feature.CallReports || !bytes.Contains(a.Body, []byte(`"type":"tool_call"`)) {
		return nil
	}
	p := proposal{Report: Report{Gate: a.Actor}}
	if s.Version >= feature.StandingRelease {
		_, terms, _ := approval.Split(a.Kind, a.Body)
		p.Terms, p.Seq = terms.SHA256, s.Seq
	}
	var err error
	if p.Request, err = s.openRequest(a, e, p.Terms); err != nil {
		return err
	}
	return errors.Join(machine.Save(s, reportKey(e.Subject, archive.Protocol(e.Type)), p), s.bindOffer(a, e))
}

// findProposal returns an empty protocol if the gate has proposed no such call.
func findProposal(tx machine.Tx, gate, subject string) (protocol string, found proposal, err error) {
	err = machine.EachRecord(tx, reportKey(subject, ""), "", func(of string, p *proposal) (bool, error) {
		if p.Gate == gate {
			protocol, found = of, *p
		}
		return protocol == "", nil
	})
	return protocol, found, err
}

func (s *step) report(b ReportBody) (Report, error) {
	protocol, p, err := findProposal(s.Tx, s.Actor, b.Subject)
	r := p.Report
	if err == nil {
		r.Result, err = s.resultOf(p)
	}
	switch {
	case err != nil:
		return r, err
	case protocol == "":
		return r, machine.Refuse(machine.CodeNotFound, "report a call as the principal that proposed it", "%s has proposed no tool call %s under version %d or later, or it is archived", s.Actor, b.Subject, feature.CallReports)
	case p.Request != "":
		return s.reportRequest(b)
	case r.Result == b.Result:
		return r, nil
	case r.Result != "" && (r.Result != Unknown || b.Result == NotRun):
		return r, machine.Refuse(CodeReported, "read the result with gate.get", "the call %s is already reported as %s", b.Subject, r.Result)
	}
	if b.Result == NotRun {
		if err := s.endTicket(b.Subject); err != nil {
			return r, err
		}
	}
	r.Result, p.Result = b.Result, b.Result
	s.Emit(reportedEvent, b.Subject, r, r.Gate)
	return r, machine.Save(s, reportKey(b.Subject, protocol), p)
}

// reportRequest is gate.finish for a caller that knows only the round.
func (s *step) reportRequest(b ReportBody) (Report, error) {
	r, err := s.requestOf(b.Subject)
	if r == nil {
		return Report{}, cmp.Or[error](err, machine.Refuse(approval.CodeOtherCall, "read the request with gate.request",
			"the request of %s has been asked again, or a standing approval has covered it", b.Subject))
	}
	return Report{r.Gate, b.Result}, s.finish(r, b.Result)
}

func (s *step) get(p GetParams) (View, error) {
	status, err := StatusOf(s.Tx, p.Gate, p.Subject)
	if err != nil {
		return View{}, err
	}
	_, r, err := findProposal(s.Tx, p.Gate, p.Subject)
	result := r.Result
	if err == nil && status.State != Refused {
		result, err = s.resultOf(r)
	}
	switch {
	case err != nil:
	case status.State == Void:
		result = cmp.Or(result, Unknown)
	case status.State != "":
	case result != r.Result:
		status.State = Void
	case r.Result == "":
		err = machine.Refuse(machine.CodeNotFound, "read the decision itself", "%s holds no call for %s: its rule has no takeover, or it has expired", p.Gate, p.Subject)
	case r.Result == NotRun:
		status.State = Refused
	default:
		status.State = Forwarded
	}
	return View{status, result}, err
}
