package constitution

import (
	"encoding/json"
	"math"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// Subject is a position to be checked, and what it is about. A dot in a fact's
// name is a member of an object: consent.explicit is {"consent": {"explicit": …}}.
type Subject struct {
	Position json.RawMessage // an object of the facts that the author declares; may be empty
	Task     json.RawMessage // an object: its member x is the fact task.x; may be empty
	// Cluster holds facts by their full names, as bool, string or float64. They
	// win over what others declare.
	Cluster map[string]any
	// Participants is the size of the round. With it, a boundary that relies on quorum needs
	// [MinQuorum] participants and their confirmations. 0 leaves that out.
	Participants int
}

// Fault is what is wrong with a fact.
type Fault string

// The faults of facts.
const (
	FaultMissing Fault = "missing"
	FaultType    Fault = "wrong_type" // or no value of an ordered fact, or a text longer than MaxString
)

// Seen is a fact as a rule saw it.
type Seen struct {
	Name  string `json:"name"`
	Value any    `json:"value,omitempty"` // bool, float64 or string; nil with a fault
	Fault Fault  `json:"fault,omitempty"`
}

// Reason is why a rule is violated, or a preference does its worst.
type Reason string

// The reasons.
const (
	ReasonBroken  Reason = "broken"       // the rule does not hold
	ReasonFacts   Reason = "facts"        // a fact that it names has a fault
	ReasonNoValue Reason = "no_value"     // a division by zero, or a number out of range
	ReasonRange   Reason = "out_of_range" // what to minimize or maximize is not from 0 to 1

	ReasonNoQuorum Reason = "no_quorum" // it relies on quorum, and the round has fewer than MinQuorum participants
)

// Violation is a boundary that a position does not keep.
type Violation struct {
	ID          string `json:"id"`
	Rule        string `json:"rule"`
	Description string `json:"description,omitempty"`
	Reason      Reason `json:"reason"`
	Facts       []Seen `json:"facts"` // all that the rule names, ascending
}

// Adjustment is what a preference does to a position.
type Adjustment struct {
	ID     string `json:"id"`
	Delta  int64  `json:"delta_nano"`
	Reason Reason `json:"reason,omitempty"` // why it is the least favourable
	Facts  []Seen `json:"facts,omitempty"`  // those with a fault
}

// Report is what a constitution says of one position (§4.2).
type Report struct {
	Violations  []Violation  `json:"violations"`  // in the constitution's order; any rejects the position
	Adjustments []Adjustment `json:"adjustments"` // of the preferences whose condition holds
	Delta       int64        `json:"delta_nano"`  // their sum: semantics.Position.Delta
	Needs       Needs        `json:"needs"`       // what a verdict for this position takes
}

// Check checks one position. It refuses with malformed what is no JSON object;
// everything else, missing facts included, is in the report.
func (c *Constitution) Check(s Subject) (*Report, error) {
	k, err := c.gather(s)
	if err != nil {
		return nil, err
	}
	r := &Report{Adjustments: []Adjustment{}}
	r.Violations, r.Needs = c.bounds(k, s.Participants)
	for _, p := range c.Preferences {
		if a, applies := p.adjust(k); applies {
			r.Adjustments = append(r.Adjustments, a)
			r.Delta += a.Delta
		}
	}
	return r, nil
}

// knowledge is every fact of the vocabulary as it was found.
type knowledge struct {
	seen   map[string]Seen
	values map[string]any // as CEL computes with them, those without a fault
}

func (k *knowledge) add(f Fact, value any, there bool) {
	s := Seen{Name: f.Name, Fault: FaultMissing}
	if there {
		s.Fault = FaultType
		if computed, ok := f.value(value); ok {
			s.Value, s.Fault = value, ""
			k.values[f.Name] = computed
		}
	}
	k.seen[f.Name] = s
}

// value is what CEL computes with; false if the fact cannot have it.
func (f Fact) value(v any) (any, bool) {
	switch v := v.(type) {
	case bool:
		return v, f.Type == Bool
	case float64:
		return v, f.Type == Number && !math.IsNaN(v) && !math.IsInf(v, 0)
	case string:
		if f.Type == Ordered {
			rank := slices.Index(f.Values, v)
			return int64(rank), rank >= 0
		}
		return v, f.Type == String && len(v) <= MaxString
	}
	return nil, false
}

func (c *Constitution) gather(s Subject) (*knowledge, error) {
	position, err := members(s.Position, "the position's facts")
	if err != nil {
		return nil, err
	}
	task, err := members(s.Task, "the task")
	if err != nil {
		return nil, err
	}
	k := &knowledge{map[string]Seen{}, map[string]any{}}
	for _, f := range c.Named {
		value, there := s.Cluster[f.Name]
		switch {
		case f.From == FromRound:
			continue // see bounds
		case there:
		case f.From == FromPosition:
			value, there = lookup(position, f.Name)
		case f.From == FromTask:
			value, there = lookup(task, strings.TrimPrefix(f.Name, "task."))
		}
		k.add(f, value, there)
	}
	return k, nil
}

func members(text json.RawMessage, what string) (out map[string]any, err error) {
	if len(text) == 0 {
		return nil, nil
	}
	if err := canon.Decode(text, &out); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, `give an object such as {"pii_access": false, "consent": {"explicit": true}}`, "%s are no JSON object", what)
	}
	return out, nil
}

