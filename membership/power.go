package membership

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// The queries about the operators.
var (
	QueryOperators = machine.DeclareQuery(table, "operators", "List the operators with their keys and their power.", (*step).listOperators)
	QueryPreview   = machine.DeclareQuery(table, "preview", "Show what an action or a pending change would do once it is approved.", (*step).preview)
)

// Power is what one operator can do with the voters that it owns.
type Power struct {
	Operator  string `json:"operator"`
	Voters    int    `json:"voters"`
	Alone     bool   `json:"alone" doc:"It owns a quorum, and needs nobody's approval."`
	Veto      bool   `json:"veto" doc:"No change is approved without it."`
	Tolerated bool   `json:"tolerated" doc:"It owns at most f voters, so the log is safe if it is Byzantine. Those in invited count too."`
	// Unconfirmed and Invited are the two sides of an [Unconfirmed] voter.
	Unconfirmed int `json:"unconfirmed,omitempty" doc:"Of its voters, those whose keys it has not signed. Their inviters may run them."`
	Invited     int `json:"invited,omitempty" doc:"Other operators' unconfirmed voters that it has invited, and may run. They give it no approvals."`
}

// Balance is how the power over a cluster is divided.
type Balance struct {
	N        int     `json:"n"`
	F        int     `json:"f"`
	Quorum   int     `json:"quorum"`
	Majority int     `json:"majority" doc:"Operators needed to ratify a constitution or change an operator's quota; there each has one vote."`
	Powers   []Power `json:"powers" doc:"Ascending by operator."`
	// Unconfirmed also has the voters whose inviter has retired, and so has no Power.
	Unconfirmed []Unconfirmed `json:"unconfirmed,omitempty" doc:"The unconfirmed voters. In a preview, one that has yet to join has no node."`
}

// OperatorsAnswer is the result of membership.operators.
type OperatorsAnswer struct {
	Balance
	Keys []OperatorKeys `json:"keys,omitempty" doc:"Ascending by operator."`
}

// shares is how many voters each operator owns, and which voters are unconfirmed.
type shares struct {
	owned       map[string]int
	unconfirmed []Unconfirmed
}

func newShares(operators []string, voters []Voter) *shares {
	all := &shares{owned: map[string]int{}}
	for _, id := range operators {
		all.owned[id] = 0
	}
	for _, v := range voters {
		all.owned[v.Operator]++
	}
	return all
}

func (s state) shares() (*shares, error) {
	ids, err := s.operatorIDs()
	if err != nil {
		return nil, err
	}
	e, err := s.current()
	if err != nil {
		return nil, err
	}
	all := newShares(ids, e.Voters)
	all.unconfirmed, err = s.unconfirmedAmong(e.Voters)
	return all, err
}

// balance weighs approvals by the voters that an operator owns, confirmed or not: a quorum has
// approved them for that operator, and an inviter must gain no approvals by keeping a secret.
// Either of the two may run an unconfirmed voter, so it counts against the tolerance of both.
func (all *shares) balance() Balance {
	b := Balance{Majority: len(all.owned)/2 + 1, Powers: []Power{}, Unconfirmed: slices.Clone(all.unconfirmed)}
	ids := slices.Sorted(maps.Keys(all.owned))
	for _, id := range ids {
		b.N += all.owned[id]
	}
	if b.N > 0 {
		b.F, b.Quorum = Faults(b.N), Quorum(b.N)
	}
	for _, id := range ids {
		n := all.owned[id]
		p := Power{Operator: id, Voters: n, Alone: n > 0 && n >= b.Quorum, Veto: b.N-n < b.Quorum}
		for _, u := range all.unconfirmed {
			switch id {
			case u.Operator:
				p.Unconfirmed++
			case u.InvitedBy:
				p.Invited++
			}
		}
		p.Tolerated = n+p.Invited <= b.F
		b.Powers = append(b.Powers, p)
	}
	return b
}

// Balance is how a genesis divides the power over its cluster.
func (g Genesis) Balance() Balance {
	var ids []string
	for _, o := range g.Operators {
		ids = append(ids, o.ID)
	}
	return newShares(ids, g.Voters).balance()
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
	all, err := s.shares()
	if err != nil {
		return OperatorsAnswer{}, err
	}
	keys, err := s.operatorKeys()
	return OperatorsAnswer{Balance: all.balance(), Keys: keys}, err
}
