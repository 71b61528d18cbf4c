package approval

// An approval may be used long after its decision has left the state. Its grounds are what the protocol has counted,
// kept so that they can be counted again without the yeses that have been revoked.

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// Grounds are the yeses that have let a call run, and the rule that they have met. They have none of its texts.
type Grounds struct {
	Seq    uint64           `json:"seq"` // the entry in which all these yeses counted
	Yes    []Yes            `json:"yes"`
	Needed uint64           `json:"needed"`
	Domain string           `json:"domain,omitempty"`
	Panel  *authority.Panel `json:"panel,omitempty"`

	Reviewer      string          `json:"reviewer,omitempty"` // whose yes is enough by itself, while [Reviews] holds
	Tally         json.RawMessage `json:"tally,omitempty"`    // of a protocol that also weighs, in its own form
	StartWithinMS int64           `json:"start_within_ms,omitempty"`
}

// Yes is an approver with a key that they have used. The key is empty if the decision has not recorded it.
type Yes struct {
	ID      string `json:"id"`
	KID     string `json:"kid,omitempty"`
	Passkey string `json:"passkey,omitempty"`
}

// GroundsReader is a [machine.World] in which one machine can ask another what it has counted.
type GroundsReader interface {
	// Grounds returns those of a decision that has just let a call run, without Seq.
	Grounds(s *machine.Step, protocol, subject string, ended *machine.Approval) (Grounds, error)
}

// Grounds are those of a record of approval. An emergency rests on its one member, who needs no seat and no grant.
func (o *Opening) Grounds(ended *machine.Approval, domain string) Grounds {
	if ended.Emergency != nil {
		return Grounds{Yes: []Yes{yesOf(*ended.Emergency)}, Needed: 1}
	}
	g := Grounds{Needed: ended.Needed, Domain: domain}
	described := map[string]Yes{}
	for _, approver := range ended.Approvers {
		described[approver.ID] = yesOf(approver)
	}
	for _, id := range ended.By {
		g.Yes = append(g.Yes, cmp.Or(described[id], Yes{ID: id}))
	}
	if o != nil && o.Panel != nil {
		g.Panel = &authority.Panel{Needs: o.Panel.Needs, Operators: o.Panel.Operators, Seats: map[string]authority.Seat{}}
		for _, id := range ended.By {
			g.Panel.Seats[id] = o.Panel.Seats[id]
		}
	}
	return g
}

func yesOf(a machine.Approver) Yes {
	yes := Yes{ID: a.ID, KID: a.KID}
	if a.Passkey != nil {
		yes.Passkey = a.Passkey.KID
	}
	return yes
}

// Recount lists the approvers whose yes has been revoked or withdrawn, and reports whether the others are enough.
// Tally is left to its protocol.
func (g *Grounds) Recount(w machine.World, withdrawn func(id string) bool) (revoked []string, met bool, _ error) {
	var left []string
	for _, yes := range g.Yes {
		switch counts, err := g.counts(w, yes); {
		case err != nil:
			return nil, false, err
		case counts && !withdrawn(yes.ID):
			left = append(left, yes.ID)
		default:
			revoked = append(revoked, yes.ID)
		}
	}
	if revoked == nil || slices.Contains(left, g.Reviewer) {
		return revoked, true, nil
	}
	if met = uint64(len(left)) >= g.Needed; !met || g.Panel == nil {
		return revoked, met, nil
	}
	met, err := g.Panel.Met(w, left)
	return revoked, met, err
}

// counts differs from the count of an open decision in one thing: a key may have ended, unless it was revoked.
func (g *Grounds) counts(w machine.World, yes Yes) (bool, error) {
	if keys := roster.KeyringOf(w); keys != nil {
		if revoked, err := keys.RevokedSince(yes.KID, g.Seq); err != nil || revoked {
			return false, err
		}
	}
	if live, err := authority.LivePasskey(w, yes.ID, yes.Passkey); err != nil || live == nil && yes.Passkey != "" {
		return false, err
	}
	switch {
	case g.Panel != nil:
		return g.Panel.Keeps(w, yes.ID)
	case yes.ID == g.Reviewer:
		return Reviews(w, "", g.Domain, yes.ID)
	}
	return Counts(w, "", g.Domain, yes.ID)
}
