// A write is admitted, ordered, and answered once it is as final as its sender wants.

package core

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/raftpath"
)

// Submit implements api.Backend: it refuses at once what apply would refuse
// for its signature, its sender or its shape, then orders the action and waits
// until it is attested, or applied here if ctx asks for [api.Ordered].
func (n *Core) Submit(ctx context.Context, action []byte) (api.Answer, error) {
	if err := n.CheckServing(); err != nil {
		return api.Answer{}, err
	}
	text, u, err := WellFormed(action)
	if err != nil {
		return api.Answer{}, err
	}
	leave, submitted := func(bool) {}, false
	defer func() { leave(submitted) }()
	var sender raftpath.Sender
	propose := func() (orderedAnswer, error) { return n.propose(ctx, sender, text) }
	answer, err := n.answer(ctx, u.Action().Actor, propose, func() (orderedAnswer, error) {
		v, err := n.admission.admit(ctx, u)
		if sender = v.sender(u); v.answered || err != nil {
			v.before.Repeated = true
			return v.before, err
		}
		turn, err := n.enterWrite(ctx, u)
		if err != nil {
			return orderedAnswer{}, err
		}
		leave = turn
		if err := n.admission.charge(u, v); err != nil {
			return orderedAnswer{}, err
		}
		if err := n.signers.checkSigners(ctx, u.Action()); err != nil {
			return orderedAnswer{}, err
		}
		submitted = true
		answer, err := propose()
		answer.Repeated = false
		return answer, err
	})
	return answer, n.clock.explainOldID(err)
}

// answer runs submit, which orders an action, and returns its answer as final as ctx wants it.
// again orders it anew after a revocation.
func (n *Core) answer(ctx context.Context, actor string, again, submit func() (orderedAnswer, error)) (api.Answer, error) {
	if n.attestation.wantsAttested(ctx) {
		if n.finality != nil {
			defer n.finality.Expect()()
		}
		return n.attestation.attestedAnswer(ctx, submit, again)
	}
	answer, err := submit()
	if err != nil {
		return api.Answer{}, err
	}
	n.attestation.own.note(actor, answer.end)
	out, err := answerOf(answer.Answer)
	out.Repeated = answer.Repeated
	return out, err
}

// propose submits canonical text and decodes the answer, which is only ordered.
func (n *Core) propose(ctx context.Context, sender raftpath.Sender, text []byte) (orderedAnswer, error) {
	began := time.Now()
	raw, _, err := n.path.SubmitFrom(ctx, sender, text)
	if err != nil {
		return orderedAnswer{}, err
	}
	n.hooks.Committed(time.Since(began))
	return decodeOrderedAnswer(raw)
}

func answerOf(a fsm.Answer) (api.Answer, error) {
	if a.Refusal != nil {
		return api.Answer{}, a.Refusal
	}
	return api.Answer{Seq: a.Seq, StampMS: a.Stamp, ActionID: a.ActionID, Result: a.Result, Finality: api.Ordered}, nil
}

// Act sends an action of the node's own. It returns the result once that is attested, so that it may leave the node.
func (n *Core) Act(ctx context.Context, kind string, body any) (json.RawMessage, error) {
	if err := n.versions.check(); err != nil {
		return nil, err
	}
	answer, err := n.author.send(api.WithFinality(ctx, api.Attested), kind, body)
	return answer.Result, err
}

// submitOwn is Submit without admission, for an action that this node has signed.
func (n *Core) submitOwn(ctx context.Context, text []byte) (api.Answer, error) {
	propose := func() (orderedAnswer, error) { return n.propose(ctx, raftpath.Sender{Actor: n.keys.ID()}, text) }
	return n.answer(ctx, n.keys.ID(), propose, propose)
}
