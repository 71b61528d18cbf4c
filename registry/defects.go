package registry

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// One check finds the records that cannot be used or changed. It convenes the panels that a decision and a change
// would get, and counts all who can sign. Previews run it on a scratch state.

// QueryDefects runs the check on the present state.
var QueryDefects = machine.DeclareQuery(table, "defects",
	"List the records whose rules cannot be met, and for whose requests.", (*step).defects)

// DomainDefect is what keeps a record from working.
type DomainDefect = authority.Defect

// DefectsParams selects records.
type DefectsParams struct {
	Within string `json:"within,omitempty" is:"domain-pattern" doc:"Only the records within this pattern."`
}

// DefectList is the result of registry.defects, ascending by pattern.
type DefectList struct {
	Defects []DomainDefect `json:"defects"`
}

func (v rosterView) reading(ctx machine.Ctx) *step {
	return &step{state: v.state, Step: &machine.Step{Tx: v.tx, Ctx: ctx}}
}

// Defects implements [authority.Claims].
func (v rosterView) Defects(ctx machine.Ctx) ([]authority.Defect, error) {
	list, err := v.reading(ctx).defects(DefectsParams{})
	return list.Defects, err
}

func (s *step) defects(p DefectsParams) (DefectList, error) {
	out := DefectList{Defects: []DomainDefect{}}
	all, err := s.ownerships(cmp.Or(p.Within, "*"))
	if err != nil {
		return out, err
	}
	spent := map[string]int{}
	for _, o := range all {
		spent[o.Claim] = 0
	}
	w := s.checkedWorld()
	check := w.reading(s.Ctx)
	for _, o := range all {
		budget := min(claimBudget, checkBudget/len(spent))
		if spent[o.Claim] > budget {
			continue
		}
		w.owners, w.tx.left = o.Owners, budget-spent[o.Claim]
		d, err := check.defect(o)
		spent[o.Claim], d.Unchecked = budget-w.tx.left, w.tx.left < 0
		if err != nil && !d.Unchecked {
			return out, err
		}
		if d.Found() {
			out.Defects = append(out.Defects, d)
		}
	}
	return out, nil
}

func (s *step) defect(o *ownership) (DomainDefect, error) {
	d := DomainDefect{Domain: o.Pattern, Claim: o.Claim}
	stored, err := s.record(o.Pattern, o.Owners)
	if err != nil {
		return d, err
	}
	r := stored.Record
	for _, pin := range r.Pins() {
		live, err := s.canSign(pin)
		if err != nil {
			return d, err
		}
		if !live {
			d.Dead = union(d.Dead, []string{pin.ID})
		}
	}
	needed, guard := r.Guard(len(o.Owners))
	d.Frozen = needed > len(o.Owners)
	if guard != nil && !d.Frozen {
		lack, err := s.shortfall(guard)
		if err != nil {
			return d, err
		}
		d.Frozen, d.Grantable = lack.why != "", lack.grantable
	}
	if r == nil || r.Rule == nil {
		return d, nil
	}
	lack, err := s.shortfall(r.Rule)
	d.Unmet = lack.why
	if err != nil || d.Unmet != "" {
		return d, err
	}
	requesters, err := s.requesters(o, o.Pattern, s.state)
	if err != nil {
		return d, err
	}
	d.Requesters, err = lack.panel.Blocked(s.World, r.Rule, lack.able, requesters)
	return d, err
}

// shortfall compares a rule with all who can sign.
type shortfall struct {
	panel     *authority.Panel
	able      []string
	why       string // empty if they meet it together
	grantable bool   // more holders would meet it
}

// shortfall prefers a reason that no grant removes.
func (s *step) shortfall(rule *authority.Rule) (out shortfall, err error) {
	out.panel, err = authority.Convene(s.World, rule, "")
	if _, unmet := machine.IsRefusal(err); out.panel == nil || err != nil && !unmet {
		return out, err
	}
	out.able, err = s.able(out.panel)
	if err != nil {
		return out, err
	}
	lack, err := out.panel.Lacks(s.World, out.able)
	if err != nil {
		return out, err
	}
	note := func(grantable bool, format string, args ...any) {
		if out.why == "" || out.grantable && !grantable {
			out.why, out.grantable = ucd.Sprintf(format, args...), grantable
		}
	}
	for i, g := range rule.Groups {
		if lack.Groups[i] > 0 {
			note(g.Holders != "" && len(rule.Among) > 0,
				"group %d needs %d, and %d of its members can sign for it", i+1, g.Need, g.Need-lack.Groups[i])
		}
	}
	if lack.Operators == 0 {
		return out, nil
	}
	possible := slices.Clone(rule.Among)
	for _, id := range out.able {
		who, _, err := s.World.Principal(id)
		if err != nil {
			return out, err
		}
		possible = append(possible, who.Operator)
	}
	note(rule.HasHolders() && uint64(len(union(possible))) >= rule.Operators,
		"it needs %d operators, and those who can sign belong to %d", rule.Operators, rule.Operators-lack.Operators)
	return out, nil
}

// requesters lists those whose grants let them open a decision within a pattern that o governs, ascending.
// It leaves out the domains that have a narrower record in one of the states.
func (s *step) requesters(o *ownership, pattern string, states ...state) ([]string, error) {
	base := strings.TrimSuffix(pattern, ".*")
	ids, err := s.World.Holders(base)
	if err != nil {
		return nil, err
	}
	err = machine.Each(s.tx, prefixHolder+base+".", "", func(key string, _ []byte) (bool, error) {
		below, id, _ := strings.Cut(key, "\x00")
		who, _, err := s.World.Principal(id)
		if err != nil || !o.admits(who.Operator) || !authority.Encloses(pattern, base+"."+below) {
			return err == nil, err
		}
		for _, in := range states {
			closest, err := owning(in, base+"."+below)
			if closest == nil || !authority.Encloses(closest.Pattern, pattern) {
				return err == nil, err
			}
		}
		ids = append(ids, id)
		return true, nil
	})
	return union(ids), err
}

// able keeps the members of a panel who have a key that it accepts.
func (s *step) able(panel *authority.Panel) (ids []string, err error) {
	for _, id := range panel.Members() {
		can := true
		if pin := panel.Seats[id].Pin; pin != "" && !panel.Passkey { // Convene has looked for the passkeys
			can, err = s.canSign(authority.Pin{ID: id, Origin: pin})
		}
		if err != nil {
			return nil, err
		}
		if can {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// canSign reports whether a member has the pinned passkey, or a live key with the pinned origin.
func (s *step) canSign(pin authority.Pin) (bool, error) {
	if pin.Passkey {
		p, err := authority.LivePasskey(s.World, pin.ID, pin.Origin)
		return p != nil, err
	}
	kid, err := s.signingKey(pin.ID, pin.Origin)
	return kid != "", err
}

// signingKey is a principal's primary key or a device, with this origin unless that is empty. It is "" without one.
func (s state) signingKey(id, origin string) (string, error) {
	primary, err1 := rosterView{s}.Primary(id)
	secondary, err2 := s.secondaryKeys(id)
	if err := errors.Join(err1, err2); err != nil {
		return "", err
	}
	var kids []string
	if primary != "" {
		kids = append(kids, primary)
	}
	for _, k := range secondary {
		if k.Role == KeyDevice {
			kids = append(kids, k.KID)
		}
	}
	for _, kid := range kids {
		if is, err := s.hasOrigin(kid, origin); err != nil || is || origin == "" {
			return kid, err
		}
	}
	return "", nil
}
