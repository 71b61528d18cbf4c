// An invitation can name a voter that its node replaces. The old voter keeps its seat until the new one is ready, and
// then one epoch exchanges them, so the number of voters, the quorum and f never change. Raft needs no step in
// between: the old voters sign the change, and the new ones start a group of their own.

package membership

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// CodeNotReplaceable refuses to replace a node that is no voter, or the only one.
const CodeNotReplaceable = "not_replaceable"

// checkReplaceable refuses a node whose seat among the voters cannot be handed over. One voter must stay, because
// the replaced one stops for good, perhaps before its successor has fetched the end of the log.
func checkReplaceable(voters []Voter, node string) error {
	if !slices.ContainsFunc(voters, func(v Voter) bool { return v.Node == node }) {
		return machine.Refuse(CodeNotReplaceable, "remove it, and invite a node that replaces none", "%s is no voter", node)
	}
	if len(voters) == 1 {
		return machine.Refuse(CodeNotReplaceable, "invite a second voter, and then remove this one",
			"%s is the only voter, so no other could pass on the log", node)
	}
	return nil
}

// ownerOf is the operator that will own an invited node. A seat changes hands only if the invitation says so.
func (s *step) ownerOf(b Invite) (string, error) {
	if b.Replaces == "" {
		return cmp.Or(b.Operator, s.Actor), nil
	}
	if b.Role != RoleVoter {
		return "", machine.Refuse(machine.CodeMalformed, "invite a voter, or leave out replaces (deliberd: --replace)",
			"an observer replaces no node")
	}
	old, err := s.member(b.Replaces)
	if r, ok := machine.IsRefusal(err); ok && r.Code == CodeRemoved {
		r.Fix = "invite a node that replaces none"
	}
	if err != nil {
		return "", err
	}
	e, err := s.current()
	if err != nil {
		return "", err
	}
	return cmp.Or(b.Operator, old.Operator), checkReplaceable(e.Voters, old.Node)
}

// replacements lists the invitations that name a voter to replace, and match.
func (s *step) replacements(match func(*invitationRecord) bool) ([]InvitationView, error) {
	if s.Version < feature.VoterReplacement {
		return nil, nil
	}
	return s.invitations(func(i *invitationRecord) bool { return i.Replaces != "" && match(i) })
}

// vacateFor removes the voter that a joining node replaces, if there is one, and returns the voters that stay.
func (s *step) vacateFor(node string, voters []Voter) ([]Voter, error) {
	used, err := s.replacements(func(i *invitationRecord) bool { return i.Node == node })
	if err != nil || len(used) == 0 {
		return voters, err
	}
	old, err := s.member(used[0].Replaces)
	if err != nil {
		return nil, err
	}
	return without(voters, []Node{*old}), s.endNode(old, used[0].Change)
}

// endReplacements ends the invitations and joining nodes whose voter cannot be replaced in the next epoch. Their
// approvers have agreed to an exchange, and not to one more voter.
func (s *step) endReplacements(next []Voter) error {
	void := func(i *invitationRecord) bool { return checkReplaceable(next, i.Replaces) != nil }
	found, err := s.replacements(void)
	if err != nil {
		return err
	}
	for _, i := range found {
		switch i.State {
		case Open, PendingApproval:
			err = s.revokeInvitation(Uninvite{Key: i.Key})
		case Used:
			err = s.endIfJoining(i.Node)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *step) endIfJoining(node string) error {
	n, err := s.node(node)
	if err != nil || n == nil || n.Role != RoleJoining {
		return err
	}
	return s.endNode(n, s.ID)
}

// replacedBy is the voter that a pending change would replace, or empty.
func (s state) replacedBy(c *changeRecord) (string, error) {
	if c.What != changeInvite {
		return "", nil
	}
	i, err := s.invitation(c.Subject)
	if err != nil || i == nil {
		return "", err
	}
	return i.Replaces, nil
}
