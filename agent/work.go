package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// maxActions bounds what is sent for an ask that stays open, as "argue" does.
const maxActions = 8

var errOver = errors.New("the ask is over")

// work puts an ask to the handler until it is over, declined or given up. open ends
// when the ask leaves the inbox, ctx when the agent stops.
func (r *runner) work(ctx, open context.Context, t *task) {
	var retry *Retry
	failures := 0
	ask, err := r.current(open, t.id)
	for err == nil && revisionOf(ask) != t.left {
		if refusal := t.unanswerable(); refusal != nil {
			t.left = revisionOf(ask)
			r.report(ask, r.leave(ctx, ask, Report{Outcome: Failed, Error: describe(refusal)}))
			return
		}
		asked, pointed := ask, t.pointed
		report, text, failure := r.attempt(ctx, open, t, asked, retry)
		if failure == nil {
			r.report(asked, report)
		} else if t.pointed == pointed { // a pointer to another spelling costs no attempt
			failures++
		}
		ask, err = r.current(open, t.id)
		switch {
		case ctx.Err() != nil:
			return
		case report.Outcome == Answered:
			t.actions, retry, failures = t.actions+1, nil, 0
		case report.Outcome == Declined:
			t.left, retry, failures = revisionOf(asked), nil, 0
		case errors.Is(failure, errOver) || errors.Is(err, errOver):
			r.report(asked, Report{Outcome: Over})
			return
		case failures < 2 && err == nil && !errors.As(failure, new(lasting)):
			retry = &Retry{Answer: fmt.Sprintf("%.4096s", text), Error: describe(failure)}
			r.report(asked, Report{Outcome: Retrying, Error: retry.Error, Reply: llm.Excerpt(text)})
		default:
			t.left, retry, failures = revisionOf(asked), nil, 0
			r.report(asked, r.leave(ctx, asked, Report{Outcome: Failed, Error: describe(failure), Reply: llm.Excerpt(text)}))
		}
	}
}

// unanswerable is why an ask is not put to the handler.
func (t *task) unanswerable() error {
	if _, known := forms[t.id.kind]; !known {
		return machine.Refuse(machine.CodeUnknownKind, "answer it with `deliberd call`, or use a build of the node's version", "this build does not answer asks for %.64q", t.id.kind)
	}
	if t.actions >= maxActions {
		return machine.Refuse(CodeTooManyActions, `end with "final": true or deliberatic.done`, "the ask is still open after %d actions", t.actions)
	}
	return nil
}

// current reads an ask as it stands now. It errs with errOver.
func (r *runner) current(open context.Context, id askID) (client.Ask, error) {
	var asks []client.Ask
	err := r.persist(open, func() (err error) {
		asks, _, err = r.Client.Inbox(open, 0, "")
		return err
	})
	if err != nil && open.Err() == nil {
		return client.Ask{}, err
	}
	for _, ask := range asks {
		if idOf(ask) == id {
			return ask, nil
		}
	}
	return client.Ask{}, errOver
}

// attempt calls the handler once and carries out its answer. text is what it said.
func (r *runner) attempt(ctx, open context.Context, t *task, ask client.Ask, retry *Retry) (_ Report, text string, err error) {
	request, output, err := r.consult(open, ask, retry)
	reply := replyOf(output)
	if err != nil {
		return Report{}, reply.text, err
	}
	said, err := reply.read(request)
	switch {
	case err != nil:
		return Report{}, reply.text, err
	case said.kind == "" && said.waits(ask, reply.fromModel):
		return Report{Outcome: Declined, Reason: said.reason}, reply.text, nil
	case said.kind == "":
		return r.leave(ctx, ask, Report{Outcome: Declined, Reason: said.reason}), reply.text, nil
	}
	if _, err := r.current(open, idOf(ask)); err != nil {
		return Report{}, reply.text, err
	}
	var report Report
	if said.kind == string(deliberatic.KindPosition) {
		report, err = r.takePosition(ctx, t, said.body, reply.fromModel)
	} else {
		report, err = r.send(ctx, said.kind, said.body)
	}
	return report, reply.text, err
}

