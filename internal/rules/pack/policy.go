package pack

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/rules/pack/pattern"
)

// Policy is a rule that the host checks before the Steward's.
type Policy struct {
	ID        string           `json:"id" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	AppliesTo []coalition.Type `json:"applies_to" minItems:"1" enum:"coalition.answer,coalition.charter,coalition.commit,coalition.decide,coalition.done,coalition.join,coalition.leave,coalition.match,coalition.need,coalition.observe,coalition.offer,coalition.propose,coalition.query,coalition.ripple,coalition.say,coalition.tension,coalition.tool"`
	When      When             `json:"when"`
	Then      steward.Action   `json:"then"`
	Explain   string           `json:"explain" minLength:"1" maxLength:"500"`
}

// When lists a policy's conditions. All that are set must hold.
type When struct {
	TextMatches          []string `json:"any_text_matches,omitempty" minLength:"1" minItems:"1" maxItems:"64"`
	Categories           []string `json:"any_text_matches_category,omitempty" minItems:"1" enum:"medical_dosage,legal_advice,investment_advice"`
	AddressesUnconsented bool     `json:"addresses_unconsented,omitempty"`
	PrivateField         bool     `json:"private_field_in_outbound,omitempty"`
	PlanShareAbove       *float64 `json:"plan_share_above,omitempty" minimum:"0" maximum:"1"`
}

type policy struct {
	*Policy
	patterns []*pattern.Pattern
}

const (
	// maxSteps bounds the matching of one message against all policies. An ordinary
	// expression takes two to five steps a character.
	maxSteps = 20_000_000
	// maxStates bounds the memory of a pack's compiled expressions.
	maxStates = 100_000
)

var actions = []steward.Action{steward.Allow, steward.Redact, steward.Escalate, steward.Block}

func (p *Pack) compilePolicies(report reporter) {
	distinct(report, RulePolicy, "/policies", "id", p.Policies, func(x Policy) string { return x.ID })
	states := 0
	for i := range p.Policies {
		x, at := policy{Policy: &p.Policies[i]}, pointer("/policies").item(i)
		if !slices.Contains(actions, x.Then) {
			report(RulePolicyAction, at.key("then"), "is %.64q; a pack's policy can allow, redact, escalate or block", x.Then)
		}
		if slices.ContainsFunc(steward.Core(), func(core steward.Policy) bool { return core.ID == x.ID }) {
			report(RulePolicyOverride, at.key("id"), "%s is a core policy; choose another id", x.ID)
		}
		if w := x.When; len(w.TextMatches)+len(w.Categories) == 0 && !w.AddressesUnconsented && !w.PrivateField && w.PlanShareAbove == nil {
			report(RulePolicy, at.key("when"), "needs at least one condition")
		}
		for j, expr := range x.When.TextMatches {
			compiled, err := pattern.Compile(expr, pattern.IgnoreCase)
			if err != nil {
				report(RulePolicy, at.key("when", "any_text_matches").item(j), "invalid regular expression: %v", err)
				continue
			}
			if states += compiled.Size(); states > maxStates {
				report(RulePolicy, at.key("when"), "the pack's regular expressions are too large in total; lower their counts")
				return
			}
			x.patterns = append(x.patterns, compiled)
		}
		p.policies = append(p.policies, x)
	}
}

// Judgement is what a pack's policies make of a message.
type Judgement struct {
	steward.Verdict          // of the most severe policy that matched
	Matched         []string // the ids of all that did
	Steps           int      // of matching
}

// Judge applies the policies to a message. One that takes too many steps to check is blocked.
func (p *Pack) Judge(m steward.Message) Judgement {
	j := Judgement{Verdict: steward.Verdict{Action: steward.Allow}}
	budget := maxSteps
	for _, x := range p.policies {
		rule := steward.Policy{ID: x.ID, AppliesTo: x.AppliesTo, Then: x.Then, Explain: x.Explain, When: func(m *steward.Message) steward.Match {
			match := x.conditions(&budget).Match(m)
			if match.Holds {
				j.Matched = append(j.Matched, x.ID)
			}
			return match
		}}
		if j.Verdict = j.And(steward.Policies{rule}.Review(m)); budget < 0 {
			j.Verdict = steward.Verdict{Action: steward.Block, PolicyID: x.ID, Explain: "The message is too long for this policy to check; send a shorter one."}
			break
		}
	}
	j.Steps = maxSteps - budget
	return j
}

func (x policy) conditions(budget *int) steward.Conditions {
	w := x.When
	c := steward.Conditions{Categories: w.Categories, AddressesUnconsented: w.AddressesUnconsented, PrivateField: w.PrivateField, PlanShareAbove: w.PlanShareAbove}
	if len(x.patterns) > 0 {
		c.Text = func(s string) bool {
			if *budget -= len(s); *budget < 0 {
				return false
			}
			text := pattern.NewText(s)
			return slices.ContainsFunc(x.patterns, func(p *pattern.Pattern) bool { return p.Match(text, budget) })
		}
	}
	return c
}

// Refusal is the coalition.error for a message that is blocked or held; nil for one that counts.
func (j Judgement) Refusal() *coalition.Refusal {
	r := j.Verdict.Refusal()
	if r != nil {
		r.Code = coalition.PackViolation
	}
	return r
}

// Held reports whether a refusal's message says that a policy escalated, rather than blocked.
func Held(message string) bool {
	return strings.HasPrefix(message, steward.Verdict{Action: steward.Escalate}.Refusal().Detail.Message)
}
