package takeover

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// A standing approval replaces decisions, so it must not outlive the authority that gave it. It is
// compared with that authority whenever it is used or listed.

// governance names the claim and the record that govern a domain. It is zero outside every claim.
type governance struct {
	Claimed uint64              `json:"claimed"`
	Record  machine.AppliedRule `json:"record,omitzero"`
}

func governanceOf(d *authority.Domain) (g governance) {
	if d != nil {
		g = governance{Claimed: d.Claimed, Record: *cmp.Or(d.Version, new(machine.AppliedRule))}
	}
	return g
}

// governing is nil outside every claim.
func (s *step) governing(domain string) (*authority.Domain, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	return authority.Governing(s.Step, domain)
}

// submitToRule puts an offer under the claim and the rule of its decision, which is being opened.
// It reports false if the rule permits no standing approval.
func (s *step) submitToRule(r *standingRecord) (permitted bool, _ error) {
	d, err := s.governing(r.Terms.Domain)
	if err != nil {
		return false, err
	}
	r.Opening, r.Governance = approval.Open(s.Step), governanceOf(d)
	rule := d.Rule()
	if rule == nil || !rule.Standing {
		return rule == nil, nil
	}
	r.Rule = d.Version
	r.Opening.Panel, err = authority.Convene(s.World, rule, r.Gate)
	return err == nil, err
}

func (r *standingRecord) panel() *authority.Panel {
	if r.Opening == nil {
		return nil
	}
	return r.Opening.Panel
}

// checkPin refuses a member's acceptance that has another key than the rule has pinned.
func (s *step) checkPin(r *standingRecord) error {
	if r.panel() == nil {
		return nil
	}
	return r.panel().CheckPin(s.World, s.Actor, r.panel().Seats[s.Actor].Pin, s.KID)
}

// acceptedByApprovers reports whether each approver has accepted the offer with a key that has the
// origin of their yes. Otherwise an operator could add a device for them, and widen their plain yes.
func (s *step) acceptedByApprovers(r *standingRecord, ended *machine.Approval) (bool, error) {
	if r.Opening == nil {
		return true, nil
	}
	for _, approver := range ended.Approvers {
		key, err := authority.Of(s.World).Provenance(r.Accepted[approver.ID].KID)
		if err != nil || key.Origin != approver.Origin {
			return false, err
		}
	}
	return len(ended.Approvers) == len(ended.By), nil
}

// forgetOtherSeats shrinks the panel of a new standing approval to its approvers.
func (r *standingRecord) forgetOtherSeats() {
	if p := r.panel(); p != nil {
		maps.DeleteFunc(p.Seats, func(id string, _ authority.Seat) bool { return !slices.Contains(r.By, id) })
		p.Emergency = nil
	}
}

// lapsed reports whether a standing approval or an offer has ended for good before its expiry: it is voided,
// its requester or an approver has been revoked, its domain has been claimed or has another record, or
// [step.outsider] holds.
func (s *step) lapsed(r *standingRecord) (bool, error) {
	if s.Version < feature.Authority {
		return false, nil
	}
	if voided, err := beforeVoid(s.Tx, r.Useful); err != nil || voided {
		return true, err
	}
	gate, _, err := s.World.Principal(r.Gate)
	if err != nil || !gate.Active {
		return true, err
	}
	for _, id := range r.By {
		if approver, _, err := s.World.Principal(id); err != nil || !approver.Active {
			return true, err
		}
	}
	d, err := authority.Of(s.World).Owning(r.Terms.Domain)
	if err != nil || governanceOf(d) != r.Governance {
		return true, err
	}
	if d != nil || !r.Restricted {
		return false, nil
	}
	return s.outsider(r, gate.Operator)
}

// outsider reports whether a classified call has an approver of another operator than the requester's,
// whom that operator may not admit: the decision is older than its settings, or than [feature.Authority].
func (s *step) outsider(r *standingRecord, operator string) (bool, error) {
	var configured uint64
	if _, err := machine.Read(s.Tx, configuredAt+operator, &configured); err != nil || r.Opening != nil && configured < r.Opening.Seq {
		return false, err
	}
	for _, id := range r.By {
		if who, _, err := s.World.Principal(id); err != nil || who.Operator != operator {
			return true, err
		}
	}
	return false, nil
}

// dropLapsed makes room among a gate's records if they are at their limit, and returns the rest.
func (s *step) dropLapsed(all []*standingRecord) (kept []*standingRecord, _ error) {
	if len(all) < maxStanding || s.Version < feature.Authority {
		return all, nil
	}
	s.Work.Spend(recordWork * len(all))
	for _, r := range all {
		lapsed, err := s.lapsed(r)
		if err == nil && lapsed {
			err = s.dropStanding(r, "lapsed")
		}
		if err != nil {
			return nil, err
		}
		if !lapsed {
			kept = append(kept, r)
		}
	}
	return kept, nil
}

// stands reports whether a standing approval would approve a call now.
func (s *step) stands(r *standingRecord) (bool, error) {
	if lapsed, err := s.lapsed(r); err != nil || lapsed {
		return false, err
	}
	if r.Governance.Claimed != 0 {
		if _, granted, err := s.World.Grant(r.Gate, r.Terms.Domain); err != nil || !granted {
			return false, err
		}
	}
	a, err := s.conclude(r, &machine.Approval{Needed: max(1, r.Needed)})
	return err == nil && a.Approved, err
}

// conclude completes a record of approval from the acceptances. It approves only if all approvers have
// accepted, still count, and still have the keys that they accepted with. They have not seen the
// call, so the record has no signed answers.
func (s *step) conclude(r *standingRecord, request *machine.Approval) (*machine.Approval, error) {
	var accepted []approval.Answer
	for _, id := range r.By {
		if a, ok := r.Accepted[id]; ok {
			accepted = append(accepted, approval.Answer{ID: id, KID: a.KID})
		}
	}
	approvers, err := r.Opening.Approvers(s.World, r.Gate, r.Terms.Domain, accepted)
	if err != nil {
		return nil, err
	}
	request.Rule = r.Rule
	return r.Opening.Conclude(s.World, request, len(approvers) == len(r.By), approvers)
}
