package agora

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// Electorate is who chose the voters of a round.
type Electorate string

// The electorates. Nobody can pick the voters of a domain, so that an approval
// by its grant holders binds more than one by voters whom the proposer named.
const (
	NamedByProposer Electorate = "named-by-proposer"
	GrantHolders    Electorate = "grant-holders"
	RuleMembers     Electorate = "rule-members"
)

// Origin is which round something is about, who opened it and who chose its
// voters: what one wants to know before one relies on an approval.
type Origin struct {
	RoundID         string     `json:"roundId" doc:"Name of the round, PROPOSER/ID."`
	ProposerID      string     `json:"proposerId"`
	Electorate      Electorate `json:"electorate" enum:"named-by-proposer,grant-holders,rule-members" doc:"Who chose the voters: the proposer, the grants in the domain, or the domain's rule."`
	Domain          string     `json:"domain,omitempty"`
	AllowDelegation bool       `json:"allowDelegation,omitempty" doc:"Delegation is allowed, so one voter may have cast several votes."`

	Rule *machine.AppliedRule `json:"rule,omitempty" doc:"The domain's rule under which the round was opened, if it has one."`
}

// proposal checks what is proposed and fixes who votes and vetoes. rule may be nil.
func (s *step) proposal(id string, b ProposeBody, rule *ruling) (Proposal, error) {
	p := Proposal{ID: id, ProposerID: s.Actor, Action: b.Action, Voters: b.Voters, Quorum: b.Quorum, Vetoers: b.Vetoers, CreatedAt: int64(s.Now), AllowDelegation: b.AllowDelegation, Approvals: b.Approvals}
	if b.TimeoutMS != 0 {
		p.TimeoutMS = &b.TimeoutMS
	}
	p.Weights = map[string]float64{}
	for voter, weight := range b.Weights { // order: a map again
		p.Weights[voter] = float64(weight)
	}
	var err error
	switch {
	case rule != nil:
		p.Voters, p.Approvals = rule.Panel.Members(), max(b.Approvals, rule.Panel.Needed())
	case b.Domain != "":
		p.Voters, err = s.holders(b)
	}
	if err == nil && p.Approvals > 0 && s.Version >= feature.Authority {
		err = s.omitRevoked(&p)
	}
	if err != nil {
		return p, err
	}
	r, err := Propose(p)
	if err != nil {
		return p, err
	}
	for _, who := range slices.Concat(p.Voters, p.Vetoers) {
		if err := s.known(who); err != nil {
			return p, err
		}
	}
	return r.proposal, nil
}

// holders lists who votes in a domain. A quorum that half of them meet is
// refused: the other half could decide the opposite, and a proposer who votes
// could evaluate the round before anybody else has seen it. A round with approvals
// may ask for any number, and has only voters who count.
func (s *step) holders(b ProposeBody) ([]string, error) {
	domain, q := b.Domain, b.Quorum
	all, err := s.World.Holders(domain)
	if err == nil && b.Approvals > 0 {
		all, err = approval.Counting(s.World, s.Actor, domain, all)
	}
	if err != nil {
		return nil, err
	}
	switch n := uint64(len(all)); {
	case n < b.Approvals:
		return nil, invalid("ask for fewer approvals, or have an operator grant authority with registry.grant", "it needs %d approvals, and %d besides the proposer have authority in %s", b.Approvals, n, domain)
	case n == 0:
		return nil, invalid("registry.grants shows who holds what", "nobody holds a grant in %s", domain)
	case n > MaxVoters:
		return nil, invalid("name a narrower domain", "%d principals hold a grant in %s, at most %d can vote", n, domain, MaxVoters)
	case q.Met(n/2, n):
		return nil, invalid("ask for more than half of them", "a quorum of %s of the %d grant holders in %s", q, n, domain)
	}
	return all, nil
}

// omitRevoked lets a round with approvals open while enough of its named voters remain.
func (s *step) omitRevoked(p *Proposal) error {
	voters, revoked, err := s.byStanding(p.Voters)
	if err != nil {
		return err
	}
	if len(revoked) > 0 && uint64(len(voters)) < p.Approvals {
		return machine.Refuse(CodeInvalidProposal, "name other voters, or a domain",
			"it needs %d approvals, and %d voters remain: %.300s revoked", p.Approvals, len(voters), strings.Join(revoked, ", ")).With("principal", revoked[0])
	}
	p.Voters = voters
	p.Vetoers, _, err = s.byStanding(p.Vetoers)
	return err
}

// byStanding takes the revoked principals out of a list. Unknown ids stay in it.
func (s *step) byStanding(ids []string) (remaining, revoked []string, _ error) {
	for _, id := range ids {
		who, known, err := s.World.Principal(id)
		if err != nil {
			return nil, nil, err
		}
		if known && !who.Active {
			revoked = append(revoked, id)
		} else {
			remaining = append(remaining, id)
		}
	}
	return remaining, revoked, nil
}

// known refuses who is not registered, or no longer active, or a node.
func (s *step) known(id string) error {
	who, ok, err := s.World.Principal(id)
	if err != nil {
		return err
	}
	if !ok || !who.Active || who.Kind == machine.Node {
		return machine.Refuse(CodeInvalidProposal, "name registered agents, humans or operators", "%s is not an active principal", id).With("principal", id)
	}
	return nil
}

// concerned lists everybody who has a part in a round, and any others, once and ascending.
func concerned(p Proposal, others ...string) []string {
	all := slices.Concat([]string{p.ProposerID}, p.Voters, p.Vetoers, others)
	slices.Sort(all)
	return slices.Compact(all)
}
