package acp

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Weigher replaces the formula of [Weight] in a [Workspace] (§18.2). A cluster
// always uses the formula, since all its nodes must compute the same.
type Weigher interface {
	// Weigh returns a value in [0, 1], the same for the same input. r.Weight holds
	// the formula's result. Any other value refuses the response with out_of_range.
	Weigh(domain string, r Response) Decimal
}

// weighed is a response with its weight recomputed; by may be nil.
func weighed(by Weigher, domain string, r Response) (Response, error) {
	r.Weight = Weight(r.DomainAuthority, r.Confidence, r.TrustScore)
	if by != nil {
		r.Weight = by.Weigh(domain, r)
	}
	if !r.Weight.InUnit() {
		return r, machine.Refuse(machine.CodeOutOfRange, "make the Weigher return a value in [0, 1]", "the response of %.64q weighs %.64s", r.ParticipantID, r.Weight)
	}
	return r, nil
}

// ProposalPolicy is a quorum that needs more than the tally, such as who has
// responded (§18.1). [Custom] makes it a [QuorumPolicy].
type ProposalPolicy interface {
	// IsMet sees a copy of the pending proposal with one response or more. They are
	// sorted by participant, so their order of arrival cannot matter (§13.3).
	IsMet(Proposal) bool
}

// Custom adapts a policy for [Submission] and [Proposal.Verify].
func Custom(policy ProposalPolicy) QuorumPolicy { return custom{policy: policy} }

type custom struct {
	policy   ProposalPolicy
	proposal Proposal
}

// IsMet implements QuorumPolicy.
func (c custom) IsMet(Tally) bool {
	p := c.proposal.clone()
	p.Status, p.Resolution = Pending, nil
	slices.SortFunc(p.Responses, func(a, b Response) int { return cmp.Compare(a.ParticipantID, b.ParticipantID) })
	return len(p.Responses) > 0 && c.policy.IsMet(p)
}

// bind gives a custom policy the proposal that it judges.
func bind(policy QuorumPolicy, p Proposal) QuorumPolicy {
	if c, ok := policy.(custom); ok {
		return custom{c.policy, p}
	}
	return policy
}
