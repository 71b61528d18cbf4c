package client

// The cluster lets one caller start an approved call. Only the proven response to that very start runs the function.

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/machine"
)

// Result is how the call of a request has ended.
type Result string

// The results. Only Failed and Unknown can be corrected, because such a call may have taken effect.
const (
	Ran     = Result(takeover.Ran)
	Failed  = Result(takeover.Failed)
	Unknown = Result(takeover.Unknown)
	NotRun  = Result(takeover.NotRun)
)

const codeUndecided = "undecided"

// spent has the calls that this process has started under approvers' keys, so that not even all nodes together can
// make it run one twice.
var spent sync.Map

// Run starts the approved call, which only one caller in any process can do. It then calls run, returns its error, and
// reports [Ran] or [Failed] unless run has called [Handle.Report]. A report that is lost is logged with [log/slog].
//
// If the call may not start, Run errs with undecided, not_approved, approval_lapsed, approval_revoked, or, if it may
// have run before, with already_started or voided. If the policy needs [Handle.Supply], it errs with missing_value.
//
// With a retryAfter of 0, the call starts at most once. Otherwise an error leaves the result open, and a call that was
// started that long ago and has no result runs again. Use that only if run is idempotent: see [Handle.IdempotencyKey].
func (h *Handle) Run(ctx context.Context, retryAfter time.Duration, run func(context.Context, *Handle) error) error {
	if run == nil || retryAfter < 0 {
		return failure(machine.CodeMalformed, "give a function, and 0 for no retries", "run is nil, or retryAfter is negative")
	}
	if err := h.start(ctx, retryAfter); err != nil {
		return err
	}
	claimed := *h // run may follow the request to a later round, which is not the one to report
	h.reported = false
	result, err := Ran, run(ctx, h)
	switch {
	case h.reported, err != nil && retryAfter > 0:
		return err
	case err != nil:
		result = Failed
	}
	if lost := claimed.Report(context.WithoutCancel(ctx), result); lost != nil {
		slog.Error("deliberd: the cluster has not recorded the result of a request",
			"id", h.r.ID, "result", result, "error", lost)
	}
	if h.r.CallSHA256 == claimed.r.CallSHA256 {
		h.r = claimed.r
	}
	return err
}

func (h *Handle) mayStart(again bool) bool {
	return h.r.Permits() && len(h.verdict.counted) > 0 && !h.r.Finished && (again || h.r.Result == "")
}

func (h *Handle) start(ctx context.Context, retryAfter time.Duration) error {
	update := h.Refresh
	if h.mayStart(false) { // the start itself will show whether the record is current
		update = h.judge
	}
	if err := update(ctx); err != nil {
		return err
	}
	if CodeOf(h.verdict.shortfall) == callform.CodeMissingValue && (h.r.Result == "" || retryAfter > 0) {
		return h.verdict.shortfall
	}
	if !h.mayStart(retryAfter > 0) {
		return h.refusal()
	}
	body, terms := takeover.StartBody{RequestBody: h.name()}, h.r.Terms
	if retryAfter > 0 {
		body.RetryAfterMS = new(max(retryAfter.Milliseconds(), 1))
	}
	if err := change(ctx, h, takeover.KindStart, body); err != nil {
		if !h.r.Permits() { // the cluster's refusal does not tell a voided request apart
			return h.refusal()
		}
		if code := CodeOf(err); code == takeover.CodeLapsed || code == takeover.CodeRevoked { // before the record shows it
			h.verdict = verdict{shortfall: err}
		}
		return err
	}
	if h.r.Terms != terms { // a node has lied about them
		if err := h.judge(ctx); err != nil || h.verdict.shortfall != nil {
			return cmp.Or(err, h.verdict.shortfall)
		}
	}
	if h.verdict.signed && retryAfter == 0 {
		if _, before := spent.LoadOrStore(h.r.CallSHA256, true); before {
			return unproven("the nodes have let the call of the request %q start twice", h.r.ID)
		}
	}
	return nil
}

