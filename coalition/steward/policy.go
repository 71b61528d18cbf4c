package steward

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Action is what becomes of a message.
type Action string

// The actions, from the mildest to the most severe.
const (
	Allow    Action = "allow"
	Redact   Action = "redact"   // it counts, with more paths in its scope.redact
	Escalate Action = "escalate" // it is held and does not count; the sender's person reviews it and may send another
	Block    Action = "block"    // it is refused
)

var severity = map[Action]int{Allow: 0, Redact: 1, Escalate: 2, Block: 3}

// Verdict is the Steward's answer about one message.
type Verdict struct {
	Action   Action   `json:"action" enum:"allow,redact,escalate,block"`
	PolicyID string   `json:"policy_id,omitempty" doc:"The policy that decided; none allows."`
	Explain  string   `json:"explain,omitempty" doc:"For the sender."`
	Redact   []string `json:"redact,omitempty" doc:"Paths to add to scope.redact, sorted."`
}

// And joins two verdicts on one message: the more severe one holds, the first
// of two alike. Paths to redact add up.
func (v Verdict) And(w Verdict) Verdict {
	paths := append(slices.Clone(v.Redact), w.Redact...)
	if severity[w.Action] > severity[v.Action] {
		v = w
	}
	v.Redact = nil
	if v.Action == Redact {
		slices.Sort(paths)
		v.Redact = slices.Compact(paths)
	}
	return v
}

// Refusal is the coalition.error for a message that does not count, without
// its ref; nil for one that does.
func (v Verdict) Refusal() *coalition.Refusal {
	if severity[v.Action] < severity[Escalate] {
		return nil
	}
	text := v.Explain
	if v.Action == Escalate {
		text = "held for review by the sender's person, who may revise and resend it: " + text
	}
	return &coalition.Refusal{Code: coalition.StewardBlocked, Detail: coalition.Detail{Message: text, PolicyID: v.PolicyID}}
}

// Policy is one rule of the Steward.
type Policy struct {
	ID        string
	AppliesTo []coalition.Type
	When      func(*Message) Match
	Then      Action
	Explain   string
	Examples  []Example // must hold before the Steward starts
}

// Match says whether a policy's condition holds, and what a redaction hides.
type Match struct {
	Holds bool
	Paths []string
}

// Example is a message with the action that its policy alone must take.
type Example struct {
	Name    string
	Message Message
	Want    Action
}

func (p *Policy) review(m *Message) Verdict {
	if !slices.Contains(p.AppliesTo, m.Type) {
		return Verdict{Action: Allow}
	}
	match := p.When(m)
	if !match.Holds {
		return Verdict{Action: Allow}
	}
	v := Verdict{Action: p.Then, PolicyID: p.ID, Explain: p.Explain}
	if v.Action == Redact {
		if v.Redact = match.Paths; len(v.Redact) == 0 { // nothing that a path could hide
			v.Action = Block
		}
	}
	return v
}

// Policies are rules that judge together.
type Policies []Policy

// Review judges a message. It depends on nothing but its arguments.
func (all Policies) Review(m Message) Verdict {
	v := Verdict{Action: Allow}
	for i := range all {
		v = v.And(all[i].review(&m))
	}
	return v
}

// CheckExamples errs with the names of the policy and of its example that is
// judged otherwise than it says, or of a policy without examples. A host calls
// it before it starts.
func (all Policies) CheckExamples() error {
	for i := range all {
		p := &all[i]
		if len(p.Examples) == 0 {
			return fmt.Errorf("policy %s has no known-answer example", p.ID)
		}
		for _, e := range p.Examples {
			if got := p.review(&e.Message); got.Action != e.Want {
				return ucd.Errorf("policy %s, example %q: %s, want %s", p.ID, e.Name, got.Action, e.Want)
			}
		}
	}
	return nil
}
