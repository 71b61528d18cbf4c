package gate

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/service/approvers"
	"github.com/deliberd/deliberd/machine"
)

// A decision that was opened below state-machine version 3 does not say who approved it. The gate
// then recounts it from proven events. A node that hides one can only make the call fail.

// history is the events of one decision, up to the proven one that has approved it.
type history struct {
	client *client.Client
	since  uint64
	end    *fsm.Record
}

// checkWhole refuses with archived if streams no longer show all events. A recount that falls short proves nothing then.
func (h history) checkWhole(ctx context.Context) error {
	for listed, err := range h.client.Events(ctx, h.since, false) {
		if listed.Type == fsm.ArchivedRecord {
			return machine.Refuse(archive.CodeArchived, "call again after the rule's timeout, which asks the approvers anew",
				"the answers to %s are archived, and cannot be counted", h.end.Subject)
		}
		if err != nil || listed.Index >= h.end.Index {
			return err
		}
	}
	return ctx.Err()
}

// proven decodes the events of one type before the end, each verified and none twice.
func proven[E any](ctx context.Context, h history, typ string) (all []E, err error) {
	last := h.since
	for listed, err := range h.client.EventsOf(ctx, h.end.Subject, h.since) {
		if err != nil || listed.Index >= h.end.Index {
			return all, err
		}
		if listed.Type != typ || listed.Index <= last {
			continue
		}
		event, _, err := h.client.ProveEvent(ctx, listed.Index)
		if err != nil {
			return nil, err
		}
		var e E
		if event.Type != typ || event.Subject != h.end.Subject || json.Unmarshal(event.Data, &e) != nil {
			return nil, fmt.Errorf("event %d is not what the node says it is", listed.Index)
		}
		all, last = append(all, e), listed.Index
	}
	return nil, ctx.Err()
}

// counting keeps the principals whose answers count toward a call of the client's.
func counting(ctx context.Context, c *client.Client, domain string, ids ...string) ([]string, error) {
	return approval.Counting(approvers.Registry(ctx, c), c.Me().ID, domain, ids)
}

func (r agoraRound) recount(ctx context.Context, h history) (bool, error) {
	var end struct{ Dissent []agora.Dissent }
	if err := json.Unmarshal(h.end.Data, &end); err != nil {
		return false, err
	}
	votes, err := proven[agora.Vote](ctx, h, "agora.voted")
	if err != nil {
		return false, err
	}
	var yes []string
	for _, v := range votes { // whoever has voted and has not dissented has voted yes last
		if !slices.ContainsFunc(end.Dissent, func(d agora.Dissent) bool { return d.AgentID == v.AgentID }) {
			yes = append(yes, v.AgentID)
		}
	}
	yes, err = counting(ctx, r.client, r.rule.Domain, yes...)
	return uint64(len(yes)) >= r.rule.Approvals, err
}

func (p acpProposal) recount(ctx context.Context, h history) (bool, error) {
	var end acp.DecisionEvent
	if err := json.Unmarshal(h.end.Data, &end); err != nil {
		return false, err
	}
	if end.Actor != "" {
		human, err := counting(ctx, p.client, p.rule.Domain, end.Actor)
		if counts, alone := len(human) > 0, p.rule.Human || p.rule.Override; !counts || alone || end.Escalation != acp.EscalatedByTie {
			return counts && alone, err
		}
	}
	type response struct {
		Actor     string           `json:"actor"`
		Authority string           `json:"domain_authority"`
		Type      acp.ResponseType `json:"response_type"`
		Weight    string           `json:"weight"`
	}
	responses, err := proven[response](ctx, h, "acp.responded")
	if err != nil {
		return false, err
	}
	var tally acp.Tally
	for _, r := range responses {
		weight, err := acp.ParseDecimal(r.Weight)
		counts, unread := counting(ctx, p.client, p.rule.Domain, r.Actor)
		if err := cmp.Or(err, unread); err != nil {
			return false, err
		}
		if len(counts) > 0 && authority.Positive(r.Authority) {
			tally = tally.Add(r.Type, weight)
		}
	}
	return tally.Responses >= p.rule.Quorum && (end.Actor != "" || tally.Outcome() == acp.Approved), nil
}

func (r deliberaticRound) recount(ctx context.Context, h history) (bool, error) {
	var v deliberatic.Verdict
	if err := json.Unmarshal(h.end.Data, &v); err != nil || v.Count == nil {
		return false, err
	}
	if slices.Contains(r.rule.Reviewers, v.Reviewer) {
		return approval.Reviews(approvers.Registry(ctx, r.client), r.client.Me().ID, r.rule.Domain, v.Reviewer)
	}
	if len(v.Strengths) == 0 || v.Winner != v.Strengths[0].Position { // the confirmations are for another position
		return false, nil
	}
	opened, err := proven[deliberatic.Opened](ctx, h, "deliberatic.opened")
	if err != nil || len(opened) == 0 {
		return false, err
	}
	count, err := counting(ctx, r.client, r.rule.Domain, opened[0].Participants...)
	accepts := v.Count.Accepts
	for _, id := range opened[0].Participants { // any of the others who has spoken may have confirmed
		if !slices.Contains(count, id) && (v.Turnout == nil || !slices.Contains(v.Turnout.Silent, id)) {
			accepts--
		}
	}
	return accepts > 0 && accepts >= deliberatic.TwoThirdsOf(max(len(count), len(r.rule.Participants))), err
}
