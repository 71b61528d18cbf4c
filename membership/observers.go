package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// From [feature.ApprovedObservers] on, a quorum decides who holds the cluster's data: it approves the observers of
// operators without a voter, and can end any observer or invitation.

// maxGuests bounds an operator's unused invitations, observers and joining nodes together, and so
// the work of the change that retires it.
const maxGuests = 256

// CodeTooManyNodes refuses an invitation by an operator that has too many of those.
const CodeTooManyNodes = "too_many_nodes"

const changeRevokeInvitation = "revoke_invitation"

// KindRevokeInvitation lets a quorum withdraw an invitation without its inviter.
var KindRevokeInvitation = declareChange(changeRevokeInvitation, "Withdraw another operator's unused invitation; may need other operators' approval.", rule[Uninvite]{
	since:   feature.ApprovedObservers,
	event:   "membership.invitation_revoked",
	subject: func(b Uninvite) string { return b.Key },
	check:   (*step).checkRevokeInvitation,
	apply:   (*step).revokeInvitation,
})

func (s *step) checkRevokeInvitation(b Uninvite) error {
	i, err := s.knownInvitation(b.Key)
	switch {
	case err != nil || i.unused():
		return err
	case i.State == Used:
		return i.usedAlready()
	}
	return machine.Refuse(machine.CodeNotFound, "nothing is left to do", "the invitation is %s", i.State)
}

func (s *step) revokeInvitation(b Uninvite) error {
	i, err := s.knownInvitation(b.Key)
	if err != nil {
		return err
	}
	return s.withdrawInvitation(i)
}

// needsApproval reports whether an invitation is a change that a quorum must approve. An operator
// with a voter holds all data already, so its observers need none.
func (s *step) needsApproval(i *invitationRecord) (bool, error) {
	if i.Role == RoleVoter || s.Version < feature.ApprovedObservers {
		return i.Role == RoleVoter, nil
	}
	e, err := s.current()
	return err == nil && !ownsOneOf(i.Operator, e.Voters), err
}

func ownsOneOf(operator string, voters []Voter) bool {
	return slices.ContainsFunc(voters, func(v Voter) bool { return v.Operator == operator })
}

// withdrawUnapproved withdraws the invitations for observers of the operators that own none of the
// next voters any more. They could otherwise lay in a stock before their last voter is removed.
func (s *step) withdrawUnapproved(next []Voter) error {
	e, err := s.current()
	if err != nil || s.Version < feature.ApprovedObservers {
		return err
	}
	return s.withdrawInvitations(func(i *invitationRecord) bool {
		return i.Role == RoleObserver && ownsOneOf(i.Operator, e.Voters) && !ownsOneOf(i.Operator, next)
	})
}

// checkGuests refuses an invitation beyond the actor's [maxGuests].
func (s *step) checkGuests() error {
	if s.Version < feature.ApprovedObservers {
		return nil
	}
	unused, err := s.invitations(func(i *invitationRecord) bool { return i.unused() && i.By == s.Actor })
	if err != nil {
		return err
	}
	members, err := Members(s.tx)
	guests := slices.DeleteFunc(members, func(n Node) bool { return n.Operator != s.Actor || n.Role == RoleVoter })
	if err != nil || len(unused)+len(guests) < maxGuests {
		return err
	}
	return machine.Refuse(CodeTooManyNodes, "withdraw an invitation with membership.uninvite, or remove an observer",
		"%s has %d unused invitations and nodes that do not vote, which is the limit", s.Actor, maxGuests)
}
