package agora

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// ruling is a round's copy of its domain's rule. Later versions of the rule do not change it.
type ruling struct {
	Panel *authority.Panel `json:"panel"`
	// Members has all who are in the rule, with or without a seat, each with their pin or "".
	Members map[string]string `json:"members"`
}

// governing is the claim over a new round's domain, or nil. It refuses a requester who has no grant there.
func (s *step) governing(domain string) (*authority.Domain, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	d, err := authority.Governing(s.Step, domain)
	if d == nil {
		return nil, err
	}
	if _, granted, err := s.World.Grant(s.Actor, domain); err != nil || granted {
		return d, err
	}
	return nil, machine.Refuse(machine.CodeNoGrant, "ask "+strings.Join(d.Owners, " or ")+" for a grant there with registry.grant; "+
		"authority 0 and trust 0 are enough to propose, and only their own principals can hold a grant",
		"%s lies within the claim %s, and %s holds no grant in it", domain, d.Claim, s.Actor)
}

// convene copies the rule of a domain for a new round. It returns nil if the domain has none.
func (s *step) convene(d *authority.Domain, b ProposeBody) (*ruling, error) {
	rule := d.Rule()
	if rule == nil {
		return nil, nil
	}
	if b.Approvals == 0 {
		return nil, authority.RuleRequired(d, b.Domain)
	}
	members, err := rule.Members(s.World)
	if err != nil {
		return nil, err
	}
	if len(members) > MaxVoters {
		return nil, invalid("have the rule name a narrower domain as holders", "the rule of %s has %d members, at most %d can vote",
			d.Version.Domain, len(members), MaxVoters)
	}
	if s.Work.Spend(20 * len(members)); rule.Passkey {
		s.Work.Spend(authority.PasskeyWork * len(members))
	}
	panel, err := authority.Convene(s.World, rule, s.Actor)
	if err == nil && b.Approvals > uint64(len(panel.Seats)) {
		err = invalid("ask for fewer approvals; with 1, the rule's own numbers apply", "it needs %d approvals, and %d of the rule's members may approve it",
			b.Approvals, len(panel.Seats))
	}
	return &ruling{Panel: panel, Members: members}, err
}

// putUnderRule stores the rule of a new round, if it has one.
func (s *step) putUnderRule(r *record, p Proposal, d *authority.Domain, rule *ruling) error {
	if rule == nil {
		return nil
	}
	r.Approval.Rule = d.Version
	if r.Restricted = d.Record.Readers == authority.ReadByMembers; r.Restricted {
		if err := s.restrict(p, d, rule); err != nil {
			return err
		}
	}
	return machine.Save(s.Tx, keyRuling+p.ID, rule)
}

// rule names the rule under which a round was opened, or is nil.
func (r *record) rule() *machine.AppliedRule {
	if r.Approval == nil {
		return nil
	}
	return r.Approval.Rule
}

// ruling is nil for a round without a rule.
func (s *step) ruling(r *record) (*ruling, error) {
	if r.rule() == nil {
		return nil, nil
	}
	rule := new(ruling)
	_, err := machine.Read(s.Tx, keyRuling+r.id(), rule)
	return rule, err
}

// opening is a round's opening with its panel. It is nil for a round of an earlier version.
func (s *step) opening(r *record) (*approval.Opening, error) {
	rule, err := s.ruling(r)
	if rule == nil || err != nil {
		return r.Opening, err
	}
	return &approval.Opening{Seq: r.Opening.Seq, Panel: rule.Panel}, nil
}

// checkUnderRule refuses a seated member's vote that the round's rule would not count. The member's
// earlier vote then stands.
func (s *step) checkUnderRule(r *record, b VoteBody, passkey string) error {
	rule, err := s.ruling(r)
	if rule == nil || err != nil {
		return err
	}
	seat := rule.Panel.Seats[s.Actor]
	if err := rule.Panel.CheckPin(s.World, s.Actor, seat.Pin, s.KID); err != nil {
		return err
	}
	if rule.Panel.Passkey && (b.Choice == Yes || seat.Pin != "") { // any device may speak for a pinned member
		if err := authority.CheckPasskey(s.World, r.Opening.Seq, s.Actor, seat.Pin, passkey); err != nil {
			return err
		}
	}
	switch accepted, err := rule.Panel.Accepts(s.World, s.Actor, s.KID); {
	case err != nil:
		return err
	case !accepted:
		return machine.Refuse(CodeNotAVoter, "ask your operator for a grant with authority there", "%s no longer has authority in %s", s.Actor, seat.Holders)
	case rule.Panel.Reason && b.Choice == Yes && !strings.ContainsFunc(b.Reason, visible):
		return machine.Refuse(authority.CodeNeedReason, "vote again with a reason", "the rule of %s asks for a reason with every yes", r.rule().Domain)
	}
	return nil
}

