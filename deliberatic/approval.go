package deliberatic

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// allow is the answer that approves a tool call.
const allow = `"allow"`

// holders lists the grant holders who decide in a round's domain, ascending. For a tool call,
// these are only those who count as approvers.
func (s *step) holders(r *Round) ([]string, error) {
	all, err := s.World.Holders(r.Domain)
	if err != nil || approval.OfCall(s.Step, r.Task, 0) == nil {
		return all, err
	}
	return approval.Counting(s.World, r.Opener, r.Domain, all)
}

// authorized refuses a named participant of a tool call whose confirmation would not count, and
// could end the round before those whose confirmations do.
func (s *step) authorized(r *Round, id string) error {
	if approval.OfCall(s.Step, r.Task, 0) == nil {
		return nil
	}
	counts, err := approval.Counts(s.World, r.Opener, r.Domain, id)
	if err == nil && !counts {
		err = machine.Refuse(machine.CodeNoGrant, "name other participants, or have an operator grant authority with registry.grant", "%s cannot decide on this tool call: they have no authority in %s, or are its requester", id, r.Domain).With("principal", id)
	}
	return err
}

// approvalOf completes the record of approval of a tool call, and is nil for other rounds. A
// call is approved if "allow" has won, and either two thirds of the participants have confirmed
// that or, where the opener has asked for reviews, one of the round's reviewers has chosen it.
func (s *step) approvalOf(v *Verdict) (*machine.Approval, error) {
	if s.state.Approval == nil {
		return nil, nil
	}
	r, request := s.round, *s.state.Approval
	if string(v.Answer) != allow {
		return approval.Conclude(&request, false, []string{}), nil
	}
	members, err := s.members()
	if err != nil {
		return nil, err
	}
	var yes []string
	for _, m := range members {
		stands, err := approval.Stands(s.World, m.KID)
		if err != nil {
			return nil, err
		}
		if stands && s.speaksTo(m.Vote) && m.Vote.Accept && m.Vote.Winner == v.Winner {
			yes = append(yes, m.Agent)
		}
	}
	by, err := approval.Counting(s.World, r.Opener, r.Domain, yes)
	if err != nil || r.OnRejected != EndHuman || !slices.Contains(r.Reviewers, v.Reviewer) {
		return approval.Conclude(&request, true, by), err
	}
	counts, err := approval.Reviews(s.World, r.Opener, r.Domain, v.Reviewer)
	if counts {
		request.Needed, by = 1, slices.Sorted(slices.Values(append(by, v.Reviewer)))
	}
	return approval.Conclude(&request, true, by), err
}
