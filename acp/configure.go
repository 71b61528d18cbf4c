package acp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// ConfigureBody is the body of acp.configure. What is left out stays as it
// is; an empty body changes nothing and reads what is set.
type ConfigureBody struct {
	Hypotheses  string       `json:"hypotheses,omitempty" enum:"auto,respond" doc:"When hypotheses resolve: on submission (auto) or after one response (respond)."`
	Escalate    []PolicyRule `json:"escalate,omitzero" maxItems:"100" doc:"Rules that escalate proposals to a human on submission. Replaces all existing rules."`
	Levels      []string     `json:"levels,omitzero" is:"line" minLength:"1" maxLength:"64" maxItems:"100" uniqueItems:"true" doc:"Names of the classification levels, starting at level 0. Replaces all existing names."`
	Clearances  []Clearance  `json:"clearances,omitempty" maxItems:"100" doc:"Clearance levels to set. Those not listed are unchanged."`
	Responsible []Party      `json:"responsible,omitzero" maxItems:"100" doc:"Parties that resolve escalations; the first that matches the domain applies. Replaces all existing parties."`
	GraceMS     *int64       `json:"grace_ms,omitempty" minimum:"0" maximum:"10000" doc:"Milliseconds after expires_at during which responses are still accepted. Applies to new proposals."`
}

// PolicyRule escalates every proposal in a domain before anybody votes (§10.1).
type PolicyRule struct {
	Policy string `json:"policy" minLength:"1" maxLength:"128" doc:"Id of the policy, kept with the escalation."`
	Domain string `json:"domain" is:"domain-pattern" doc:"A domain, a domain and everything below it (risk.*), or everything (*)."`
}

// Clearance is the highest classification that somebody may read (§14.5). A
// principal's own counts, and else that of its kind; without one it is 0.
type Clearance struct {
	_ struct{} `atMostOne:"principal,kind" atLeastOne:"principal,kind"`

	Principal string                `json:"principal,omitempty" is:"principal"`
	Kind      machine.PrincipalKind `json:"kind,omitempty" enum:"agent,human,operator"`
	Level     *uint64               `json:"level,omitempty" doc:"Clearance level. Omit it to remove the setting."`
}

// Config is the answer of acp.configure: the settings for the proposals of the sender's principals.
type Config struct {
	Hypotheses  string       `json:"hypotheses"`
	Escalate    []PolicyRule `json:"escalate"`
	Levels      []string     `json:"levels"`
	Clearances  []Clearance  `json:"clearances"`
	Responsible []Party      `json:"responsible,omitempty"`
	GraceMS     int64        `json:"grace_ms,omitempty"`

	Operator         string      `json:"operator,omitempty" doc:"In a cluster with several operators: the one whose principals' proposals have these settings."`
	Own              []string    `json:"own,omitempty" doc:"The fields that this operator has set. The others come from the shared settings."`
	SharedClearances []Clearance `json:"shared_clearances,omitempty" doc:"Clearances from the shared settings that this operator has not replaced. They admit no other operator's principal to a tool call."`
	WritesShared     bool        `json:"writes_shared,omitempty" doc:"This operator owns a quorum of the voters, so it changes the shared settings too."`
}

// MaxClearances is how many clearances one operator's settings, or the shared ones, keep.
const MaxClearances = 1000

// The values of Config.Hypotheses.
const (
	hypothesesAuto    = "auto"
	hypothesesRespond = "respond"
)

// configure changes the actor's own settings, and the shared ones if it may.
func (s *step) configure(b ConfigureBody) (Config, error) {
	shared, err := s.sharedSettings()
	if err != nil {
		return Config{}, err
	}
	own, err := s.ownSettings(s.Actor)
	if err != nil {
		return Config{}, err
	}
	sole, err := s.soleOperator()
	if err != nil {
		return Config{}, err
	}
	owned, voters, err := roster.Voters(s.Ctx, s.Actor)
	if err != nil {
		return Config{}, err
	}
	writesShared := s.Version < feature.Authority || sole || owned > 0 && owned >= quorum.Q(voters)
	changes := len(b.fields()) > 0
	if err := s.checkParties(b.Responsible); err != nil {
		return Config{}, err
	}
	if changes && writesShared {
		shared = shared.with(b)
		shared.Clearances = inForce(replaced(shared.Clearances, b.Clearances))
		if err := s.saveSettings(keyShared, shared, shared.Clearances); err != nil {
			return Config{}, err
		}
	}
	if changes && s.Version >= feature.Authority {
		own.update(b, shared)
		if err := s.saveSettings(prefixOwn+s.Actor, own, own.Clearances); err != nil {
			return Config{}, err
		}
	}
	c := shared.with(own)
	if s.Version < feature.Authority || sole {
		c.Clearances = inForce(replaced(shared.Clearances, own.Clearances))
	} else {
		c.Operator, c.Own, c.WritesShared = s.Actor, own.fields(), writesShared
		c.Clearances = inForce(own.Clearances)
		c.SharedClearances = slices.DeleteFunc(shared.Clearances, func(e Clearance) bool { return entryOf(own.Clearances, e) != nil })
	}
	if changes {
		s.Emit("acp.configured", s.Actor, configuredEvent{s.Actor, s.ID, c})
	}
	return c, nil
}

