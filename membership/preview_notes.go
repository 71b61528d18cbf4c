package membership

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
)

// The notes of a preview put its result into sentences, and add advice. They predict nothing.

func (s *step) notes(e Effect) ([]string, error) {
	notes := e.shifts()
	for _, event := range e.Events {
		more, err := s.eventNotes(e, event)
		if err != nil {
			return nil, err
		}
		notes = append(notes, more...)
	}
	notes = append(notes, e.outages()...)
	for _, d := range e.Defects {
		notes = append(notes, d.Warnings()...)
	}
	for _, b := range e.Barred {
		notes = append(notes, b.Warning())
	}
	return notes, nil
}

// eventNotes explains the events that need it.
func (s *step) eventNotes(e Effect, event PreviewEvent) ([]string, error) {
	switch id := event.Subject; event.Type {
	case "membership.joined":
		return explain(event, func(j Joined) ([]string, error) { return s.joinNotes(e, j) })
	case "membership.operator_retired":
		return explain(event, func(b RetireOperator) ([]string, error) { return s.retirementNotes(e, b) })
	case "membership.claimed":
		return explain(event, authority.ClaimsOf(s.World).PreviewClaim)
	case "membership.approved":
		return explain(event, s.sideEffectNotes)
	case "membership.limited":
		return explain(event, s.totalNotes)
	case archive.PolicyEvent:
		return explain(event, retentionNotes)
	case "membership.removed":
		n, err := s.node(id)
		if err != nil || n == nil {
			return nil, err
		}
		return note("node %s (%s, admitted for %s) is removed", id, n.Role, n.Operator)
	case "membership.operator_added":
		return note("%s can then register agents, and vote on constitutions and quotas", id)
	case rekeyedEvent:
		p, _ := e.After.Of(id)
		return note("whoever holds the new key acts as %s, which owns %d of the voters: confirm the key with %[1]s itself", id, p.Voters)
	case "registry.domain_reset_announced":
		return note("an owner that proposes or approves this claim waives its notice: "+
			"%s can be reset as soon as the other owners and the pinned members agree", id)
	case "registry.domain_reset":
		return note("the reset of %s happens at once, because every owner and pinned member has then agreed", id)
	}
	return nil, nil
}

func retentionNotes(p archive.Policy) ([]string, error) {
	if p.AfterMS == 0 {
		return note("no more decisions are archived, so the state keeps growing")
	}
	return note("the decisions of all operators are archived %d seconds after they end", p.AfterMS/1000)
}

func note(format string, args ...any) ([]string, error) {
	return []string{ucd.Sprintf(format, args...)}, nil
}

func explain[D any](event PreviewEvent, notes func(D) ([]string, error)) ([]string, error) {
	var data D
	if err := json.Unmarshal(event.Data, &data); err != nil {
		return nil, err
	}
	return notes(data)
}

// seatNotes names the seat that a new invitation, or that of a pending change, takes away. A replacement
// must not pass for a plain invitation.
func (t *trial) seatNotes(change string) (notes []string, _ error) {
	all, err := t.after.replacements((*invitationRecord).unused)
	if err != nil {
		return nil, err
	}
	for _, i := range all {
		before, err1 := t.present.invitation(i.Key)
		old, err2 := t.present.node(i.Replaces)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		if old != nil && (before == nil || before.State != i.State || change != "" && before.Change == change) {
			notes = append(notes, fmt.Sprintf("this is a replacement: voter %s of %s loses its seat to a new node of %s",
				old.Node, old.Operator, i.Operator))
		}
	}
	return notes, nil
}

// sideEffectNotes names a pending change that is made without a further approval.
func (s *step) sideEffectNotes(a ApprovedData) ([]string, error) {
	c, err := s.change(a.Change)
	if err != nil || c == nil || a.Operator != "" {
		return nil, err
	}
	return note("this also carries out the pending change %s: %s %s", c.Change, c.What, c.Subject)
}

// totalNotes compares an operator's new total with what it has stored.
func (s *step) totalNotes(b Limit) ([]string, error) {
	list, err := s.usage(UsageParams{Principal: b.Principal})
	if err != nil || b.Total == 0 || len(list.Accounts) == 0 {
		return nil, err
	}
	held, when := list.Accounts[0].Stored, "once that is reached"
	if held >= b.Total {
		when = "that is reached already, so"
	}
	return note("%s has stored %d bytes, and its total will be %d: %s it and its principals can open no decision "+
		"and register nobody, until the operators archive ended decisions or raise the total", b.Principal, held, b.Total, when)
}

func (s *step) joinNotes(e Effect, j Joined) ([]string, error) {
	if j.Role == RoleObserver {
		return note("%s will run an observer, which receives all that the cluster holds", j.Operator)
	}
	notes, err := s.moreVoters(e.After, j)
	if j.InvitedBy != "" {
		notes = append(notes, fmt.Sprintf("%s knows the invitation's secret, so the voter counts as run by %[1]s until %s confirms it",
			j.InvitedBy, j.Operator))
	}
	return notes, err
}

func (s *step) retirementNotes(e Effect, b RetireOperator) ([]string, error) {
	notes, err1 := s.ownershipNotes(b.ID, b.Successor)
	losers, err2 := s.losers(b)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	if len(losers) > 0 {
		notes = append(notes, fmt.Sprintf("the voters that %s has invited for %s go too (--unconfirmed-of): "+
			"each that runs its voter should first run `deliberd operator confirm`", b.ID, strings.Join(losers, ", ")))
	}
	for _, u := range e.After.Unconfirmed {
		if u.InvitedBy == b.ID {
			notes = append(notes, fmt.Sprintf("%s may go on running voter %s, which %s has not confirmed", b.ID, u.Node, u.Operator))
		}
	}
	if b.Successor != "" {
		return append(notes, b.Successor+" takes over the agents and humans of "+b.ID+", and can replace their keys"), nil
	}
	return append(notes, "the agents and humans of "+b.ID+" are revoked permanently"), nil
}

// moreVoters warns of an operator's other voters that have been invited and do not vote yet:
// invitations that are harmless one by one can be used together.
func (s *step) moreVoters(after Balance, j Joined) ([]string, error) {
	invited, err := s.invitations(func(i *invitationRecord) bool {
		return i.unused() && i.Role == RoleVoter && i.Operator == j.Operator && i.Key != j.Invitation
	})
	if err != nil {
		return nil, err
	}
	members, err := Members(s.tx)
	joining := slices.DeleteFunc(members, func(n Node) bool { return n.Role != RoleJoining || n.Operator != j.Operator })
	more := len(invited) + len(joining)
	if err != nil || more == 0 {
		return nil, err
	}
	p, _ := after.Of(j.Operator)
	return note("with its other invitations and joining nodes, %s would own %d of %d voters; a quorum is then %d",
		j.Operator, p.Voters+more, after.N+more, Quorum(after.N+more))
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
