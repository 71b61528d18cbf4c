package registry

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// QueryDependents lists what the end of a key would affect.
var QueryDependents = machine.DeclareQuery(table, "dependents", "List the agents, devices, links, passkeys, delegations, webhooks, standing approvals and waiting tool calls that revoking or replacing a key would affect.", (*step).dependents)

// DependentsParams names a change that ends keys.
type DependentsParams struct {
	ID     string `json:"id" is:"principal"`
	Change string `json:"change,omitempty" enum:"revoke,rotate,withdraw,rekey" doc:"revoke (the default): registry.revoke, or retiring an operator without a successor. rotate: registry.rotate. withdraw: that, and then revoking all that came from the principal's keys. rekey: rekeying an operator, or retiring it with a successor."`
	KID    string `json:"kid,omitempty" is:"key" doc:"For revoke: the key. Omit it for the whole principal."`
	Signer string `json:"signer,omitempty" is:"key" doc:"For revoke: the key that would sign the action, if it is a device."`

	Invited string `json:"invited,omitempty" enum:"keep,revoke" doc:"For revoke: as in registry.revoke."`
}

// Dependent is a key or a webhook that came from a key, or an agent, a standing approval
// or a waiting tool call (a request) that ends with a principal.
type Dependent struct {
	Kind          string        `json:"kind" enum:"invitation,device,delegation,spare,key,passkey,webhook,agent,standing,request" doc:"key is a primary key that a device has registered."`
	ID            string        `json:"id" doc:"The kid, the id of the webhook or the agent, or the decision of the standing approval or the request."`
	Principal     string        `json:"principal" doc:"For an agent, its owner. For a standing approval, the agent that holds it. For a request, who has made it."`
	Name          string        `json:"name,omitempty" doc:"For a webhook, the host of its URL. Only its owner and the owner's operator see that. For a standing approval, its tool and server. For a request, its title."`
	Since         machine.Stamp `json:"since_ms" doc:"0 for a standing approval or a request."`
	Effect        string        `json:"effect" enum:"revoked,paused,kept,withdrawn"`
	UnknownOrigin bool          `json:"unknown_origin,omitempty" doc:"The webhook was added before state-machine version 3, and records no key."`
}

// DependentList is the result of registry.dependents: agents and keys first, then webhooks, then requests and standing approvals.
type DependentList struct {
	Dependents []Dependent `json:"dependents"`
}

func (s *step) dependents(b DependentsParams) (DependentList, error) {
	out := DependentList{Dependents: []Dependent{}}
	p, err := s.registered(b.ID)
	if err != nil {
		return out, err
	}
	if is, err := s.isPasskey(p.ID, b.KID); err != nil || is { // nothing comes from a passkey
		return out, err
	}
	endings, err := s.endingsOf(p, b)
	if err != nil {
		return out, err
	}
	list := s.effects
	if b.Change == "withdraw" { // the client revokes what the version in force does not
		list = s.descendants
	}
	ends := map[string]bool{} // has every affected key
	var owners, emptied []string
	for _, e := range endings {
		keys, err := list(e)
		if err != nil {
			return out, err
		}
		if agent := e.of; agent.Owner == p.ID {
			out.Dependents = append(out.Dependents, Dependent{
				Kind: string(machine.Agent), ID: agent.ID, Principal: p.ID, Name: agent.Name, Since: agent.Since, Effect: "revoked",
			})
		}
		if owners = append(owners, e.of.ID); e.kid == "" || e.kid == e.of.KID {
			ends[e.of.KID], emptied = true, append(emptied, e.of.ID)
		}
		ends[e.kid] = true
		for _, k := range keys {
			if _, listed := ends[k.KID]; !listed && !k.expired(s.Now) {
				ends[k.KID], owners = k.ends, append(owners, k.ID)
				out.Dependents = append(out.Dependents, Dependent{Kind: string(k.Role), ID: k.KID, Principal: k.ID, Name: k.Name, Since: k.Since, Effect: effect(k.ends, "revoked")})
			}
		}
	}
	passkeys, err := s.dependentPasskeys(endings, b)
	if out.Dependents = append(out.Dependents, passkeys...); err != nil {
		return out, err
	}
	slices.Sort(owners)
	hooks, err := s.dependentWebhooks(slices.Compact(owners), emptied, ends)
	if err != nil {
		return out, err
	}
	calls, err := s.dependentCalls(p, b, emptied)
	out.Dependents = append(append(out.Dependents, hooks...), calls...)
	return out, err
}

