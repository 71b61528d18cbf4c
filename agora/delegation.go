package agora

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Delegate makes another voter's choice count for a voter too, with that voter's
// weight, unless the voter casts a vote of its own, before or afterwards. It replaces
// the voter's earlier delegation. A delegate who has not voted may delegate further.
//
// Refusals: round_already_resolved, delegation_not_allowed, not_a_voter (for
// either of the two), delegation_cycle.
func (r *Round) Delegate(voter, to string) error {
	if r.resolution != nil {
		return resolved(r.resolution.Outcome)
	}
	if !r.proposal.AllowDelegation {
		return machine.Refuse(CodeNoDelegation, "vote yourself", "the round was opened without allowDelegation")
	}
	for _, id := range []string{voter, to} {
		if !slices.Contains(r.proposal.Voters, id) {
			return notAVoter(id)
		}
	}
	for next, ok := to, true; ok; next, ok = r.delegations[next] {
		if next == voter {
			return machine.Refuse(CodeDelegationCycle, "vote yourself, or delegate to somebody else", "by way of %.64q the vote would come back to %.64q", to, voter)
		}
	}
	if r.delegations == nil {
		r.delegations = map[string]string{}
	}
	r.delegations[voter] = to
	return nil
}

// Revoke ends a voter's delegation: what the delegate has said no longer counts for
// the voter. Refusals: round_already_resolved, not_found.
func (r *Round) Revoke(voter string) error {
	if r.resolution != nil {
		return resolved(r.resolution.Outcome)
	}
	if _, ok := r.delegations[voter]; !ok {
		return machine.Refuse(machine.CodeNotFound, "agora.get shows the delegations", "%.64q has not delegated in this round", voter)
	}
	if delete(r.delegations, voter); len(r.delegations) == 0 {
		r.delegations = nil
	}
	return nil
}

// CastBy maps each voter whose vote counts by delegation to the voter who cast it:
// the first along the chain of delegates who has voted. It takes linear time.
func (r *Round) CastBy() map[string]string {
	castBy, seen := map[string]string{}, map[string]bool{}
	var follow func(id string) (string, bool)
	follow = func(id string) (string, bool) {
		if _, voted := r.votes[id]; voted {
			return id, true
		}
		if to, ok := r.delegations[id]; ok && !seen[id] {
			seen[id] = true
			if by, ok := follow(to); ok {
				castBy[id] = by
			}
		}
		by, ok := castBy[id]
		return by, ok
	}
	for _, id := range r.proposal.Voters {
		follow(id)
	}
	return castBy
}

// counted is the vote that counts for each voter. Its AgentID is who cast it.
func (r *Round) counted() map[string]Vote {
	if len(r.delegations) == 0 {
		return r.votes
	}
	all := maps.Clone(r.votes)
	for id, by := range r.CastBy() { // order: a map again
		all[id] = r.votes[by]
	}
	return all
}
