package agora

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// checkApprovals refuses a proposal in which a yes could be anything but one other principal's own.
func (p Proposal) checkApprovals() error {
	switch {
	case slices.Contains(p.Voters, p.ProposerID):
		return invalid("leave the proposer out of the voters", "%.64q cannot approve their own proposal", p.ProposerID)
	case len(p.Weights) > 0 || p.AllowDelegation:
		return invalid("leave out weights and allowDelegation", "approvals counts each voter's own yes once")
	case p.Approvals > uint64(len(p.Voters)):
		return invalid("name more voters, or ask for fewer approvals", "%d voters cannot give %d approvals", len(p.Voters), p.Approvals)
	}
	return nil
}

// resolve decides a round by its own rule, or returns nil while it is pending. yes is the number
// of yes votes that count as approvals.
func (p Proposal) resolve(t Tally, yes uint64, veto *Veto, now int64) *Resolution {
	switch {
	case p.Approvals == 0 || veto != nil:
		return resolve(p.Quorum, t, veto, p.timedOut(now), now)
	case yes >= p.Approvals:
		return &Resolution{Outcome: Approved, Tally: &t, ResolvedAt: now}
	case yes+t.VotersRegistered-t.VotesCast < p.Approvals:
		return &Resolution{Outcome: Rejected, Tally: &t, ResolvedAt: now}
	case p.timedOut(now):
		return &Resolution{Outcome: TimedOut, Tally: &t, ResolvedAt: now}
	}
	return nil
}

// request starts the record of approval of a new round, or returns nil for a round without one.
func (s *step) request(p Proposal) *machine.Approval {
	if p.Approvals > 0 {
		return approval.Request(s.Actor, p.Action, p.Approvals)
	}
	needed, _ := p.Quorum.Needed(uint64(len(p.Voters)))
	return approval.OfCall(s.Step, p.Action, needed)
}

// approvers lists the voters whose own yes counts now. One who has been revoked, or has lost
// their authority, since voting does not.
func (s *step) approvers(r *record, round *Round) ([]string, error) {
	yes := slices.DeleteFunc(slices.Clone(round.proposal.Voters), func(id string) bool { return round.votes[id].Choice != Yes })
	return approval.Counting(s.World, r.Proposal.ProposerID, r.Domain, yes)
}

// approvalsOf is the number of yes votes that decide a round with approvals. It reads the
// whole round only when the tally would approve it.
func (s *step) approvalsOf(r *record) (uint64, error) {
	yes := uint64(r.Tally.YesWeight)
	if r.Proposal.Approvals == 0 || yes < r.Proposal.Approvals {
		return yes, nil
	}
	s.Work.Spend(10 * int(r.Tally.VotersRegistered))
	round, _, err := s.everybody(r)
	if err != nil {
		return 0, err
	}
	by, err := s.approvers(r, round)
	return uint64(len(by)), err
}

// conclude completes the record of approval of a resolved round.
func (s *step) conclude(r *record, round *Round) error {
	if r.Approval == nil {
		return nil
	}
	by, err := s.approvers(r, round)
	r.Approval = approval.Conclude(r.Approval, r.Resolution.Outcome == Approved, by)
	return err
}
