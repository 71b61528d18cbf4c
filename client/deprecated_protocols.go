package client

//lint:file-ignore SA1019 these deprecated methods take the deprecated package's types

import (
	"context"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/deliberation"
	"github.com/deliberd/deliberd/machine"
)

// ACP has a method for each action of the Agent Consensus Protocol.
//
// Deprecated: Use [Do] with the kinds of package acp.
type ACP struct{ c *Client }

// ACP acts as the client's principal.
//
// Deprecated: Use [Do] with the kinds of package acp.
func (c *Client) ACP() ACP { return ACP{c} }

// Submit submits a proposal, an observation or a hypothesis.
//
// Deprecated: Use [Do] with [acp.KindSubmit].
func (p ACP) Submit(ctx context.Context, body acp.SubmitBody) (acp.Result, Answer, error) {
	return Do(ctx, p.c, acp.KindSubmit, body)
}

// Respond endorses or challenges a pending proposal.
//
// Deprecated: Use [Do] with [acp.KindRespond].
func (p ACP) Respond(ctx context.Context, body acp.RespondBody) (acp.Result, Answer, error) {
	return Do(ctx, p.c, acp.KindRespond, body)
}

// Escalate escalates a pending proposal to a human.
//
// Deprecated: Use [Do] with [acp.KindEscalate].
func (p ACP) Escalate(ctx context.Context, body acp.EscalateBody) (acp.Result, Answer, error) {
	return Do(ctx, p.c, acp.KindEscalate, body)
}

// Resolve decides an escalated proposal.
//
// Deprecated: Use [Do] with [acp.KindResolve].
func (p ACP) Resolve(ctx context.Context, body acp.ResolveBody) (acp.Result, Answer, error) {
	return Do(ctx, p.c, acp.KindResolve, body)
}

// Deliberatic has a method for each common action and query of a round.
//
// Deprecated: Use [Do] and [Query] with the kinds and queries of package deliberatic.
type Deliberatic struct{ c *Client }

// Deliberatic acts as the client's principal.
//
// Deprecated: Use [Do] and [Query] with the kinds and queries of package deliberatic.
func (c *Client) Deliberatic() Deliberatic { return Deliberatic{c} }

// do submits a body whose Go type is not the declared one, but whose JSON is.
func (p Deliberatic) do(ctx context.Context, kind string, body any) (deliberation.Answer, Answer, error) {
	return Do(ctx, p.c, machine.ActionOf[any, deliberation.Answer](kind), body)
}

// Open opens a round.
//
// Deprecated: Use [Do] with [deliberatic.KindOpen].
func (p Deliberatic) Open(ctx context.Context, body deliberation.OpenBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindOpen), body)
}

// Position states a position.
//
// Deprecated: Use [Do] with [deliberatic.KindPosition].
func (p Deliberatic) Position(ctx context.Context, body deliberation.PositionBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindPosition), body)
}

// Challenge attacks an argument.
//
// Deprecated: Use [Do] with [deliberatic.KindChallenge].
func (p Deliberatic) Challenge(ctx context.Context, body deliberation.ArgueBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindChallenge), body)
}

// Support supports an argument.
//
// Deprecated: Use [Do] with [deliberatic.KindSupport].
func (p Deliberatic) Support(ctx context.Context, body deliberation.ArgueBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindSupport), body)
}

// Evidence adds evidence to one of the caller's arguments.
//
// Deprecated: Use [Do] with [deliberatic.KindEvidence].
func (p Deliberatic) Evidence(ctx context.Context, body deliberation.EvidenceBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindEvidence), body)
}

// Confirm confirms or rejects the proposed winner.
//
// Deprecated: Use [Do] with [deliberatic.KindConfirm].
func (p Deliberatic) Confirm(ctx context.Context, body deliberation.ConfirmBody) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindConfirm), body)
}

// Done declares that the caller has nothing to add in this phase.
//
// Deprecated: Use [Do] with [deliberatic.KindDone].
func (p Deliberatic) Done(ctx context.Context, round string) (deliberation.Answer, Answer, error) {
	return p.do(ctx, string(deliberatic.KindDone), deliberation.DoneBody{Round: round})
}

// Get returns a round, with its verdict once it has one.
//
// Deprecated: Use [Query] with [deliberatic.QueryGet].
func (p Deliberatic) Get(ctx context.Context, round string, options ...ReadOption) (deliberation.View, error) {
	return Query(ctx, p.c, machine.QueryOf[deliberation.RoundParams, deliberation.View](deliberatic.QueryGet), deliberation.RoundParams{Round: round}, options...)
}

// Explain says why a round's arguments have their strengths.
//
// Deprecated: Use [Query] with [deliberatic.QueryExplain].
func (p Deliberatic) Explain(ctx context.Context, round string, options ...ReadOption) (deliberation.Explanation, error) {
	return Query(ctx, p.c, machine.QueryOf[deliberation.RoundParams, deliberation.Explanation](deliberatic.QueryExplain), deliberation.RoundParams{Round: round}, options...)
}
