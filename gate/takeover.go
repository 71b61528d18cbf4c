package gate

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

var errTakenOver = machine.Refuse(CodeTakenOver, "use the result of the later call", "a later, identical call has taken over its decision")

// decideWithTakeover is [Gate.decide] for a call that continues the decision of an earlier
// attempt, if there is one, and leaves its own open for a later attempt.
func (g *Gate) decideWithTakeover(ctx context.Context, c *call) (*Decision, error) {
	if err := g.checkRecovery(ctx, c); err != nil {
		return nil, err
	}
	// A cancellation between the hold and the proposal would leave one without the other.
	lasting, stop := outlast(ctx)
	defer stop()
	h, left, err := g.hold(lasting, c)
	if err != nil {
		return nil, err
	}
	attempt := takeover.AttemptBody{Call: h.Call, Attempt: c.ID}
	p, err := g.adopt(lasting, c, h)
	if idReused(err) {
		p, err = g.adoptRival(lasting, c, h, err)
	}
	if _, unknown := client.UnknownOutcome(err); unknown {
		return nil, err // the proposal may still arrive: without its hold, a retry would open a second one
	}
	if err == nil {
		p.check = func(ctx context.Context) error { return g.stillHeld(ctx, p.Subject, c.ID) }
		err = g.await(ctx, c, p, left)
	}
	if err == nil && p.step == stepCovered { // its release has consumed the hold
		return &p.Decision, nil
	}
	if err == nil {
		err = ctx.Err() // an approval stays for the retry
	}
	if err != nil {
		_, _, _ = client.Do(lasting, g.cfg.Client, takeover.KindRelease, attempt) // only informs the approvers
		return nil, err
	}
	// Only the proven response of this very action lets the call go to the server.
	_, err = g.act(lasting, string(takeover.KindConsume), takeover.ConsumeBody{AttemptBody: attempt, Approved: p.Approved})
	switch lapse := lapseOf(err, &p.Decision); {
	case lapse != nil:
		refused := takeover.ConsumeBody{AttemptBody: attempt}
		_, _, _ = client.Do(lasting, g.cfg.Client, takeover.KindConsume, refused) // only informs the approvers
		p.Approved, p.Outcome = false, p.Outcome+", but the approval no longer holds"
		return &p.Decision, lapse
	case client.CodeOf(err) == CodeVoided:
		return nil, err
	case err == nil || !p.Approved:
		return &p.Decision, nil
	case client.CodeOf(err) == CodeTakenOver:
		return nil, errTakenOver
	}
	return nil, err
}

// lapseOf explains the proven refusal of an approval that has lapsed or is revoked. It is nil for any other error.
func lapseOf(err error, d *Decision) error {
	e, refused := client.AsError(err)
	_, unknown := client.UnknownOutcome(err)
	if !refused || unknown || e.Code != takeover.CodeLapsed && e.Code != takeover.CodeRevoked {
		return nil
	}
	return machine.Refuse(e.Code, "tell the user; if the call is still wanted, make it again, which asks the approvers anew",
		"it was approved (%s %s), but has not run: %s", d.Protocol, d.Subject, e.Message)
}

// outlast is a context that ends a while after its parent.
func outlast(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		select {
		case <-time.After(withdrawTime):
			cancel()
		case <-ctx.Done():
		}
	})
	return ctx, func() { stop(); cancel() }
}

// holdKey is the same at every state-machine version, so that a call outlasts an upgrade.
func (g *Gate) holdKey(c *call) (string, error) {
	unnamed, err := g.proposalOf(c, c.rule.BaseProposal, "")
	if err != nil {
		return "", err
	}
	parts := []any{takeover.ProposalHash(unnamed.kind, unnamed.body), c.rule.Name, c.rule.Tools, c.rule.When}
	if c.rule.ACP != nil && c.rule.ACP.Override {
		parts = append(parts, "override")
	}
	return canon.HexHash(parts)
}

// hold makes this attempt the one that waits for the call. left is what remains of the timeout.
func (g *Gate) hold(ctx context.Context, c *call) (h takeover.Hold, left time.Duration, err error) {
	key, err := g.holdKey(c)
	if err != nil {
		return h, 0, err
	}
	answer, err := g.act(ctx, string(takeover.KindHold), takeover.HoldBody{Key: key, Attempt: c.ID, TimeoutMS: c.rule.Timeout.Milliseconds()})
	if err == nil {
		err = canon.Unmarshal(answer.Result, &h)
	}
	switch {
	case err != nil:
		return h, 0, err
	case h.State == takeover.Void:
		return h, 0, takeover.VoidedError(h.Subject)
	case h.Attempt != c.ID:
		return h, 0, errTakenOver
	case h.Subject == "":
		return h, c.rule.Timeout, nil
	}
	return h, min(c.rule.Timeout, time.Duration(h.Expires-answer.StampMS)*time.Millisecond), nil
}