// endingsOf translates a change. The principal's own ending is the last.
func (s *step) endingsOf(p *principalRecord, b DependentsParams) (endings []ending, err error) {
	if b.Change != "" && b.Change != "revoke" {
		return []ending{{of: p, planned: b.Change == "rotate"}}, nil
	}
	var along []*principalRecord
	switch {
	case b.KID != "":
		_, err = s.keyOf(p, b.KID)
	case p.Kind == machine.Operator:
		along, err = s.managedBy(p.ID)
	default:
		along, err = s.agentsOf(p.ID)
	}
	if err != nil {
		return nil, err
	}
	for _, m := range along {
		endings = append(endings, ending{of: m})
	}
	own, err := s.endingOf(p, b.KID, b.Signer, b.Invited)
	return append(endings, own), err
}

// dependentPasskeys lists the passkeys of those who are revoked. A passkey outlives the end of any key.
func (s *step) dependentPasskeys(endings []ending, b DependentsParams) (out []Dependent, _ error) {
	if !b.revokesPrincipal() {
		return nil, nil
	}
	for _, e := range endings {
		list, err := s.passkeys(GetParams{ID: e.of.ID})
		if err != nil {
			return nil, err
		}
		for _, k := range list.Passkeys {
			out = append(out, Dependent{Kind: "passkey", ID: k.KID, Principal: e.of.ID, Name: k.Name, Since: k.Since, Effect: "revoked"})
		}
	}
	return out, nil
}

func (b DependentsParams) revokesPrincipal() bool {
	return b.KID == "" && (b.Change == "" || b.Change == "revoke")
}

func effect(ends bool, how string) string {
	if ends {
		return how
	}
	return "kept"
}

// listedWebhook is the part of a webhook.list row that says where it came from.
type listedWebhook struct {
	ID       string        `json:"webhook"`
	Owner    string        `json:"owner"`
	Operator string        `json:"operator"`
	URL      string        `json:"url"`
	KID      string        `json:"kid"`
	Created  machine.Stamp `json:"created_ms"`
}

// dependentWebhooks lists the webhooks that were added with an affected key or an unknown one,
// and all webhooks of the emptied principals, who lose every key.
func (s *step) dependentWebhooks(owners, emptied []string, ends map[string]bool) (out []Dependent, err error) {
	world, ok := s.World.(roster.Querier)
	if !ok {
		return nil, nil
	}
	seen := map[string]bool{} // an operator's list includes those of its principals
	for _, owner := range owners {
		text, err := world.Query("webhook.list", owner, json.RawMessage(`{"limit":256}`))
		var page struct{ Webhooks []listedWebhook }
		if err == nil {
			err = json.Unmarshal(text, &page)
		}
		if err != nil {
			return nil, err
		}
		for _, w := range page.Webhooks {
			keyEnds, affected := ends[w.KID]
			if w.KID == "" {
				keyEnds, affected = false, w.Owner == owner
			}
			all := slices.Contains(emptied, w.Owner)
			if seen[w.ID] || !affected && !all {
				continue
			}
			seen[w.ID] = true
			d := Dependent{Kind: "webhook", ID: w.ID, Principal: w.Owner, Since: w.Created, UnknownOrigin: w.KID == ""}
			d.Effect = effect((keyEnds || all) && s.Version >= feature.Revocation, "paused")
			if s.Actor == w.Owner || s.Actor == w.Operator {
				d.Name = hostOf(w.URL)
			}
			out = append(out, d)
		}
	}
	return out, nil
}

// hostOf leaves out the parts of a URL that may hold a secret.
func hostOf(url string) string {
	_, host, _ := strings.Cut(url, "://")
	if end := strings.IndexAny(host, "/?#"); end >= 0 {
		host = host[:end]
	}
	return host[strings.LastIndex(host, "@")+1:]
}
