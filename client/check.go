package client

import (
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// checkTime bounds the reads that check one response.
const checkTime = 5 * time.Second

// ProvenIfPossible verifies the responses to writes, for programs that must also work where
// [Proven] fails, as after a recovery that is not accepted. If no node can prove a success, the
// write succeeds and unverified gets the reason. A Byzantine node can bring that about.
//
// A refusal without a proof keeps its code and has an [UnknownOutcome], unless the client knows
// one node and that reports a single voter. With [Proven] or [Ordered] the option has no effect.
func ProvenIfPossible(unverified func(reason error)) Option {
	return func(c *Client) { c.checker = &checker{unverified: unverified} }
}

// checker verifies what a client that believes its node has been told.
type checker struct {
	trust      trust
	unverified func(reason error)
}

// claim is a node's response to a write that has not been verified.
type claim struct {
	answer  Answer
	refusal *Error // nil for a success
	doubt   error  // why it is not verified
}

// excused reports whether the claim is a success that an honest node may be unable to prove.
func (c *claim) excused() bool {
	if ofOtherVoters(c.doubt) {
		return false
	}
	code := CodeOf(c.doubt)
	return c.refusal == nil && code != CodeUnproven && code != machine.CodeNotFound && code != attest.CodeWrongProof
}

// run submits the action to nodes in turn until one proves its response.
func (k *checker) run(ctx context.Context, first submission) (Answer, error) {
	var last *claim
	var search epochSearch
	for left := first.c.witnesses(); left > 0 && ctx.Err() == nil || last == nil; {
		s := first
		answer, err := s.run(ctx)
		refusal, coded := errors.AsType[*Error](err)
		if err != nil && (!coded || !s.needsProof(refusal)) {
			if last == nil {
				return Answer{}, err
			}
			break
		}
		next := &claim{answer: answer, refusal: refusal}
		if answer, err = k.check(ctx, &s, next); next.doubt == nil {
			return answer, err
		}
		if last != nil && last.excused() && CodeOf(next.doubt) == machine.CodeRevoked {
			break // the action may have ended the key that signed it
		}
		if last == nil || !next.excused() {
			last = next
		}
		if !search.passOver(ctx, s.c, s.past.last, next.doubt) {
			s.c.leave(s.past.last)
			left--
		}
	}
	return k.conclude(ctx, first, last)
}

// needsProof reports whether only a node's word has made a refusal final.
func (s *submission) needsProof(refusal *Error) bool {
	everyNodeSaysSo := refusal.Code == machine.CodeWrongCluster
	return refusal.unsettled == nil && !refusal.elsewhere() && !everyNodeSaysSo && !s.neverRuns()
}

// check returns the proven outcome of the action, or sets the claim's doubt.
func (k *checker) check(ctx context.Context, s *submission, got *claim) (Answer, error) {
	kept, p, err := k.prove(ctx, s, got)
	switch {
	case err != nil:
		got.doubt = err
	case got.refusal != nil:
		answer, err := s.outcomeOf(kept, p, got.refusal)
		if refusal, ok := errors.AsType[*Error](err); ok {
			refusal.proven = true
		}
		return answer, err
	case !s.matches(got.answer, kept):
		got.doubt = anotherAnswer()
	}
	return got.answer, nil
}

// prove returns the verified answer that the state keeps for the action.
func (k *checker) prove(ctx context.Context, s *submission, got *claim) (_ *fsm.Kept, p *proof.Proof, err error) {
	if got.refusal == nil && got.answer.Finality != api.Attested {
		return nil, nil, errors.New("the node says that the voters have not attested it")
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	if p = got.answer.Proof; p == nil {
		if p, err = s.c.Prove(ctx, api.Wanted{Action: s.action.ID}); err != nil {
			return nil, nil, err
		}
	}
	return s.open(ctx, &k.trust, p)
}

// conclude reports a claim that no node has proven.
func (k *checker) conclude(ctx context.Context, s submission, last *claim) (Answer, error) {
	if e, _ := AsError(last.doubt); ofOtherVoters(last.doubt) {
		return Answer{}, s.unknown(e)
	}
	if last.refusal != nil {
		if s.c.hasOneVoter(ctx) {
			return Answer{}, last.refusal
		}
		return Answer{}, s.unknown(last.refusal)
	}
	if !last.excused() {
		e, _ := AsError(unproven("the node reports success, and does not prove it: %v", last.doubt))
		return Answer{}, s.unknown(e)
	}
	k.unverified(last.doubt)
	return last.answer, nil
}

// hasOneVoter reports whether the client's only node says that its cluster has one voter. Such a
// cluster tolerates no fault, so a proof would add nothing to that node's word.
func (c *Client) hasOneVoter(ctx context.Context) bool {
	if len(c.endpoints) > 1 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	st, err := c.Status(ctx)
	return err == nil && len(st.Voters) == 1
}
