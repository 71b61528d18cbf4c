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
	Grantable  bool     `json:"grantable,omitempty" doc:"With frozen: only holders are lacking, so new grants may help."`
	Unchecked  bool     `json:"unchecked,omitempty" doc:"The claim is too large: its check ended within this record, and left out the later ones."`
}

// Found reports whether anything is wrong, or may be.
func (d Defect) Found() bool {
	return d.Unmet != "" || d.Frozen || d.Unchecked || len(d.Dead)+len(d.Requesters) > 0
}

// DefectOf finds a record's defect in a list. It is empty if the list has none.
func DefectOf(all []Defect, pattern string) Defect {
	for _, d := range all {
		if d.Domain == pattern {
			return d
		}
		if d.Unchecked && d.Domain < pattern && Encloses(d.Claim, pattern) {
			return Defect{Domain: pattern, Claim: d.Claim, Unchecked: true}
		}
	}
	return Defect{}
}

// NewDefects keeps what was not wrong in the same way before, and what is unchecked.
func NewDefects(before, after []Defect) (added []Defect) {
	only := func(ids, known []string) []string {
		return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(known, id) })
	}
	for _, d := range after {
		old := DefectOf(before, d.Domain)
		d.Dead, d.Requesters = only(d.Dead, old.Dead), only(d.Requesters, old.Requesters)
		if old.Unmet == d.Unmet {
			d.Unmet = ""
		}
		if old.Frozen && (d.Grantable || !old.Grantable) {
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
	if d.Unchecked {
		out = append(out, d.Omission())
	}
	return out
}

// Omission describes an unchecked claim.
func (d Defect) Omission() string {
	return fmt.Sprintf("the claim %s has too many records and grants: its rules from %s on were not checked", d.Claim, d.Domain)
}

// Remedy is the way out of a frozen record.
func (d Defect) Remedy() string {
	reset := "`deliberd domain claim '" + d.Claim + "' --reset`"
	if d.Grantable {
		return "it takes more holders, or " + reset
	}
	return "only " + reset + " helps"
}

// Barred names those from whom a change takes the right to ask under a rule.
type Barred struct {
	Domain     string   `json:"domain" doc:"The pattern of the record."`
	Requesters []string `json:"requesters" doc:"They are revoked, or have no grant that counts there."`
}

// Warning describes the loss.
func (b Barred) Warning() string {
	return fmt.Sprintf("afterwards %s can no longer ask in %s; a requester needs a grant from an owner", Some(b.Requesters), b.Domain)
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
// It subtracts the few whom [eligibility] excludes, so its cost is the sum of members and requesters.
func (p *Panel) Blocked(w machine.World, r *Rule, able, requesters []string) (blocked []string, err error) {
	all := headcount{make([]int, len(p.Needs)), map[string]int{}}
	tied := map[string][]machine.Principal{} // a member itself, and under OwnerNever also a person's agents
	for _, id := range able {
		who, _, err := w.Principal(id)
		if err != nil {
			return nil, err
		}
		all.add(p, 1, who)
		tied[id] = append(tied[id], who)
		if r.Owner == OwnerNever && who.Owner != "" {
			tied[who.Owner] = append(tied[who.Owner], who)
		}
	}
	needed := map[string]bool{}
	for id, members := range tied { // order: each its own
		all.add(p, -1, members...)
		needed[id] = !all.meets(p)
		all.add(p, 1, members...)
	}
	for _, id := range requesters {
		asker, _, err := w.Principal(id)
		if err != nil {
			return nil, err
		}
		met, owner := !needed[id], id
		if asker.Kind == machine.Agent {
			owner = asker.Owner
		}
		switch r.Owner {
		case OwnerNever:
			met = owner != "" && !needed[owner]
		case OwnerOnly:
			met = owner != id && tied[owner] != nil && p.Needed() == 1
		}
		if !met {
			blocked = append(blocked, id)
		}
	}
	return blocked, nil
}

// headcount is how many members of a panel each group and each operator has.
type headcount struct {
	groups    []int
	operators map[string]int
}

func (h headcount) add(p *Panel, n int, members ...machine.Principal) {
	for _, who := range members {
		h.groups[p.Seats[who.ID].Group] += n
		h.operators[who.Operator] += n
		if h.operators[who.Operator] == 0 {
			delete(h.operators, who.Operator)
		}
	}
}

func (h headcount) meets(p *Panel) bool {
	for i, need := range p.Needs {
		if uint64(h.groups[i]) < need {
			return false
		}
	}
	return uint64(len(h.operators)) >= p.Operators
}
