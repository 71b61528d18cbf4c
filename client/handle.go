package client

// A handle follows one request up to its decision, and checks that decision against the program's rule.

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/proof"
)

// Handle is a request as it was last read. Its methods update it, so it is not safe for concurrent use.
type Handle struct {
	c        *Client
	r        record
	form     callform.Form
	policy   Policy
	verdict  verdict
	reported bool // the program has reported the result through this handle
}

// verdict is what the policy makes of an approval. Its zero value permits nothing.
type verdict struct {
	counted   []string // the approvers, if they are enough
	signed    bool     // their own keys have vouched for the call
	shortfall error    // why they are not enough, or which value the policy lacks
}

// Call is the proven call of a request.
type Call struct {
	Tool string
	form callform.Form
}

// Decode unmarshals the program's own arguments into out. If the log has only a stand-in for a value, as for a secret,
// and out has a place for that value, it errs with missing_value: see [Handle.Supply].
func (c Call) Decode(out any) error { return fromRefusal(c.form.Decode(out)) }

// Decision is the verified decision on a request.
type Decision struct {
	Approved   bool            // the call may start, so it is false after a start
	ApprovedBy []string        // those whose yes has counted
	Time       time.Time       // by the cluster's clock
	Call       json.RawMessage // all that the approvers saw, with any stand-ins
	Proof      *proof.Proof    // of the event that has decided
}

func (c *Client) handle(ctx context.Context, r record, form callform.Form, policy Policy) (*Handle, error) {
	h := &Handle{c: c, r: r, form: form, policy: policy}
	if err := h.judge(ctx); err != nil {
		return nil, err
	}
	return h, nil
}

// ID is the program's id of the request.
func (h *Handle) ID() string { return h.r.ID }

// Subject is the Agora round, or the standing approval that has covered the call.
func (h *Handle) Subject() string { return h.r.Subject }

// Status is pending, approved, rejected, vetoed, timed-out, emergency, standing, withdrawn, or unknown after a restore.
// A request whose approval has lapsed is withdrawn.
func (h *Handle) Status() string { return string(h.r.Status) }

// Result is empty until the call starts, and then [Unknown] until its end is reported.
func (h *Handle) Result() Result { return Result(h.r.Result) }

// IdempotencyKey is the key for a payment provider. It is the id, and changes when the request is asked again after an
// attempt that is known to be over.
func (h *Handle) IdempotencyKey() string { return callform.IdempotencyKey(h.r.ID, h.r.Earlier) }

// Call is what has been asked for.
func (h *Handle) Call() Call { return Call{h.form.Tool, h.form} }

// Supply gives [Call.Decode] the arguments that contain secrets or another SDK's bytes, as a struct or a map.
// It errs with other_call unless they are those of the call. The policy gets them at the next Run or Refresh.
func (h *Handle) Supply(arguments any) (err error) {
	h.form, err = h.form.Supply(h.c.secretsKey(), arguments)
	return fromRefusal(err)
}

// Decision is nil while the request is pending.
func (h *Handle) Decision() *Decision {
	end := h.r.end
	if end == nil {
		return nil
	}
	by := h.verdict.counted
	if by == nil {
		by = end.data.Approval.By
	}
	return &Decision{
		Approved: h.mayStart(false), ApprovedBy: slices.Clone(by), Time: time.UnixMilli(int64(end.Record.Stamp)),
		Call: bytes.Clone(h.r.text), Proof: end.proof,
	}
}

// Objections proves who has answered a decided request with anything but yes, and why.
func (h *Handle) Objections(ctx context.Context) (objections []agora.Dissent, err error) {
	if h.r.end == nil {
		return nil, h.refusal()
	}
	for _, d := range h.r.end.data.Dissent {
		if d.Reason, err = h.c.proveReason(ctx, h.r.Subject, d); err != nil {
			return nil, err
		}
		objections = append(objections, d)
	}
	return objections, nil
}

// Refresh reads the request again. It errs with other_call if the request has been asked again with another call.
func (h *Handle) Refresh(ctx context.Context) error {
	r, err := h.c.load(ctx, h.r.ID, h.r)
	if err != nil {
		return err
	}
	if r.Key != h.r.Key || len(h.form.Differences(callform.Of(r.call))) > 0 {
		return failure(approval.CodeOtherCall, "get it again with GetRequest",
			"the request %q has been asked again with another call", r.ID)
	}
	next, err := h.c.handle(ctx, r, h.form, h.policy)
	if err == nil {
		h.r, h.verdict = next.r, next.verdict
	}
	return err
}

// Wait returns the decision, and starts nothing. It continues through outages. If ctx ends first, the request stays
// open, and the error has the code undecided and wraps that of ctx.
func (h *Handle) Wait(ctx context.Context) (*Decision, error) {
	for h.r.end == nil { // again if another process asks again
		if err := h.awaitRound(ctx, h.r.Subject); ctx.Err() != nil && h.r.end == nil {
			undecided := h.refusal()
			undecided.cause = ctx.Err()
			return nil, undecided
		} else if err != nil {
			return nil, err
		}
	}
	return h.Decision(), nil
}

func (h *Handle) awaitRound(ctx context.Context, subject string) error {
	w := h.c.watch(func(e Record) bool { return e.Subject == subject })
	defer w.stop()
	for faults := 0; ctx.Err() == nil; {
		err, longest := h.Refresh(ctx), changes.FirstPoll
		switch {
		case err == nil && (h.r.end != nil || h.r.Subject != subject):
			return nil
		case err == nil:
			faults, longest = 0, changes.LongestPoll
		case api.Unavailable(CodeOf(err)):
		case faults == len(h.c.endpoints): // one node's word must not end the wait
			return err
		default:
			faults, longest = faults+1, 0
			h.c.Failover()
		}
		w.sleep(ctx, longest)
	}
	return nil
}

// judge checks an approval against today's rule. It errs only if it cannot tell.
func (h *Handle) judge(ctx context.Context) error {
	h.verdict = verdict{}
	if !h.r.Permits() || h.r.Finished {
		return nil
	}
	terms, expected, err := h.requirement()
	if CodeOf(err) == callform.CodeMissingValue { // the program needs the handle to supply it
		h.verdict.shortfall = err
		return nil
	}
	if err != nil {
		return err
	}
	counted, shortfall := h.r.end.Require(expected)
	if shortfall == nil && (terms.Domain != "" || len(terms.Vetoers) > 0 || terms.StartWithinMS != 0) {
		if h.r.opening == nil {
			if h.r.opening, err = h.c.proveOpening(ctx, h.r); err != nil {
				return err
			}
		}
		shortfall = checkOpening(terms, h.r)
	}
	if h.verdict.shortfall = fromRefusal(shortfall); shortfall == nil {
		h.verdict.counted, h.verdict.signed = counted, expected.Keys != nil
	}
	return nil
}

func (h *Handle) requirement() (terms agora.ProposeBody, expected proof.Expected, err error) {
	if h.policy == nil {
		expected, err = recordedProof(h.r.Request)
		return terms, expected, err
	}
	rule, err := h.policy(h.Call())
	if err == nil {
		terms, err = rule.terms(h.c.me.ID)
	}
	return terms, rule.expected(terms, h.r.CallSHA256), err
}
