package membership

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// PreviewParams names a pending change, or describes one that has not been proposed.
type PreviewParams struct {
	Change   string `json:"change,omitempty" is:"ulid" doc:"A pending change; the other fields are then ignored."`
	What     string `json:"what,omitempty" enum:"invite,remove,add_operator,retire_operator,rekey_operator,upgrade"`
	Subject  string `json:"subject,omitempty" is:"principal" doc:"The node to remove, or the operator to add, retire or re-key, or the version."`
	Operator string `json:"operator,omitempty" is:"principal" doc:"The owner of the invited voter, or the successor of a retired operator."`
	Inviter  string `json:"inviter,omitempty" is:"principal" doc:"Who invites the voter, if not its owner."`
	Expel    bool   `json:"expel,omitempty" doc:"As in membership.retire_operator."`

	Claim *DomainClaim `json:"claim,omitempty" doc:"Instead of what: a claim on a domain."`
}

// Effect is the result of membership.preview.
type Effect struct {
	Before Balance         `json:"before"`
	After  Balance         `json:"after"`
	Notes  []string        `json:"notes" doc:"What an approver should know, in sentences."`
	Body   json.RawMessage `json:"body,omitempty" doc:"As in membership.changes."`
}

func (s *step) preview(p PreviewParams) (Effect, error) {
	c, err := s.previewed(p)
	if err != nil {
		return Effect{}, err
	}
	all, err := s.shares()
	if err != nil {
		return Effect{}, err
	}
	e := Effect{Before: all.balance()}
	if p.Change != "" || p.Claim != nil {
		e.Body = c.Body
	}
	notes, err := s.alter(all, c)
	e.After = all.balance()
	e.Notes = append(e.shifts(), notes...)
	if s.Version >= feature.OutageNotes {
		e.Notes = append(e.Notes, e.outages()...)
	}
	return e, err
}

// previewed is the change that the parameters name.
func (s *step) previewed(p PreviewParams) (*changeRecord, error) {
	if p.Change != "" {
		c, err := s.change(p.Change)
		if err == nil && c == nil {
			err = machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits for approval", "no change %s waits for approval", p.Change)
		}
		return c, err
	}
	if p.Claim != nil {
		return &changeRecord{What: changeClaim, Subject: p.Claim.Pattern, Body: canon.MustMarshal(p.Claim)}, p.Claim.Check()
	}
	c := &changeRecord{What: changeWhat(p.What), Subject: p.Subject, Operator: p.Operator}
	switch {
	case c.What == changeInvite && c.Operator != "":
		c.By = p.Inviter
		return c, s.checkOperator(c.Operator)
	case c.What == "" || c.What == changeInvite || c.Subject == "":
		return nil, machine.Refuse(machine.CodeMalformed, "give change; or what with subject; or, for invite, what with operator", "no change is named")
	case c.What == changeRetire:
		b := RetireOperator{ID: c.Subject, Successor: c.Operator, Expel: p.Expel && s.Version >= feature.Expulsion}
		losers, err := s.losers(b)
		if err != nil {
			return nil, err
		}
		if len(losers) > 0 { // the notes name them
			b.Also = &AlsoExpelled{UnconfirmedOf: losers}
		}
		c.Body = canon.MustMarshal(b)
		return c, s.checkRetire(b)
	case c.What == changeRekey:
		return c, s.checkOperator(c.Subject)
	}
	return c, nil
}

// alter makes a change in the shares, and says what it does beyond that.
func (s *step) alter(all *shares, c *changeRecord) (notes []string, err error) {
	switch c.What {
	case changeInvite:
		return s.alterByInvitation(all, c)
	case changeRemove:
		n, err := s.node(c.Subject)
		if err == nil && n == nil {
			err = machine.Refuse(machine.CodeNotFound, "membership.members lists them", "%s is no member", c.Subject)
		}
		if err == nil && n.Role == RoleVoter {
			all.remove(*n)
			err = s.checkNotLast(n)
		}
		return nil, err
	case changeUpgrade:
		notes, err := s.upgradeNotes(len(all.owned), c.Subject)
		if err != nil {
			return nil, err
		}
		more, err := s.confirmationNotes(c.Subject)
		return append(notes, more...), err
	case changeClaim:
		return s.claimNotes(c)
	case changeAdd:
		all.owned[c.Subject] += 0
		if s.Version >= feature.ApprovedObservers {
			return []string{c.Subject + " can then register agents, and vote on constitutions and quotas"}, nil
		}
		return []string{c.Subject + " can then register agents, add observers that read all data, and vote on constitutions and quotas"}, nil
	case changeRekey:
		return []string{fmt.Sprintf("whoever holds the new key acts as %s, which owns %d of the voters: confirm the key with %[1]s itself", c.Subject, all.owned[c.Subject])}, nil
	case changeRetire:
		return s.alterByRetirement(all, c)
	}
	return nil, nil
}

func (s *step) alterByInvitation(all *shares, c *changeRecord) ([]string, error) {
	i := &invitationRecord{Role: RoleVoter, By: cmp.Or(c.By, c.Operator)}
	if c.Change != "" {
		var err error
		if i, err = s.knownInvitation(c.Subject); err != nil {
			return nil, err
		}
	}
	if i.Role == RoleObserver {
		return []string{c.Operator + " will run an observer, which receives all that the cluster holds"}, nil
	}
	all.owned[c.Operator]++
	notes, err := s.moreVoters(maps.Clone(all.owned), c)
	if s.Version >= feature.ConfirmedNodes && i.By != c.Operator {
		all.unconfirmed = append(all.unconfirmed, Unconfirmed{Operator: c.Operator, InvitedBy: i.By})
		notes = append(notes, fmt.Sprintf("%s knows the invitation's secret, so the voter counts as run by %[1]s until %s confirms it", i.By, c.Operator))
	}
	return notes, err
}

