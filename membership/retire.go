package membership

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func (s *step) checkRetire(b RetireOperator) error {
	e, err := s.current()
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(e.Voters, func(v Voter) bool { return v.Operator == b.ID }); i >= 0 && !b.Expel {
		fix := "remove its voters first, one at a time, with membership.remove"
		if s.Version >= feature.Expulsion {
			fix = "remove its voters first with membership.remove, or set expel (deliberd: --expel) to remove them in the same change"
		}
		return machine.Refuse(CodeOwnsVoters, fix, "%s owns voter %s", b.ID, e.Voters[i].Node)
	}
	leaving, err := s.leavingWith(b)
	if err != nil {
		return err
	}
	if len(without(e.Voters, leaving)) == 0 {
		return machine.Refuse(CodeLastVoter, "have each operator confirm its voters with `deliberd operator confirm`, or invite one of its own",
			"%s owns or has invited every voter, and a cluster keeps at least one", b.ID)
	}
	if err := s.checkLosers(b); err != nil {
		return err
	}
	r, err := s.registry()
	if err != nil {
		return err
	}
	return r.CheckRetire(b)
}

// checkLosers refuses an expulsion that takes a voter from an operator that it does not name.
// That one may well run the voter, and the few who are left could then decide alone.
func (s *step) checkLosers(b RetireOperator) error {
	if b.Also != nil && !b.Expel {
		return machine.Refuse(machine.CodeMalformed, "set expel (deliberd: --expel), or leave it out", "also (deliberd: --unconfirmed-of) is for an expulsion")
	}
	losers, err := s.losers(b)
	if b.Also != nil {
		losers = slices.DeleteFunc(losers, func(id string) bool { return slices.Contains(b.Also.UnconfirmedOf, id) })
	}
	if err != nil || len(losers) == 0 {
		return err
	}
	return machine.Refuse(CodeOthersLoseVoters,
		"have each of them that runs its voter confirm it with `deliberd operator confirm`; name the rest in also.unconfirmed_of (deliberd: --unconfirmed-of)",
		"expelling %s would also remove the unconfirmed voters that it has invited for %s", b.ID, strings.Join(losers, ", ")).With("operators", losers)
}

// losers lists the other operators from which an expulsion takes a voter, ascending. Approved
// invitations and joining nodes count, so the expelled operator cannot add to the list by itself.
func (s *step) losers(b RetireOperator) (ids []string, err error) {
	if !b.Expel {
		return nil, nil
	}
	open, err := s.invitations(func(i *invitationRecord) bool { return i.State == Open && i.By == b.ID })
	if err != nil {
		return nil, err
	}
	for _, i := range open {
		ids = append(ids, i.Operator)
	}
	leaving, err := s.leavingWith(b)
	for _, n := range leaving {
		ids = append(ids, n.Operator)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == b.ID }), err
}

// leavingWith lists the members that a retirement removes: the operator's own, and if it is
// expelled, the unconfirmed ones that it has invited, since it may run them.
func (s *step) leavingWith(b RetireOperator) ([]Node, error) {
	members, err := Members(s.tx)
	if err != nil {
		return nil, err
	}
	open, err := s.unconfirmedInvitations()
	return slices.DeleteFunc(members, func(n Node) bool {
		invited := open[n.Node] != nil && open[n.Node].By == b.ID
		return n.Operator != b.ID && !(b.Expel && invited)
	}), err
}

// without is the voters that are none of the nodes.
func without(voters []Voter, nodes []Node) []Voter {
	return slices.DeleteFunc(slices.Clone(voters), func(v Voter) bool {
		return slices.ContainsFunc(nodes, func(n Node) bool { return n.Node == v.Node })
	})
}

// retireOperator ends all that an operator has, so nothing that it adds meanwhile delays the change
// or outlasts it. Its voters leave in one epoch. That is safe for any number of them, because the
// old voters sign the change, and the new ones then start a Raft group of their own.
func (s *step) retireOperator(b RetireOperator) error {
	if err := s.voidActsOf(b.ID); err != nil {
		return err
	}
	err := s.withdrawChanges(func(c *changeRecord) bool {
		return c.needs(b.ID) || (c.What == changeRekey || c.What == changeQuota) && c.Subject == b.ID
	})
	if err != nil {
		return err
	}
	if err := s.withdrawInvitations(func(i *invitationRecord) bool { return i.Operator == b.ID }); err != nil {
		return err
	}
	leaving, err := s.leavingWith(b)
	if err != nil {
		return err
	}
	for _, n := range leaving {
		if err := s.endNode(&n, s.ID); err != nil {
			return err
		}
	}
	if err := s.tx.Delete([]byte(prefixOperator + b.ID)); err != nil {
		return err
	}
	e, err := s.current()
	if err != nil {
		return err
	}
	if staying := without(e.Voters, leaving); len(staying) < len(e.Voters) {
		_, err = s.beginEpoch(e, staying)
	}
	if err != nil {
		return err
	}
	return s.endDefeated()
}
