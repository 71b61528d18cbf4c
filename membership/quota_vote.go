package membership

import (
	"bytes"
	"cmp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// An operator's quota is a pending change on which each operator has one vote. It is proposed with registry.quota.

const changeQuota = "quota"

func init() {
	changeKinds[changeQuota] = rule[roster.Quota]{
		event:    "membership.quota_approved",
		annotate: func(b *roster.Quota, by []string) { b.Approvals = by },
	}
}

func majorityOf(operators []string) electorate { return electorate{operators, len(operators)/2 + 1} }

// React implements [machine.Machine]: a request for an operator's quota proposes that change.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	request, ok := e.Data.(roster.QuotaRequest)
	if !ok {
		return nil, nil
	}
	action := ctx.Cause.Action()
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx, Actor: action.Actor, ID: action.ID})
	err := s.proposeQuota(roster.Quota(request))
	return s.Events, err
}

func (s state) quotaChange(operator string, q roster.Quota) (*changeRecord, error) {
	ids, err := s.operatorIDs()
	return &changeRecord{What: changeQuota, Subject: q.Principal, By: operator, Body: canon.MustMarshal(q), Operators: ids}, err
}

// proposeQuota replaces the actor's earlier proposal for the same operator, which bounds their number.
func (s *step) proposeQuota(q roster.Quota) error {
	c, err := s.quotaChange(s.Actor, q)
	if err != nil {
		return err
	}
	earlier, err := s.pendingWhere(func(other *changeRecord) bool {
		return other.What == c.What && other.Subject == c.Subject && other.proposedBy(s.Actor) && !bytes.Equal(other.Body, c.Body)
	})
	for i := 0; err == nil && i < len(earlier); i++ {
		_, err = s.abandon(earlier[i], s.Actor)
	}
	if err == nil {
		_, err = s.propose(c)
	}
	return err
}

// This state as the registry reads it when an operator's quota is requested.
type (
	QuotaView   = roster.QuotaVotes
	QuotaVote   = roster.QuotaVote
	QuotaChange = roster.Quota
)

// QuotaVotes makes that view of the machine's keys.
func QuotaVotes(tx machine.Tx, ctx machine.Ctx) QuotaView {
	return quotaView{newStep(&machine.Step{Tx: tx, Ctx: ctx})}
}

type quotaView struct{ step *step }

func (v quotaView) Pending() ([]roster.QuotaVote, error) {
	pending, err := v.step.pendingWhere(func(c *changeRecord) bool { return c.What == changeQuota })
	votes := make([]roster.QuotaVote, len(pending))
	for i := 0; err == nil && i < len(pending); i++ {
		votes[i], err = v.vote(pending[i])
	}
	return votes, err
}

func (v quotaView) With(operator string, q roster.Quota) (roster.QuotaVote, error) {
	c, err := v.step.quotaChange(operator, q)
	if err != nil {
		return roster.QuotaVote{}, err
	}
	same, err := v.step.sameAs(c)
	if err != nil {
		return roster.QuotaVote{}, err
	}
	c = cmp.Or(same, c)
	c.countYes(operator)
	return v.vote(c)
}

func (v quotaView) vote(c *changeRecord) (roster.QuotaVote, error) {
	q := roster.Quota{Approvals: c.Approvals}
	if err := canon.Unmarshal(c.Body, &q); err != nil {
		return roster.QuotaVote{}, err
	}
	a, err := v.step.weigh(c)
	return roster.QuotaVote{Quota: q, Needed: a.Needed, Done: a.Done}, err
}
