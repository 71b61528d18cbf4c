package deliberatic

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// allow is the answer that approves a tool call.
const allow = `"allow"`

// holders lists the grant holders who decide in a round's domain, ascending. For a tool call,
// these are only those who count as approvers. An electorate leaves out grants without
// authority in every round, so that the opener cannot shrink it by making the task a tool call.
func (s *step) holders(r *Round) ([]string, error) {
	all, err := s.World.Holders(r.Domain)
	switch {
	case err != nil:
		return nil, err
	case approval.OfCall(s.Step, r.Task, 0) != nil:
		return approval.Counting(s.World, r.Opener, r.Domain, all)
	case r.elected():
		return approval.Counting(s.World, "", r.Domain, all)
	}
	return all, nil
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

// signs notes the key with which a participant confirms or rejects. Keys that one party has
// installed since the opening confirm once together. A second such confirmation is refused instead
// of ignored, so that it cannot end the round before others have answered.
func (s *step) signs(m *Member, accepts bool) error {
	opening := s.state.Opening.counting()
	if opening == nil {
		m.KID = approval.Key(s.Step, s.state.Approval)
		return nil
	}
	if m.KID = s.KID; !accepts {
		return nil
	}
	if s.state.Approval != nil && !quotable(s.Signed) {
		return machine.Refuse(CodeTooLarge, `confirm the answer "allow" or "deny"`, "the confirmation is nested too deeply for a record of approval")
	}
	parties, err := opening.Parties(s.World, m.Agent, m.KID)
	if err != nil {
		return err
	}
	if s.state.LateKeys = s.state.LateKeys || len(parties.Installers()) > 0; !s.state.LateKeys {
		return nil
	}
	members, err := s.members()
	if err != nil {
		return err
	}
	for _, other := range members {
		if confirmed := other.Vote == nil && other.Standing != nil || other.Vote != nil && other.Vote.Accept; !confirmed || other.Agent == m.Agent {
			continue
		}
		theirs, err := opening.Parties(s.World, other.Agent, other.KID)
		if err != nil {
			return err
		}
		if party := parties.Among(theirs); party != "" {
			return approval.LateKey(party)
		}
	}
	return nil
}

// quotable reports whether a signed action is still readable inside an event and its proof.
func quotable(signed []byte) bool {
	const around = 16 // levels of JSON
	return canon.Check(slices.Concat(bytes.Repeat([]byte("["), around), signed, bytes.Repeat([]byte("]"), around))) == nil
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
	yes, err := s.confirmations(v.Winner)
	if err != nil {
		return nil, err
	}
	approvers, err := s.state.Opening.counting().Approvers(s.World, r.Opener, r.Domain, yes)
	if err != nil {
		return nil, err
	}
	if r.reviewApproves(v) {
		if approvers, err = s.withReviewer(&request, approvers); err != nil {
			return nil, err
		}
	}
	return s.state.Opening.counting().Conclude(s.World, &request, true, approvers)
}

// reviewApproves reports whether a verdict has a reviewer whom the opener has asked to decide.
func (r *Round) reviewApproves(v *Verdict) bool {
	return r.OnRejected == EndHuman && slices.Contains(r.Reviewers, v.Reviewer)
}

// grounds are those of a round that has let a call run.
func grounds(s *machine.Step, id string, ended *machine.Approval) (approval.Grounds, error) {
	r, state, err := book{s.Tx}.round(id)
	v, unread := book{s.Tx}.verdict(id)
	if err != nil || v == nil {
		return approval.Grounds{}, cmp.Or(err, unread)
	}
	g := state.Opening.counting().Grounds(ended, r.Domain)
	if r.reviewApproves(v) {
		g.Reviewer, g.Needed = v.Reviewer, state.Approval.Needed
	}
	return g, nil
}

// confirmations lists the signed confirmations of a position that stand on the present evidence.
func (s *step) confirmations(winner string) ([]approval.Answer, error) {
	members, err := s.members()
	if err != nil {
		return nil, err
	}
	var yes []approval.Answer
	for _, m := range members {
		if !s.speaksTo(m.Vote) || !m.Vote.Accept || m.Vote.Winner != winner {
			continue
		}
		signed, err := s.stored(key('b', s.round.ID, slotConfirm, m.Agent))
		if err != nil {
			return nil, err
		}
		yes = append(yes, approval.Answer{ID: m.Agent, KID: m.KID, Signed: bytes.Clone(signed)})
	}
	return yes, nil
}

// withReviewer adds the review that is being applied, if it counts. It is then enough by itself.
func (s *step) withReviewer(request *machine.Approval, approvers []machine.Approver) ([]machine.Approver, error) {
	counts, err := approval.Reviews(s.World, s.round.Opener, s.round.Domain, s.Actor)
	if err != nil || !counts {
		return approvers, err
	}
	reviewer, err := approval.Describe(s.World, approval.Answer{ID: s.Actor, KID: s.KID, Signed: s.Signed})
	if err != nil {
		return nil, err
	}
	parties, err := s.state.Opening.counting().Parties(s.World, s.Actor, s.KID)
	if err != nil {
		return nil, err
	}
	all := []machine.Approver{reviewer}
	for _, a := range approvers {
		theirs, err := s.state.Opening.counting().Parties(s.World, a.ID, a.KID)
		if err != nil {
			return nil, err
		}
		if parties.Among(theirs) == "" {
			all = append(all, a)
		}
	}
	request.Needed = 1
	slices.SortFunc(all, func(a, b machine.Approver) int { return cmp.Compare(a.ID, b.ID) })
	return all, nil
}

// Opening is the entry that opened a round. Keys that one operator installs from then on count once.
type Opening struct {
	Seq uint64 `json:"seq"`
}

// counting is the opening as package approval takes it. Both are nil for a round without one.
func (o *Opening) counting() *approval.Opening {
	if o == nil {
		return nil
	}
	return &approval.Opening{Seq: o.Seq}
}
