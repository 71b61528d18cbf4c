package client

// The replicated state keeps the answer to each action. This file checks a node's response against that answer.

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/proof"
)

// verify returns the response that the state keeps, or why the node has not shown it. Every field of a success
// must match. Without a trust, the proof is read but not verified.
func (s *submission) verify(ctx context.Context, t *trust, got response) (response, error) {
	kept, p, err := s.kept(ctx, t, got)
	switch {
	case err != nil:
		return got, err
	case got.refusal == nil && !s.matches(got.answer, kept):
		return got, anotherAnswer()
	case got.refusal == nil:
		got.answer.Proof = p
	case kept.Code == "":
		got.refusal = nil
		got.answer = Answer{
			Seq: kept.Seq, StampMS: kept.Stamp, ActionID: s.action.ID, Result: kept.Result, Finality: api.Attested, Proof: p,
		}
	default:
		if kept.Code != got.refusal.Code { // otherwise the node's wording is used, because the state keeps none
			message := fmt.Sprintf("action %s was refused in entry %d", s.action.ID, kept.Seq)
			got.refusal = &Error{Code: kept.Code, Message: message, Fix: "sign it again if the reason is gone"}
		}
		got.refusal.Data, got.refusal.proven = kept.Data, t != nil
	}
	return got, nil
}

// kept returns the action's kept answer and the proof that shows it. It asks for the proof if the response
// has none, as when no proof was requested, or the node could not make one in time.
func (s *submission) kept(ctx context.Context, t *trust, got response) (kept *fsm.Kept, p *proof.Proof, err error) {
	p = got.answer.Proof
	if got.refusal != nil {
		p = got.refusal.proof
	}
	if p == nil {
		if p, err = s.c.prove(ctx, got.from.followUp(), api.Wanted{Action: s.action.ID}); err != nil {
			return nil, nil, err
		}
	}
	if t != nil {
		kept, p, err = s.c.checkAnswer(ctx, got.from, t, s.action.ID, p)
	} else if p.Answer != nil && json.Unmarshal([]byte(p.Answer.Text), &kept) != nil {
		kept = nil
	}
	if err != nil {
		return nil, nil, err
	}
	read, err := sign.Read(s.text)
	if hash := read.Hash(); err != nil || kept == nil || !bytes.Equal(kept.Hash, hash[:]) {
		return nil, nil, anotherAnswer()
	}
	return kept, p, nil
}

// matches reports whether a successful response is the one that the state keeps.
func (s *submission) matches(got Answer, kept *fsm.Kept) bool {
	return kept.Code == "" && got.Seq == kept.Seq && got.StampMS == kept.Stamp && got.ActionID == s.action.ID &&
		got.Finality == api.Attested && sameJSON(got.Result, kept.Result)
}

func anotherAnswer() error { return unproven("the proof is that of another answer") }
