package client

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Submit sends a signed action until a node answers it. Submitting the same action again is
// safe and gets the first answer. After an error, [UnknownOutcome] tells whether the action
// may have run, or may still run.
func (c *Client) Submit(ctx context.Context, a Action) (Answer, error) {
	text, err := a.Encode()
	if err != nil {
		return Answer{}, err
	}
	s := submission{c: c, action: a, text: text, past: attempts{reached: c.unsettled.Contains(a.ID)}}
	if c.optional != nil && c.wait == "" {
		s.fallback = &fallback{optionalProofs: c.optional}
	}
	answer, err := s.run(ctx)
	if _, unknown := UnknownOutcome(err); unknown {
		c.unsettled.Add(a.ID, struct{}{})
	}
	return answer, err
}

// submission is one call of [Client.Submit].
type submission struct {
	c        *Client
	action   Action
	text     json.RawMessage
	past     attempts
	heard    bool      // a node has responded
	fallback *fallback // nil unless [ProvenIfPossible] applies
}

// run asks nodes until one settles the outcome.
func (s *submission) run(ctx context.Context) (Answer, error) {
	witnesses := s.c.witnesses()
	if s.c.trust == nil && s.fallback == nil {
		witnesses = 1
	}
	answer, settled, err := canvass(ctx, s.c, witnesses, s.ask)
	if !settled && s.fallback != nil {
		if s.fallback.succeeded { // another node's refusal must then not lead to a second action
			s.past.reached, s.past.lost = true, true
		}
		answer, settled, err = s.fallback.conclude(ctx, s.c, err)
	}
	if e, coded := errors.AsType[*Error](err); coded && !settled {
		return Answer{}, s.unknown(e)
	}
	return answer, err
}

// response is what a node says about an action.
type response struct {
	from    *route
	answer  Answer
	refusal *Error // nil for a success
}

func (r response) outcome() (Answer, error) {
	if r.refusal != nil {
		return Answer{}, r.refusal
	}
	return r.answer, nil
}

// ask is the [question] of a write.
func (s *submission) ask(ctx context.Context, to *route) (_ Answer, settled bool, _ error) {
	if s.heard && !to.once { // in an earlier round
		s.past.reached = true
	}
	got := response{from: to}
	to.past = &s.past
	err := s.c.call(ctx, to, s.action.Kind, s.text, false, &got.answer)
	s.heard = s.heard || to.served
	got.refusal, _ = errors.AsType[*Error](err)
	switch {
	case err == nil:
	case got.refusal == nil, got.refusal.elsewhere(), to.once && !to.served:
		return Answer{}, false, err
	case s.neverRuns():
		return Answer{}, true, err
	}
	firstClaim := s.fallback != nil && s.fallback.doubt == nil
	got, err = s.judge(ctx, got)
	if doubt, coded := errors.AsType[*Error](err); coded && firstClaim && s.fallback.mayRun {
		// This refusal needs no proof, since it leaves the outcome open. A faulty further node would cost it its code.
		s.c.leave(to.at) // so that a lying node does not get the caller's next attempt too
		return Answer{}, true, s.unknown(doubt)
	}
	if err != nil {
		return Answer{}, false, err
	}
	answer, err := got.outcome()
	return answer, true, err
}

// judge turns a response into the final one, or returns why it is not final.
func (s *submission) judge(ctx context.Context, got response) (final response, doubt error) {
	if s.c.trust != nil {
		s.past.reached = true
		if got.refusal == nil && got.answer.Proof == nil {
			return got, unproven("the node says that it is %.40s, and proves nothing", string(got.answer.Finality))
		}
		final, doubt = s.verify(ctx, s.c.trust, got)
		return final, got.explain(doubt)
	}
	got, doubt = s.believe(ctx, got)
	switch {
	case s.fallback == nil, !got.from.served: // in the second case, every node has said wrong_cluster
		return got, doubt
	case doubt != nil:
		s.fallback.mayRun = true
		return got, s.fallback.note(got, doubt)
	}
	return s.fallback.verify(ctx, s, got)
}

// believe is [submission.judge] for a node that is taken to be honest.
func (s *submission) believe(ctx context.Context, got response) (final response, doubt error) {
	switch {
	case got.refusal == nil, s.trusts(got.refusal):
		return got, nil
	case !s.past.reached:
		return got, got.refusal // the state keeps no answer to look up
	}
	final, doubt = s.verify(ctx, nil, got)
	return final, got.explain(doubt)
}

// explain is what the caller is told about a doubt. Honest nodes cannot prove a refusal that the state does not
// keep, so the refusal says more than the failure to look it up.
func (r response) explain(doubt error) error {
	if doubt != nil && r.refusal != nil && r.refusal.proof == nil && !ofOtherVoters(doubt) {
		return r.refusal
	}
	return doubt
}

// neverRuns reports whether the action itself shows that every node refuses it.
func (s *submission) neverRuns() bool {
	_, err := sign.Read(s.text)
	me := s.c.me
	return err != nil || me != nil && me.Cluster != "" && me.Cluster != s.action.Cluster
}

// trusts reports whether a node's word makes a refusal final.
func (s *submission) trusts(refusal *Error) bool {
	switch refusal.Code {
	case machine.CodeIDReused:
		return true // the state keeps the answer to the other action
	case machine.CodeIDTooOld, machine.CodeIDFromFuture, machine.CodeOverQuota, api.CodeInternal, CodeBadAnswer:
		return false
	}
	return !s.past.reached && refusal.Data["wait_ms"] == nil
}
