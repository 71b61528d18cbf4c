package acp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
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

// Config is what operators have set, and the answer of acp.configure.
type Config struct {
	Hypotheses  string       `json:"hypotheses"`
	Escalate    []PolicyRule `json:"escalate"`
	Levels      []string     `json:"levels"`
	Clearances  []Clearance  `json:"clearances"`
	Responsible []Party      `json:"responsible,omitempty"`
	GraceMS     int64        `json:"grace_ms,omitempty"`
}

// MaxClearances is how many clearances a cluster keeps.
const MaxClearances = 1000

// The values of Config.Hypotheses.
const (
	hypothesesAuto    = "auto"
	hypothesesRespond = "respond"
)

func (s *step) configure(b ConfigureBody) (Config, error) {
	c, err := s.config()
	if err != nil || b.Hypotheses == "" && b.Escalate == nil && b.Levels == nil && len(b.Clearances) == 0 && b.Responsible == nil && b.GraceMS == nil {
		return c, err
	}
	if b.Hypotheses != "" {
		c.Hypotheses = b.Hypotheses
	}
	if b.Escalate != nil {
		c.Escalate = b.Escalate
	}
	if b.Levels != nil {
		c.Levels = b.Levels
	}
	if b.Responsible != nil {
		if err := s.checkParties(b.Responsible); err != nil {
			return c, err
		}
		c.Responsible = b.Responsible
	}
	if b.GraceMS != nil {
		c.GraceMS = *b.GraceMS
	}
	for _, given := range b.Clearances {
		c.set(given)
	}
	if len(c.Clearances) > MaxClearances {
		return c, machine.Refuse(machine.CodeOutOfRange, "clear a kind of principals instead", "%d clearances, at most %d are kept", len(c.Clearances), MaxClearances)
	}
	s.Emit("acp.configured", s.Actor, configuredEvent{s.Actor, s.ID, c})
	return c, machine.Save(s.Tx, "c", c)
}

// config is read once in a step.
func (s *step) config() (Config, error) {
	if s.configured != nil {
		return *s.configured, nil
	}
	c := Config{Hypotheses: hypothesesAuto, Escalate: []PolicyRule{}, Levels: []string{}, Clearances: []Clearance{}}
	_, err := machine.Read(s.Tx, "c", &c)
	s.configured = &c
	return c, err
}

// set replaces one clearance or takes it back.
func (c *Config) set(given Clearance) {
	at, found := slices.BinarySearchFunc(c.Clearances, given, func(a, b Clearance) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Principal, b.Principal))
	})
	if found {
		c.Clearances = slices.Delete(c.Clearances, at, at+1)
	}
	if given.Level != nil {
		c.Clearances = slices.Insert(c.Clearances, at, given)
	}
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
