package client

// This file proves the events of a request's round, at a cost that no node can raise without bound.

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// searchTime is how long one node may offer events that have the wanted timestamp and are not the wanted one.
const searchTime = 5 * time.Second

// provenEvent is an event with its proof and its data.
type provenEvent[D any] struct {
	*proof.Checked
	proof *proof.Proof
	data  D
}

// find proves an event whose data fit. Each node gets one turn.
func find[D any](ctx context.Context, c *Client, want api.Wanted, fits func(D) bool) (provenEvent[D], error) {
	e, _, err := canvass(ctx, c, len(c.endpoints), func(ctx context.Context, to *route) (provenEvent[D], bool, error) {
		e, err := findAt(ctx, c, to, want, fits)
		return e, err == nil, err
	})
	if code := CodeOf(err); code == machine.CodeNotFound || code == machine.CodeMalformed { // the timestamp is false
		err = unproven("no node proves the event %s of %s", want.Type, want.Subject)
	}
	return e, err
}

// findAt goes through the events that have the wanted timestamp.
func findAt[D any](ctx context.Context, c *Client, to *route, want api.Wanted, fits func(D) bool) (provenEvent[D], error) {
	var last uint64
	for skip, deadline := uint64(1), time.Now().Add(searchTime); time.Now().Before(deadline); skip++ {
		var e provenEvent[D]
		var err error
		if e.proof, err = c.prove(ctx, to, want); err != nil {
			return e, err
		}
		if e.Checked, err = c.check(ctx, e.proof); err != nil {
			return e, err
		}
		got := e.Record
		if got == nil || got.Type != want.Type || got.Subject != want.Subject || got.Index <= last {
			break
		}
		if json.Unmarshal(got.Data, &e.data) == nil && fits(e.data) {
			return e, nil
		}
		last, want.Skip, to = got.Index, new(skip), &route{at: to.at, once: true}
	}
	return provenEvent[D]{}, unproven("the node does not prove the event %s of %s", want.Type, want.Subject)
}

// ending is the end of a call's round, or the use of a standing approval.
type ending provenEvent[endData]

type endData struct {
	Approval   machine.Approval
	Resolution agora.Resolution
	Dissent    []agora.Dissent
	Call       json.RawMessage // only of a use
}

func (e *ending) outcome() takeover.RequestStatus {
	switch {
	case e.Record.Type == approval.UsedEvent:
		return takeover.UsedStanding
	case e.data.Resolution.Outcome == agora.Approved && !e.data.Approval.Approved:
		return takeover.Rejected // a quorum can be met by votes that are no approvals
	}
	return takeover.RequestStatus(e.data.Resolution.Outcome)
}

// timeline is the part of agora.get that says when the events of a round have happened.
type timeline struct {
	Proposal   struct{ CreatedAt machine.Stamp }
	Resolution struct{ ResolvedAt machine.Stamp }
	Votes      map[string]agora.Vote
	Vetoes     []agora.Veto
}

func (c *Client) timelines(ctx context.Context, subject string) ([]timeline, error) {
	return claims[timeline](ctx, c, string(agora.QueryGet), agora.GetParams{RoundID: subject})
}

// findInRound is [find] for an event whose time only the round has.
func findInRound[D any](ctx context.Context, c *Client, want api.Wanted, when func(timeline) machine.Stamp,
	fits func(D) bool) (e provenEvent[D], err error) {
	all, err := c.timelines(ctx, want.Subject)
	for _, t := range all {
		want.SinceMS = when(t)
		if e, err = find(ctx, c, want, fits); err == nil {
			break
		}
	}
	return e, err
}

func (c *Client) proveEnding(ctx context.Context, r record) (_ *ending, err error) {
	fits := func(d endData) bool { return d.Approval.Requester == c.me.ID && d.Approval.CallSHA256 == r.CallSHA256 }
	resolved := api.Wanted{Type: "agora.resolved", Subject: r.Subject, SinceMS: r.Decided}
	used := api.Wanted{Type: approval.UsedEvent, Subject: r.Subject, SinceMS: r.Decided, CallSHA256: r.CallSHA256}
	var e provenEvent[endData]
	switch {
	case r.Status == takeover.UsedStanding:
		e, err = find(ctx, c, used, fits)
	case r.Decided == 0: // a restore can void a record before it ends the round
		e, err = findInRound(ctx, c, resolved, func(t timeline) machine.Stamp { return t.Resolution.ResolvedAt }, fits)
	default:
		e, err = find(ctx, c, resolved, fits)
		if err != nil && r.overridden() { // the status no longer says what has decided
			e, err = find(ctx, c, used, fits)
		}
	}
	return (*ending)(&e), err
}

// opening is the data of agora.proposed.
type opening struct {
	Domain, ActionHash       string
	Voters, Vetoers          []string
	TimeoutMS, StartWithinMS int64
}

// proveOpening shows how the round was opened that has approved a call, or has given its standing approval.
// It returns nil if the nodes can serve and none proves that, as after an erasure.
func (c *Client) proveOpening(ctx context.Context, r record) (*opening, error) {
	fits := func(o opening) bool {
		if r.end.outcome() != takeover.UsedStanding {
			return o.ActionHash == r.CallSHA256
		}
		// A decision of another protocol can have the same subject.
		return !slices.ContainsFunc(r.end.data.Approval.By, func(id string) bool { return !slices.Contains(o.Voters, id) })
	}
	want := api.Wanted{Type: "agora.proposed", Subject: r.Subject}
	e, err := findInRound(ctx, c, want, func(t timeline) machine.Stamp { return t.Proposal.CreatedAt }, fits)
	switch {
	case err == nil:
		return &e.data, nil
	case api.Unavailable(CodeOf(err)):
		return nil, err
	}
	return nil, ctx.Err()
}

// proveReason returns the reason that was given with a no, an abstention or a veto.
func (c *Client) proveReason(ctx context.Context, subject string, d agora.Dissent) (string, error) {
	want := api.Wanted{Type: "agora.voted", Subject: subject}
	if d.Kind == "veto" {
		want.Type = "agora.vetoed"
	}
	when := func(t timeline) machine.Stamp {
		for _, veto := range t.Vetoes {
			if d.Kind == "veto" && veto.AgentID == d.AgentID {
				return machine.Stamp(veto.CastAt)
			}
		}
		return machine.Stamp(t.Votes[d.AgentID].CastAt)
	}
	e, err := findInRound(ctx, c, want, when, func(v agora.Vote) bool {
		return v.AgentID == d.AgentID && cmp.Or(string(v.Choice), "veto") == d.Kind
	})
	return e.data.Reason, err
}