// send signs an action once and sends it until some node answers, so it counts once. ctx is
// not that of the ask: the action itself takes the ask out of the inbox.
func (r *runner) send(ctx context.Context, kind string, body any) (Report, error) {
	text, err := canon.Marshal(body)
	if err != nil {
		return Report{}, err
	}
	action, err := r.Client.Sign(ctx, kind, json.RawMessage(text))
	submit := func() error {
		_, err := r.Client.Submit(ctx, action)
		return err
	}
	if err == nil {
		err = r.persist(ctx, submit)
	}
	if again, ok := r.Client.SignAgain(action, err); ok {
		action = again
		err = r.persist(ctx, submit)
	}
	if _, unknown := client.UnknownOutcome(err); unknown {
		err = lasting{err} // a second answer would be a second action, and both could count
	}
	if err != nil {
		return Report{}, err
	}
	return Report{Outcome: Answered, Kind: kind, ActionID: action.ID, Body: text}, nil
}

// consult reads an ask's details and calls the handler.
func (r *runner) consult(open context.Context, ask client.Ask, retry *Retry) (Request, []byte, error) {
	f := forms[ask.Kind]
	request := Request{Agent: r.Client.Me().ID, Ask: ask.Ask, Kind: ask.Kind, From: ask.From, Subject: ask.Subject, Title: ask.Title,
		Deadline: ask.Deadline, Context: ask.Context, Actions: f.actions(ask), Retry: retry}
	if f.query != "" {
		if err := r.persist(open, func() error { return r.Client.Query(open, f.query, f.params(ask), &request.Details) }); err != nil {
			return request, nil, err
		}
	}
	limited, cancel := context.WithTimeoutCause(open, r.Timeout,
		machine.Refuse(CodeAnswerTimeout, "answer sooner, or allow more time with --exec-timeout", "there was no answer within %s", r.Timeout))
	defer cancel()
	text, err := r.Handler(limited, request)
	if limited.Err() != nil {
		err = context.Cause(limited)
	}
	return request, text, err
}

func (r *runner) report(ask client.Ask, report Report) {
	if r.Report == nil {
		return
	}
	report.Ask, report.Subject = ask.Ask, ask.Subject
	r.reporting.Lock()
	defer r.reporting.Unlock()
	r.Report(report)
}

// persist repeats a call while its failure may pass.
func (r *runner) persist(ctx context.Context, call func() error) error {
	return persist(ctx, r.Client, r.Log, call)
}

// A wait that a node asks for counts for hintStep more with each failure, up to longestHint.
// So it takes the word of several nodes to pause an agent for long.
const (
	hintStep    = 5 * time.Second
	longestHint = time.Minute
)

func persist(ctx context.Context, c *client.Client, log *slog.Logger, call func() error) error {
	for failures := 0; ; failures++ {
		err := call()
		if err == nil && failures > 0 {
			log.Info("the cluster answers again")
		}
		e, ok := errors.AsType[*client.Error](err)
		if !ok || ctx.Err() != nil || !passing(e, failures) {
			return err
		}
		if failures == 0 {
			log.Warn("trying again", "err", err, "fix", e.Fix)
		}
		if !api.Unavailable(e.Code) { // otherwise the client has tried all nodes
			c.Failover()
		}
		told, _ := e.Data["wait_ms"].(float64)
		limit := min(hintStep*time.Duration(failures+1), longestHint)
		hint := time.Duration(min(told, float64(limit.Milliseconds()))) * time.Millisecond
		if sleep.For(ctx, max(pause<<min(failures, 3), hint)) != nil {
			return err
		}
	}
}

func passing(e *client.Error, failures int) bool {
	if refusal := e.Data["refusal"]; refusal == machine.CodeIDTooOld || refusal == machine.CodeIDReused {
		return failures < 3 // only another node could still tell the outcome
	}
	switch e.Code {
	case machine.CodeOverQuota, api.CodeInternal, "read_too_long", "not_attested":
		return true
	case machine.CodeBadSignature, proof.CodeEpochEnded: // a node that is behind knows no new key or voter yet
		return failures < 3
	case machine.CodeRevoked, attest.CodeWrongProof: // worth a few rounds, but an agent would try for ever
		return false
	}
	return insist.MayPass(e.Code)
}