func (s *step) alterByRetirement(all *shares, c *changeRecord) (notes []string, err error) {
	var b RetireOperator
	if err := canon.Unmarshal(c.Body, &b); err != nil {
		return nil, err
	}
	if notes, err = s.ownershipNotes(b.ID, b.Successor); err != nil {
		return nil, err
	}
	if b.Expel {
		leaving, err := s.leavingWith(b)
		if err != nil {
			return nil, err
		}
		for _, n := range leaving {
			if n.Role == RoleVoter {
				all.remove(n)
			}
			notes = append(notes, fmt.Sprintf("node %s (%s, admitted for %s) is removed", n.Node, n.Role, n.Operator))
		}
	}
	losers, err := s.losers(b)
	if err != nil {
		return nil, err
	}
	if len(losers) > 0 {
		notes = append(notes, fmt.Sprintf("the voters that %s has invited for %s go too (--unconfirmed-of): each that runs its voter should first run `deliberd operator confirm`",
			b.ID, strings.Join(losers, ", ")))
	}
	if all.owned[b.ID] == 0 {
		delete(all.owned, b.ID)
	}
	for _, u := range all.unconfirmed {
		if u.InvitedBy == b.ID {
			notes = append(notes, fmt.Sprintf("%s may go on running voter %s, which %s has not confirmed", b.ID, u.Node, u.Operator))
		}
	}
	if b.Successor != "" {
		return append(notes, b.Successor+" takes over the agents and humans of "+b.ID+", and can replace their keys"), nil
	}
	return append(notes, "the agents and humans of "+b.ID+" are revoked permanently"), nil
}

// confirmationNotes names the members that an upgrade to a version would show as unconfirmed.
func (s *step) confirmationNotes(version string) (notes []string, err error) {
	target, _ := strconv.ParseUint(version, 10, 64) // what is no version crosses none
	if s.Version >= feature.ConfirmedNodes || target < feature.ConfirmedNodes {
		return nil, nil
	}
	invitations, err := s.invitations((*invitationRecord).unconfirmed)
	if err != nil {
		return nil, err
	}
	members, err := Members(s.tx)
	for _, i := range invitations {
		if slices.ContainsFunc(members, func(n Node) bool { return n.Node == i.Node }) {
			notes = append(notes, fmt.Sprintf("node %s will count as run by its inviter %s, until %s runs `deliberd operator confirm` on its machine",
				i.Node, i.By, i.Operator))
		}
	}
	return notes, err
}

// moreVoters warns of an operator's other voters that have been invited and do not vote yet:
// invitations that are harmless one by one can be used together.
func (s *step) moreVoters(owned map[string]int, c *changeRecord) ([]string, error) {
	invited, err := s.invitations(func(i *invitationRecord) bool {
		return i.unused() && i.Role == RoleVoter && i.Operator == c.Operator && i.Key != c.Subject
	})
	if err != nil {
		return nil, err
	}
	members, err := Members(s.tx)
	joining := slices.DeleteFunc(members, func(n Node) bool { return n.Role != RoleJoining || n.Operator != c.Operator })
	more := len(invited) + len(joining)
	if err != nil || more == 0 {
		return nil, err
	}
	owned[c.Operator] += more
	b := (&shares{owned: owned}).balance()
	return []string{fmt.Sprintf("with its other invitations and joining nodes, %s would own %d of %d voters; a quorum is then %d", c.Operator, owned[c.Operator], b.N, b.Quorum)}, nil
}

// shifts describes the differences between the two balances.
func (e Effect) shifts() []string {
	out := []string{}
	if e.Before.F != e.After.F {
		out = append(out, fmt.Sprintf("f, the number of voters that may be Byzantine, goes from %d to %d", e.Before.F, e.After.F))
	}
	for _, after := range e.After.Powers {
		before, _ := e.Before.Of(after.Operator)
		if shift := shiftOf(before, after); shift != "" {
			invited := ""
			if after.Invited > 0 {
				invited = fmt.Sprintf(" and may run %d more", after.Invited)
			}
			out = append(out, fmt.Sprintf("%s will own %d of %d voters%s, %s", after.Operator, after.Voters, e.After.N, invited, shift))
		}
	}
	if was, is := len(e.Before.Powers), len(e.After.Powers); was != is {
		out = append(out, fmt.Sprintf("a constitution or an operator's quota will need %d of %d operators, not %d of %d", e.After.Majority, is, e.Before.Majority, was))
	}
	return out
}

// outages warns of a change after which fewer voters may be down.
func (e Effect) outages() []string {
	switch before, after := e.Before.N-e.Before.Quorum, e.After.N-e.After.Quorum; {
	case after >= before:
		return nil
	case after == 0:
		return []string{"no voter may then be down: if one stops, the cluster decides nothing until it is back"}
	default:
		return []string{fmt.Sprintf("the number of voters that may be down goes from %d to %d", before, after)}
	}
}

// shiftOf names the most important change of an operator's power.
func shiftOf(before, after Power) string {
	switch {
	case after.Alone && !before.Alone:
		return "and can then make any change alone, including replacing other operators' keys"
	case after.Veto && !before.Veto:
		return "and no change is then approved without it"
	case before.Veto && !after.Veto:
		return "and the others can then make changes without it"
	case before.Alone && !after.Alone:
		return "and then needs other operators' approval"
	case before.Tolerated && !after.Tolerated:
		return "which is more than f: the log is then safe only if it is honest"
	}
	return ""
}
