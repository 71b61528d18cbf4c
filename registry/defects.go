package registry

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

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
	for _, o := range all {
		d, err := s.defect(o)
		if err != nil {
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
		why, _, err := s.shortfall(guard, nil)
		if err != nil {
			return d, err
		}
		d.Frozen, d.Grantable = why != "", why != "" && guard.HasHolders()
	}
	if r == nil || r.Rule == nil {
		return d, nil
	}
	requesters, err := s.requesters(o)
	if err != nil {
		return d, err
	}
	d.Unmet, d.Requesters, err = s.shortfall(r.Rule, requesters)
	return d, err
}

// shortfall says why all who can sign would not meet a rule together, or else for which requesters they would not.
func (s *step) shortfall(rule *authority.Rule, requesters []string) (why string, blocked []string, _ error) {
	panel, err := authority.Convene(s.World, rule, "")
	if _, unmet := machine.IsRefusal(err); panel == nil || err != nil && !unmet {
		return "", nil, err
	}
	able, err := s.able(panel)
	if err != nil {
		return "", nil, err
	}
	lack, err := panel.Lacks(s.World, able)
	if err != nil {
		return "", nil, err
	}
	for i, need := range panel.Needs {
		if lack.Groups[i] > 0 {
			return fmt.Sprintf("group %d needs %d, and %d of its members can sign for it", i+1, need, need-lack.Groups[i]), nil, nil
		}
	}
	if lack.Operators > 0 {
		left := rule.Operators - lack.Operators
		return fmt.Sprintf("it needs %d operators, and those who can sign belong to %d", rule.Operators, left), nil, nil
	}
	blocked, err = panel.Blocked(s.World, rule, able, requesters)
	return "", blocked, err
}

// requesters lists those whose grants let them open a decision under a pattern's record, ascending.
func (s state) requesters(o *ownership) ([]string, error) {
	base := strings.TrimSuffix(o.Pattern, ".*")
	ids, err := s.grantees(base)
	if err != nil {
		return nil, err
	}
	err = machine.Each(s.tx, prefixHolder+base+".", "", func(key string, _ []byte) (bool, error) {
		below, id, _ := strings.Cut(key, "\x00")
		closest, err := owning(s, base+"."+below)
		if closest != nil && closest.Pattern == o.Pattern {
			ids = append(ids, id)
		}
		return err == nil, err
	})
	if err != nil {
		return nil, err
	}
	return s.admitted(o, union(ids))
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
