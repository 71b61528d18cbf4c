package authority

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// Defect is what keeps a domain's record from working. In a preview it has only what the change adds.
type Defect struct {
	Domain     string   `json:"domain" doc:"The pattern of the record."`
	Claim      string   `json:"claim"`
	Dead       []string `json:"dead,omitempty" doc:"Members with a pin that none of their keys has."`
	Unmet      string   `json:"unmet,omitempty" doc:"Why no request can be approved."`
	Requesters []string `json:"requesters,omitempty" doc:"Unless unmet is set: those with a grant here whose requests cannot be approved."`
	Frozen     bool     `json:"frozen,omitempty" doc:"Too few are left to agree to a change of the record."`
	Grantable  bool     `json:"grantable,omitempty" doc:"With frozen: holders take part in a change, so new grants may help."`
}

// Found reports whether anything is wrong.
func (d Defect) Found() bool { return d.Unmet != "" || d.Frozen || len(d.Dead)+len(d.Requesters) > 0 }

// DefectOf finds a record's defect in a list. It is empty if the list has none.
func DefectOf(all []Defect, pattern string) Defect {
	if i := slices.IndexFunc(all, func(d Defect) bool { return d.Domain == pattern }); i >= 0 {
		return all[i]
	}
	return Defect{}
}

// NewDefects keeps what was not wrong before.
func NewDefects(before, after []Defect) (added []Defect) {
	only := func(ids, known []string) []string {
		return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(known, id) })
	}
	for _, d := range after {
		old := DefectOf(before, d.Domain)
		d.Dead, d.Requesters = only(d.Dead, old.Dead), only(d.Requesters, old.Requesters)
		if old.Unmet != "" {
			d.Unmet = ""
		}
		if old.Frozen {
			d.Frozen, d.Grantable = false, false
		}
		if d.Found() {
			added = append(added, d)
		}
	}
	return added
}

// Warnings describes a defect that a change would add.
func (d Defect) Warnings() (out []string) {
	if len(d.Dead) > 0 {
		out = append(out, fmt.Sprintf("the record of %s pins %s, who cannot approve there afterwards", d.Domain, Some(d.Dead)))
	}
	if d.Unmet != "" {
		out = append(out, fmt.Sprintf("afterwards no request in %s can be approved: %s", d.Domain, d.Unmet))
	}
	if len(d.Requesters) > 0 {
		out = append(out, fmt.Sprintf("afterwards the requests of %s in %s cannot be approved", Some(d.Requesters), d.Domain))
	}
	if d.Frozen {
		out = append(out, fmt.Sprintf("afterwards the record of %s cannot be changed, so change it first; otherwise %s", d.Domain, d.Remedy()))
	}
	return out
}

// Remedy is the way out of a frozen record.
func (d Defect) Remedy() string {
	reset := "`deliberd domain claim '" + d.Claim + "' --reset`"
	if d.Grantable {
		return "it takes more holders, or " + reset
	}
	return "only " + reset + " helps"
}

// Some names the first principals of a list, and counts the rest.
func Some(ids []string) string {
	const named = 12
	if len(ids) > named {
		return fmt.Sprintf("%s and %d more", strings.Join(ids[:named], ", "), len(ids)-named)
	}
	return strings.Join(ids, ", ")
}

// Blocked keeps the requesters for whom the able members would not meet a rule, because it excludes some of them.
// The panel is the rule's for no requester, and the able members meet it.
func (p *Panel) Blocked(w machine.World, r *Rule, able, requesters []string) (blocked []string, err error) {
	members := make([]machine.Principal, len(able))
	for i, id := range able {
		members[i], _, err = w.Principal(id)
		if err != nil {
			return nil, err
		}
	}
	for _, id := range requesters {
		met, err := p.metFor(w, r, members, id)
		if _, refused := machine.IsRefusal(err); err != nil && !refused {
			return nil, err
		}
		if !met {
			blocked = append(blocked, id)
		}
	}
	return blocked, nil
}

func (p *Panel) metFor(w machine.World, r *Rule, members []machine.Principal, requester string) (bool, error) {
	eligible, err := eligibility(w, r, requester)
	if err != nil {
		return false, err
	}
	// Further members of one operator add nothing to a group, and leaving them out keeps a large panel cheap.
	type share struct {
		group    int
		operator string
	}
	taken := map[share]uint64{}
	var approvers []string
	for _, who := range members {
		of := share{p.Seats[who.ID].Group, who.Operator}
		if eligible(who) && taken[of] < p.Needs[of.group] {
			taken[of]++
			approvers = append(approvers, who.ID)
		}
	}
	return p.Met(w, approvers)
}