// started reports whether a call has run or may have run.
func started(a takeover.Asked) bool { return a.Result != "" && a.Result != takeover.NotRun }

// refusal says why the call may not start.
func (h *Handle) refusal() *Error {
	r := h.r
	refuse := func(code, fix, predicate string) *Error {
		return failure(code, fix, "the request %q %s", r.ID, predicate).with("id", r.ID).with("subject", r.Subject)
	}
	const again = "if the call is still wanted, use AskAgain"
	switch {
	case r.end == nil:
		return refuse(codeUndecided, "answer it in the console, or with `deliberd approve "+r.Subject+"`", "waits for approval")
	case r.Status == takeover.Voided:
		return refuse(takeover.CodeVoided, "find out whether it has run; then report its result, or ask again",
			"has been voided by a restore of the cluster, and its call may have run")
	case started(r.Asked):
		return refuse(takeover.CodeStarted, "do not repeat this call; if it has to run again, use AskAgain",
			"has been started before; its result is "+string(r.Result))
	case r.Lapsed == takeover.CodeLapsed:
		return refuse(takeover.CodeLapsed, again, "was approved, but not started in the time that its rule allows")
	case r.Lapsed == takeover.CodeRevoked:
		return refuse(takeover.CodeRevoked, again, "was approved, but a yes that it needed has been revoked")
	case r.Permits() && h.verdict.shortfall != nil:
		return refuse(approval.CodeNotApproved, "ask again under today's rule, or withdraw the request",
			"has an approval that does not meet its rule: "+h.verdict.shortfall.Error())
	case r.Permits():
		return refuse(approval.CodeNotApproved, again, "was reported as not run, which has used up its approval")
	}
	outcome := "was not approved: " + string(r.Status)
	for _, d := range r.end.data.Dissent {
		outcome += fmt.Sprintf("; %s: %s", d.AgentID, d.Kind)
	}
	return refuse(approval.CodeNotApproved, "do not work around it; meet any objections before you ask again", outcome)
}

// Report records how the call has ended, which takes the request out of [Client.Decided]. With [NotRun], it errs with
// already_started if another caller has started the call since the handle was read.
func (h *Handle) Report(ctx context.Context, result Result) error {
	if !slices.Contains([]Result{Ran, Failed, Unknown, NotRun}, result) {
		return failure(machine.CodeMalformed, "give Ran, Failed, NotRun or Unknown", "%.80q is not a result", result)
	}
	body := takeover.FinishBody{RequestBody: h.name(), Result: takeover.Result(result)}
	if result == NotRun {
		body.Unstarted, body.StartedMS = h.r.Result == "", h.r.Started
	}
	err := change(ctx, h, takeover.KindFinish, body)
	h.reported = h.reported || err == nil
	return err
}

// Withdraw ends a pending request, or makes its approval unusable. It errs with already_started or voided if the call
// may have run.
func (h *Handle) Withdraw(ctx context.Context, reason string) error {
	return change(ctx, h, takeover.KindWithdraw, takeover.WithdrawBody{RequestBody: h.name(), Reason: reason})
}

func (h *Handle) name() takeover.RequestBody {
	return takeover.RequestBody{ID: h.r.ID, CallSHA256: h.r.CallSHA256}
}

// change sends an action about the request. Its response, or its proven refusal, has the new record.
func change[B any](ctx context.Context, h *Handle, kind machine.ActionOf[B, takeover.Request], body B) error {
	now, _, refused := Do(ctx, h.c, kind, body)
	if refused != nil {
		if now, _ = attestedIn(refused); now.CallSHA256 != h.r.CallSHA256 {
			return refused
		}
	}
	r, err := h.c.proveRecord(ctx, now, h.r, true)
	if err == nil {
		h.r = r
	}
	return cmp.Or(refused, err)
}
