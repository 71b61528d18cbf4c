package client

// This file decides what a client with [ProvenIfPossible] reports when no node has proven its response.

import (
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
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
	return func(c *Client) { c.optional = &optionalProofs{unverified: unverified} }
}

// optionalProofs is what [ProvenIfPossible] adds to a client.
type optionalProofs struct {
	trust      trust
	unverified func(reason error)
}

// fallback keeps, for one write, the unverified response that is reported if no node proves one.
type fallback struct {
	*optionalProofs
	claim     response
	doubt     error // why the claim is not verified; nil while there is no claim
	mayRun    bool  // a refusal is not final even if its node is honest
	succeeded bool  // a node has reported success
}

// excused reports whether a response is a success that an honest node may be unable to prove.
func excused(got response, doubt error) bool {
	if got.refusal != nil || ofOtherVoters(doubt) {
		return false
	}
	code := CodeOf(doubt)
	return code != CodeUnproven && code != machine.CodeNotFound && code != attest.CodeWrongProof
}

// verify is [submission.verify] in limited time, and notes a response that fails it.
func (f *fallback) verify(ctx context.Context, s *submission, got response) (response, error) {
	f.succeeded = f.succeeded || got.refusal == nil
	if got.refusal == nil && got.answer.Finality != api.Attested {
		return got, f.note(got, errors.New("the node says that the voters have not attested it"))
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	final, doubt := s.verify(ctx, &f.trust, got)
	if doubt != nil {
		return got, f.note(got, doubt)
	}
	if got.refusal == nil {
		return got, nil // it has a proof only if its kind is binding, as for any other client
	}
	return final, nil
}

// note returns the doubt. A success stays the claim only while every node's response is excused.
func (f *fallback) note(got response, doubt error) error {
	switch {
	case f.doubt != nil && excused(f.claim, f.doubt) && CodeOf(doubt) == machine.CodeRevoked:
		// The action may have ended the key that signed it.
	case f.doubt == nil || !excused(got, doubt):
		f.claim, f.doubt = got, doubt
	}
	return doubt
}

// conclude reports the claim, or err if there is none.
func (f *fallback) conclude(ctx context.Context, c *Client, err error) (_ Answer, settled bool, _ error) {
	switch {
	case f.doubt == nil:
		return Answer{}, false, err
	case ofOtherVoters(f.doubt):
		return Answer{}, false, f.doubt
	case f.claim.refusal != nil:
		return Answer{}, !f.mayRun && c.hasOneVoter(ctx), f.claim.refusal
	case !excused(f.claim, f.doubt):
		return Answer{}, false, unproven("the node reports success, and does not prove it: %v", f.doubt)
	}
	f.unverified(f.doubt)
	return f.claim.answer, true, nil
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