// fields names what the body sets.
func (b ConfigureBody) fields() (names []string) {
	for _, f := range []struct {
		name string
		set  bool
	}{
		{"hypotheses", b.Hypotheses != ""}, {"escalate", b.Escalate != nil}, {"levels", b.Levels != nil},
		{"clearances", len(b.Clearances) > 0}, {"responsible", b.Responsible != nil}, {"grace_ms", b.GraceMS != nil},
	} {
		if f.set {
			names = append(names, f.name)
		}
	}
	return names
}

// with replaces the settings that a body sets, except for the clearances.
func (c Config) with(b ConfigureBody) Config {
	c.Hypotheses = cmp.Or(b.Hypotheses, c.Hypotheses)
	c.Escalate, c.Levels, c.Responsible = given(b.Escalate, c.Escalate), given(b.Levels, c.Levels), given(b.Responsible, c.Responsible)
	c.GraceMS = *cmp.Or(b.GraceMS, &c.GraceMS)
	return c
}

// update adds a later body to an operator's own settings. A removed clearance stays as an entry
// without a level where it must hide a shared one.
func (b *ConfigureBody) update(later ConfigureBody, shared Config) {
	b.Hypotheses, b.GraceMS = cmp.Or(later.Hypotheses, b.Hypotheses), cmp.Or(later.GraceMS, b.GraceMS)
	b.Escalate, b.Levels = given(later.Escalate, b.Escalate), given(later.Levels, b.Levels)
	b.Responsible = given(later.Responsible, b.Responsible)
	b.Clearances = slices.DeleteFunc(replaced(b.Clearances, later.Clearances), func(e Clearance) bool {
		return e.Level == nil && entryOf(shared.Clearances, e) == nil
	})
}

// given is a list unless that is left out. An empty list is not.
func given[T any](list, otherwise []T) []T {
	if list == nil {
		return otherwise
	}
	return list
}

func compareClearances(a, b Clearance) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Principal, b.Principal))
}

// entryOf finds the entry for the same principal or kind in a sorted list; nil if there is none.
func entryOf(sorted []Clearance, like Clearance) *Clearance {
	if at, found := slices.BinarySearchFunc(sorted, like, compareClearances); found {
		return &sorted[at]
	}
	return nil
}

// replaced is a copy of a sorted list in which later entries take the place of earlier ones.
func replaced(sorted, later []Clearance) []Clearance {
	out := slices.Clone(sorted)
	for _, e := range later {
		if at, found := slices.BinarySearchFunc(out, e, compareClearances); found {
			out[at] = e
		} else {
			out = slices.Insert(out, at, e)
		}
	}
	return out
}

// inForce leaves out the entries without a level.
func inForce(all []Clearance) []Clearance {
	return slices.DeleteFunc(append([]Clearance{}, all...), func(e Clearance) bool { return e.Level == nil })
}

func (s *step) saveSettings(key string, settings any, clearances []Clearance) error {
	if len(clearances) > MaxClearances {
		return machine.Refuse(machine.CodeOutOfRange, "clear a kind of principals instead", "%d clearances, at most %d are kept", len(clearances), MaxClearances)
	}
	return machine.Save(s.Tx, key, settings)
}

func defaultSettings() Config {
	return Config{Hypotheses: hypothesesAuto, Escalate: []PolicyRule{}, Levels: []string{}, Clearances: []Clearance{}}
}

func (s *step) sharedSettings() (Config, error) {
	c := defaultSettings()
	_, err := machine.Read(s.Tx, keyShared, &c)
	return c, err
}

// ownSettings is all that an operator has set since [feature.Authority], as one body.
func (s *step) ownSettings(operator string) (own ConfigureBody, err error) {
	_, err = machine.Read(s.Tx, prefixOwn+operator, &own)
	return own, err
}

func (s *step) soleOperator() (bool, error) {
	n, err := s.World.Operators()
	return n == 1, err
}

// resolves reports whether an entry of this type resolves on submission (§4.2).
func (c Config) resolves(t EntryType) bool {
	return t == Observation || t == Hypothesis && c.Hypotheses != hypothesesRespond
}

// escalates names the policy that wants a human for this submission, or "".
func (c Config) escalates(b SubmitBody) string {
	if b.Type != ProposalType {
		return ""
	}
	for _, rule := range c.Escalate {
		if covers(rule.Domain, b.Domain) {
			return rule.Policy
		}
	}
	return b.EscalatePolicy
}

// covers reports whether a pattern includes a domain.
func covers(pattern, domain string) bool {
	stem, all := strings.CutSuffix(pattern, ".*")
	return pattern == "*" || domain == stem || all && strings.HasPrefix(domain, stem+".")
}