// checkRecovery refuses to retry a voided call while the client has not accepted the recovery. The cluster tells only
// one retry that the call may have run, and the client would discard that response. It also fails while the cluster
// is unavailable, because an outage may end in a recovery.
func (g *Gate) checkRecovery(ctx context.Context, c *call) error {
	key, err := g.holdKey(c)
	if err != nil {
		return err
	}
	h, err := g.held(ctx, key)
	if api.Unavailable(client.CodeOf(err)) { // the client has tried every node; any other error may be one node's lie
		return err
	}
	if err == nil && h.State == takeover.Void {
		// A proof of any leaf leads to the current voters. Other failures are ignored, because a node can invent the leaf.
		limited, cancel := context.WithTimeout(ctx, attemptTime)
		defer cancel()
		if _, _, err := g.cfg.Client.ProveEvent(limited, h.Since); client.CodeOf(err) == proof.CodeRecovered {
			return err
		}
	}
	return ctx.Err()
}

// held reads the hold of a key, and waits out an outage for as long as a write would.
func (g *Gate) held(ctx context.Context, key string) (h takeover.Hold, err error) {
	for range insist.Rounds {
		h, err = client.Query(ctx, g.cfg.Client, takeover.QueryHeld, takeover.HeldParams{Key: key})
		if ctx.Err() != nil || !api.Unavailable(client.CodeOf(err)) {
			break
		}
	}
	return h, err
}

// adopt proposes a held call, or checks that an earlier attempt has proposed exactly this.
// Attempts that propose at the same time sign actions with the same id, of which one is applied.
func (g *Gate) adopt(ctx context.Context, c *call, h takeover.Hold) (*pending, error) {
	want, err := g.proposalOf(c, c.rule.Proposal, h.Call)
	if err != nil {
		return nil, err
	}
	if h.TimeoutMS != c.rule.Timeout.Milliseconds() || h.Subject != "" && !g.wouldPropose(c, h) {
		return nil, machine.Refuse(client.CodeUnproven, "find out who else has the gate's key, and replace it with `deliberd agent rotate`", "the decision held for this call is not one that this policy would have opened")
	}
	id, step := h.Action(), stepResumed
	if h.Subject == "" {
		me := g.cfg.Client.Me()
		action, err := me.Key().Sign(me.Cluster, id, want.kind, me.ID, c.bodyToSend(want))
		if err != nil {
			return nil, err
		}
		if id, _, err = g.open(ctx, action); err != nil {
			return nil, err
		}
		step = stepProposed
	}
	p := g.pendingOf(c, want, id)
	p.since, p.step = h.Since, step
	return p, nil
}

// idReused also finds the refusal that the client has not believed without a proof.
func idReused(err error) bool {
	e, refused := errors.AsType[*client.Error](err)
	return refused && (e.Code == machine.CodeIDReused || e.Data["refusal"] == machine.CodeIDReused)
}

// adoptRival continues the decision that an attempt of another run has opened at the same moment, in an
// action that differs in its field held. It returns the refusal unless the cluster proves that there is one.
func (g *Gate) adoptRival(ctx context.Context, c *call, h takeover.Hold, refusal error) (*pending, error) {
	now, _, err := g.hold(ctx, c)
	switch {
	case errors.Is(err, errTakenOver):
		return nil, err
	case err != nil || now.Call != h.Call || now.Subject == "":
		return nil, refusal
	}
	return g.adopt(ctx, c, now)
}

// wouldPropose reports whether a held proposal is the one for this call. One in the base form is adopted too, so that
// its hold ends and the caller is told to ask again.
func (g *Gate) wouldPropose(c *call, h takeover.Hold) bool {
	return slices.ContainsFunc([]proposalForm{c.rule.Proposal, c.rule.BaseProposal}, func(form proposalForm) bool {
		sent, err := g.proposalOf(c, form, h.Call)
		return err == nil && h.Proposal == h.HashOf(sent.kind, sent.body)
	})
}

// stillHeld ends the wait of an attempt that a later one has replaced. A node that says so falsely only fails the
// call, and one that hides it cannot get the decision consumed. The wait for a voided call ends with a proof instead.
func (g *Gate) stillHeld(ctx context.Context, subject, attempt string) error {
	status, err := client.Query(ctx, g.cfg.Client, takeover.QueryGet, takeover.GetParams{Gate: g.cfg.Client.Me().ID, Subject: subject})
	if err == nil && status.State != takeover.Void && status.Attempt != attempt {
		return errTakenOver
	}
	return nil
}

// act signs an action and submits it until its response is proven.
func (g *Gate) act(ctx context.Context, kind string, body any) (client.Answer, error) {
	action, err := g.cfg.Client.Sign(ctx, kind, body)
	if err != nil {
		return client.Answer{}, err
	}
	return g.submit(ctx, action)
}
