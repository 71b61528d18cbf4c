package membership

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// The queries about the operators.
var (
	QueryOperators = machine.DeclareQuery(table, "operators", "List the operators with their keys and their power.", (*step).listOperators)
	QueryPreview   = machine.DeclareQuery(table, "preview", "Show what a change would do to f and to each operator's power.", (*step).preview)
)

// Power is what one operator can do with the voters that it owns.
type Power struct {
	Operator  string `json:"operator"`
	Voters    int    `json:"voters"`
	Alone     bool   `json:"alone" doc:"It owns a quorum, and needs nobody's approval."`
	Veto      bool   `json:"veto" doc:"No change is approved without it."`
	Tolerated bool   `json:"tolerated" doc:"It owns at most f voters, so the log is safe if it is Byzantine."`
}

// Balance is how the power over a cluster is divided.
type Balance struct {
	N        int     `json:"n"`
	F        int     `json:"f"`
	Quorum   int     `json:"quorum"`
	Majority int     `json:"majority" doc:"Operators needed to ratify a constitution or change an operator's quota; there each has one vote."`
	Powers   []Power `json:"powers" doc:"Ascending by operator."`
}

// OperatorsAnswer is the result of membership.operators.
type OperatorsAnswer struct {
	Balance
	Keys []OperatorKeys `json:"keys,omitempty" doc:"Ascending by operator."`
}

// PreviewParams names a pending change, or describes one that has not been proposed.
type PreviewParams struct {
	Change   string `json:"change,omitempty" is:"ulid" doc:"A pending change; the other fields are then ignored."`
	What     string `json:"what,omitempty" enum:"invite,remove,add_operator,retire_operator,rekey_operator,upgrade"`
	Subject  string `json:"subject,omitempty" is:"principal" doc:"The node to remove, or the operator to add, retire or re-key, or the version."`
	Operator string `json:"operator,omitempty" is:"principal" doc:"The owner of the invited voter, or the successor of a retired operator."`

	Claim *DomainClaim `json:"claim,omitempty" doc:"Instead of what: a claim on a domain."`
}

// Effect is the result of membership.preview.
type Effect struct {
	Before Balance         `json:"before"`
	After  Balance         `json:"after"`
	Notes  []string        `json:"notes" doc:"What an approver should know, in sentences."`
	Body   json.RawMessage `json:"body,omitempty" doc:"As in membership.changes."`
}

// shares is how many voters each operator owns.
type shares map[string]int

func (s state) shares() (shares, error) {
	ids, err := s.operatorIDs()
	if err != nil {
		return nil, err
	}
	e, err := s.current()
	if err != nil {
		return nil, err
	}
	owned := shares{}
	for _, id := range ids {
		owned[id] = 0
	}
	for _, v := range e.Voters {
		owned[v.Operator]++
	}
	return owned, nil
}

func (owned shares) balance() Balance {
	b := Balance{Majority: len(owned)/2 + 1, Powers: []Power{}}
	ids := slices.Sorted(maps.Keys(owned))
	for _, id := range ids {
		b.N += owned[id]
	}
	if b.N > 0 {
		b.F, b.Quorum = Faults(b.N), Quorum(b.N)
	}
	for _, id := range ids {
		n := owned[id]
		b.Powers = append(b.Powers, Power{Operator: id, Voters: n, Alone: n > 0 && n >= b.Quorum, Veto: b.N-n < b.Quorum, Tolerated: n <= b.F})
	}
	return b
}

// Of is an operator's power; ok is false for anybody else.
func (b Balance) Of(operator string) (p Power, ok bool) {
	i := slices.IndexFunc(b.Powers, func(p Power) bool { return p.Operator == operator })
	if i < 0 {
		return Power{Operator: operator, Tolerated: true}, false
	}
	return b.Powers[i], true
}

func (s *step) listOperators(None) (OperatorsAnswer, error) {
	owned, err := s.shares()
	if err != nil {
		return OperatorsAnswer{}, err
	}
	keys, err := s.operatorKeys()
	return OperatorsAnswer{Balance: owned.balance(), Keys: keys}, err
}

func (s *step) preview(p PreviewParams) (Effect, error) {
	c, err := s.previewed(p)
	if err != nil {
		return Effect{}, err
	}
	owned, err := s.shares()
	if err != nil {
		return Effect{}, err
	}
	e := Effect{Before: owned.balance(), Body: c.Body}
	notes, err := s.alter(owned, c)
	e.After = owned.balance()
	e.Notes = append(e.shifts(), notes...)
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
		return c, s.checkOperator(c.Operator)
	case c.What == "" || c.What == changeInvite || c.Subject == "":
		return nil, machine.Refuse(machine.CodeMalformed, "give change; or what with subject; or, for invite, what with operator", "no change is named")
	case c.What == changeRetire:
		return c, s.checkRetire(RetireOperator{ID: c.Subject, Successor: c.Operator})
	case c.What == changeRekey:
		return c, s.checkOperator(c.Subject)
	}
	return c, nil
}

// alter makes a change in owned, and says what it does beyond that.
func (s *step) alter(owned shares, c *changeRecord) (notes []string, err error) {
	switch c.What {
	case changeInvite:
		owned[c.Operator]++
		return s.moreVoters(maps.Clone(owned), c)
	case changeRemove:
		n, err := s.node(c.Subject)
		if err == nil && n == nil {
			err = machine.Refuse(machine.CodeNotFound, "membership.members lists them", "%s is no member", c.Subject)
		}
		if err == nil && n.Role == RoleVoter {
			owned[n.Operator]--
			err = s.checkNotLast(n)
		}
		return nil, err
	case changeUpgrade:
		return s.upgradeNotes(len(owned), c.Subject)
	case changeClaim:
		return s.claimNotes(c)
	case changeAdd:
		owned[c.Subject] += 0
		return []string{c.Subject + " can then register agents, add observers that read all data, and vote on constitutions and quotas"}, nil
	case changeRekey:
		return []string{fmt.Sprintf("whoever holds the new key acts as %s, which owns %d of the voters: confirm the key with %[1]s itself", c.Subject, owned[c.Subject])}, nil
	case changeRetire:
		if owned[c.Subject] == 0 {
			delete(owned, c.Subject)
		}
		notes, err = s.ownershipNotes(c.Subject, c.Operator)
		if c.Operator != "" {
			return append(notes, c.Operator+" takes over the agents and humans of "+c.Subject+", and can replace their keys"), err
		}
		return append(notes, "the agents and humans of "+c.Subject+" are revoked permanently"), err
	}
	return nil, nil
}

// moreVoters warns of an operator's other voters that have been invited and do not vote yet:
// invitations that are harmless one by one can be used together.
func (s *step) moreVoters(owned shares, c *changeRecord) ([]string, error) {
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
	b := owned.balance()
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
			out = append(out, fmt.Sprintf("%s will own %d of %d voters, %s", after.Operator, after.Voters, e.After.N, shift))
		}
	}
	if was, is := len(e.Before.Powers), len(e.After.Powers); was != is {
		out = append(out, fmt.Sprintf("a constitution or an operator's quota will need %d of %d operators, not %d of %d", e.After.Majority, is, e.Before.Majority, was))
	}
	return out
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
