package registry

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// listedStanding is the part of a gate.standing row that says who holds it and who gave it.
type listedStanding struct {
	Gate    string   `json:"gate"`
	Subject string   `json:"subject"`
	Server  string   `json:"server"`
	Tool    string   `json:"tool"`
	By      []string `json:"approved_by"`
}

// dependentCalls lists what ends if p is revoked: the waiting tool calls of the ended principals, and the standing
// approvals that they hold or have given. A call may be classified, so only p and its managers learn of them.
func (s *step) dependentCalls(p *principalRecord, b DependentsParams, ended []string) ([]Dependent, error) {
	world, ok := s.World.(roster.Querier)
	if !ok || s.Version < feature.Authority || !b.revokesPrincipal() {
		return nil, nil
	}
	if may, err := s.mayManage(p); err != nil || !may {
		return nil, err
	}
	out, err := waitingCalls(world, ended)
	if err != nil {
		return nil, err
	}
	seen := map[[2]string]bool{}
	for _, id := range ended {
		all, err := standingOf(world, id)
		if err != nil {
			return nil, err
		}
		for _, r := range all {
			if name := [2]string{r.Gate, r.Subject}; !seen[name] && (r.Gate == id || slices.Contains(r.By, id)) {
				seen[name] = true
				out = append(out, Dependent{
					Kind: "standing", ID: r.Subject, Principal: r.Gate, Name: r.Tool + " on " + r.Server, Effect: "revoked",
				})
			}
		}
	}
	return out, nil
}

// mayManage reports whether a query's caller is p, its owner or its operator, or could act for that with a device.
func (s *step) mayManage(p *principalRecord) (bool, error) {
	if s.Actor == p.ID || s.Actor == p.Owner || s.Actor == p.Operator {
		return true, nil
	}
	caller, err := s.principal(s.Actor)
	if err != nil || caller == nil || caller.Operator != p.Operator || p.Kind == machine.Operator {
		return false, err
	}
	keys, err := s.secondaryKeys(caller.ID)
	return slices.ContainsFunc(keys, func(k SecondaryKey) bool { return k.has(scopePeople) && !k.expired(s.Now) }), err
}

// standingOf reads all standing approvals that concern a principal.
func standingOf(world roster.Querier, id string) (all []listedStanding, _ error) {
	for params := map[string]string{}; ; {
		text, err := world.Query("gate.standing", id, canon.MustMarshal(params))
		var page struct {
			Standing []listedStanding
			Next     string
		}
		if err == nil {
			err = json.Unmarshal(text, &page)
		}
		if all = append(all, page.Standing...); err != nil || page.Next == "" {
			return all, err
		}
		params["after"] = page.Next
	}
}