// checkVetoKey refuses the veto of a pinned member that another key has signed, or that lacks their passkey.
func (s *step) checkVetoKey(r *record, b VetoBody) error {
	passkey, err := authority.Asserted(s.Step, b.Passkey)
	if err != nil {
		return err
	}
	rule, err := s.ruling(r)
	if rule == nil || err != nil {
		return err
	}
	pin := rule.Members[s.Actor]
	if err := rule.Panel.CheckPin(s.World, s.Actor, pin, s.KID); err != nil || !rule.Panel.Passkey || pin == "" {
		return err
	}
	if s.Actor == r.Proposal.ProposerID { // a gate withdraws its call in this way, and has no passkey
		if isCall, err := s.onToolCall(r); isCall || err != nil {
			return err
		}
	}
	return authority.CheckPasskey(s.World, r.Opening.Seq, s.Actor, pin, passkey)
}

// passkeysFor has the pinned passkey, if any, that a principal needs to answer a row of an inbox index.
func (rule *ruling) passkeysFor(principal, index string) map[string]string {
	pin := map[string]string{keyToVote: rule.Panel.Seats[principal].Pin, keyToVeto: rule.Members[principal]}[index]
	if !rule.Panel.Passkey || pin == "" {
		return nil
	}
	return map[string]string{principal: pin}
}

// resolveUnderRule decides a round that has a rule and no veto, or returns nil while it is pending.
func (s *step) resolveUnderRule(r *record) (*Resolution, error) {
	c, err := s.recount(r)
	if err != nil {
		return nil, err
	}
	if c.opening.Panel.Veto && r.Tally.NoWeight > 0 { // only the vote that is being cast can be that no
		return &Resolution{Outcome: Rejected, Tally: new(r.Tally), ResolvedAt: int64(s.Now)}, nil
	}
	if err := s.askAgain(r, c.void); err != nil {
		return nil, err
	}
	enough := func(ids []string) (bool, error) {
		met, err := c.opening.Panel.Met(s.World, ids)
		return met && uint64(len(ids)) >= r.Proposal.Approvals, err
	}
	by := approval.IDs(c.approvers)
	met, err := enough(by)
	if err != nil {
		return nil, err
	}
	undecided, _, err := s.byStanding(slices.Concat(c.silent, c.void))
	if err != nil {
		return nil, err
	}
	reachable, err := enough(slices.Concat(by, undecided))
	return r.Proposal.resolveApprovals(r.Tally, met, reachable, int64(s.Now)), err
}

// PanelView says what the rule of a round asks for, and what is still missing.
type PanelView struct {
	Groups           []GroupView `json:"groups"`
	Operators        uint64      `json:"operators,omitempty" doc:"How many different operators the approvers must belong to."`
	OperatorsMissing uint64      `json:"operatorsMissing,omitempty"`
	Missing          uint64      `json:"missing" doc:"The fewest further approvals with which the round could be approved."`
	Reason           bool        `json:"reason,omitempty" doc:"Every yes must give a reason."`
	Veto             bool        `json:"veto,omitempty" doc:"One member's no rejects the round."`
	Emergency        []string    `json:"emergency,omitempty" doc:"Who may end the round alone in an emergency."`
	Restricted       bool        `json:"restricted,omitempty" doc:"Only the requester, its owner, the rule's members and the domain's owners may read the round."`

	Passkey  bool              `json:"passkey,omitempty" doc:"Every yes, an emergency, and any answer of a pinned member needs a passkey."`
	Passkeys map[string]string `json:"passkeys,omitempty" doc:"The kid of the passkey that the rule pins for each member with a seat, and for the requester's owner. Holders have none."`
}

// GroupView is one group of a round's rule.
type GroupView struct {
	Need       uint64   `json:"need"`
	Members    []string `json:"members" doc:"Those who have a seat in this group for this request."`
	ApprovedBy []string `json:"approvedBy" doc:"Those of them whose yes counts."`
}

// panelView is nil for a round without a rule.
func (s *step) panelView(r *record) (*PanelView, error) {
	if r.rule() == nil {
		return nil, nil
	}
	c, err := s.recount(r)
	if err != nil {
		return nil, err
	}
	p, by := c.opening.Panel, approval.IDs(c.approvers)
	if r.Resolution != nil { // what happens to keys and grants afterwards changes nothing
		by = r.Approval.By
	}
	lack, err := p.Lacks(s.World, by)
	if err != nil {
		return nil, err
	}
	v := &PanelView{
		Operators: p.Operators, OperatorsMissing: lack.Operators, Reason: p.Reason, Veto: p.Veto, Restricted: r.Restricted,
		Missing:   max(lack.Approvers(), r.Proposal.Approvals-min(r.Proposal.Approvals, uint64(len(by)))),
		Emergency: slices.Sorted(maps.Keys(p.Emergency)),
		Passkey:   p.Passkey, Passkeys: p.PinnedPasskeys(),
	}
	if err := s.addOwnersPin(r, v); err != nil {
		return nil, err
	}
	for _, need := range p.Needs {
		v.Groups = append(v.Groups, GroupView{Need: need, Members: []string{}, ApprovedBy: []string{}})
	}
	for _, id := range p.Members() {
		g := &v.Groups[p.Seats[id].Group]
		if g.Members = append(g.Members, id); slices.Contains(by, id) {
			g.ApprovedBy = append(g.ApprovedBy, id)
		}
	}
	return v, nil
}