func lookup(in map[string]any, name string) (any, bool) {
	head, rest, deeper := strings.Cut(name, ".")
	value, there := in[head]
	if !deeper {
		return value, there
	}
	inner, _ := value.(map[string]any)
	return lookup(inner, rest)
}

// eval computes an expression; with a reason there is no value.
func (e *expression) eval(k *knowledge) (any, Reason) {
	if slices.ContainsFunc(e.facts, func(f Fact) bool { return k.seen[f.Name].Fault != "" }) {
		return nil, ReasonFacts
	}
	out, _, err := e.program.Eval(k.values)
	if err != nil {
		return nil, ReasonNoValue
	}
	return out.Value(), ""
}

// holds computes a condition.
func (e *expression) holds(k *knowledge) (bool, Reason) {
	value, why := e.eval(k)
	return value == true, why
}

func (e *expression) seen(k *knowledge) []Seen {
	out := make([]Seen, len(e.facts))
	for i, f := range e.facts {
		out[i] = k.seen[f.Name]
	}
	return out
}

// adjust computes what the preference does: maximize(x) adds x·delta,
// minimize(x) takes it off, for x from 0 to 1, and prefer adds delta where its
// condition holds. Where facts are missing, or x is out of range, the position
// gets the least that it could have got, so that nobody gains by silence.
func (p *Preference) adjust(k *knowledge) (Adjustment, bool) {
	a := Adjustment{ID: p.ID}
	if p.condition != nil {
		holds, why := p.condition.holds(k)
		if why == "" && !holds {
			return a, false
		}
		a.fail(p.condition, k, why)
	}
	value, why := p.rule.eval(k)
	a.fail(p.rule, k, why)
	share, isNumber := value.(float64)
	if isNumber && (share < 0 || share > 1) {
		a.fail(p.rule, k, ReasonRange)
	}
	switch {
	case p.rule.root == "minimize" && a.Reason != "":
		a.Delta = -p.Delta
	case a.Reason != "":
	case p.rule.root == "minimize":
		a.Delta = -part(p.Delta, share)
	case p.rule.root == "maximize":
		a.Delta = part(p.Delta, share)
	case value == true:
		a.Delta = p.Delta
	}
	return a, true
}

// part is a share of a delta, at 1e-9, rounded down.
func part(delta int64, share float64) int64 {
	return delta * semantics.Nano(share) / semantics.NanoPerUnit
}

// fail notes the first reason, and every fact with a fault.
func (a *Adjustment) fail(e *expression, k *knowledge, why Reason) {
	if a.Reason == "" {
		a.Reason = why
	}
	for _, s := range e.seen(k) {
		if s.Fault != "" && !slices.Contains(a.Facts, s) {
			a.Facts = append(a.Facts, s)
		}
	}
}

// AmendmentDue reports whether so many dissents, vindicated since the last
// amendment, put the constitution to a vote (§4.2).
func (c *Constitution) AmendmentDue(vindicated int) bool {
	if c.Amendment == nil {
		return false
	}
	k := &knowledge{map[string]Seen{}, map[string]any{vindicatedDissents: float64(vindicated)}}
	due, _ := c.Amendment.trigger.holds(k)
	return due
}
