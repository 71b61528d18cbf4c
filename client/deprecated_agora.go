package client

import (
	"cmp"
	"context"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

// Agora makes Agora's calls as the first release did: a round may go by its bare id,
// and a Status is "open", "approved", "rejected", "vetoed" or "timed_out".
//
// Deprecated: Use [Do] and [Query] with the kinds and queries of package agora.
type Agora struct{ c *Client }

// Agora makes Agora's calls as the client's principal.
//
// Deprecated: Use [Do] and [Query] with the kinds and queries of package agora.
func (c *Client) Agora() Agora { return Agora{c} }

// Propose opens a round on an action.
func (p Agora) Propose(ctx context.Context, body agora.ProposeBody) (agora.Result, Answer, error) {
	return p.do(ctx, string(agora.KindPropose), "", body)
}

// Vote votes; the last vote counts.
func (p Agora) Vote(ctx context.Context, body agora.VoteBody) (agora.Result, Answer, error) {
	return p.do(ctx, string(agora.KindVote), body.RoundID, body)
}

// Veto stops a round, whatever the tally.
func (p Agora) Veto(ctx context.Context, body agora.VetoBody) (agora.Result, Answer, error) {
	return p.do(ctx, string(agora.KindVeto), body.RoundID, body)
}

// Evaluate resolves a round if a veto, its quorum or its deadline applies.
func (p Agora) Evaluate(ctx context.Context, round string) (agora.Result, Answer, error) {
	return p.do(ctx, string(agora.KindEvaluate), round, agora.EvaluateBody{RoundID: round})
}

// Get shows a round with its votes, vetoes and resolution.
func (p Agora) Get(ctx context.Context, round string, options ...ReadOption) (agora.View, error) {
	v, err := Query(ctx, p.c, agora.QueryGet, agora.GetParams{RoundID: round}, options...)
	if err == nil {
		v.Status = firstStatus(v.Resolution)
	}
	return v, err
}

// do sends an action. Its result calls the round what the caller did, or a new one by its id.
func (p Agora) do(ctx context.Context, kind, round string, body any) (agora.Result, Answer, error) {
	type result struct {
		agora.Result
		ID string `json:"round_id"`
	}
	r, answer, err := Do(ctx, p.c, machine.ActionOf[any, result](kind), body)
	if err == nil {
		r.RoundID, r.Status = cmp.Or(round, r.ID, r.RoundID), firstStatus(r.Resolution)
	}
	return r.Result, answer, err
}

func firstStatus(r *agora.Resolution) agora.Status {
	switch {
	case r == nil:
		return "open"
	case r.Outcome == agora.TimedOut:
		return "timed_out"
	}
	return agora.Status(r.Outcome)
}
