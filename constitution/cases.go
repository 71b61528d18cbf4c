package constitution

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// Outcome is how one case of a file went.
type Outcome struct {
	Name        string   `json:"name"`
	Differences []string `json:"differences"` // from what the case expects
}

// expectation is a case. Facts stand by their full names.
type expectation struct {
	name       string
	facts      map[string]any
	violations []string
	deltas     map[string]int64 // nil: not compared
	needs      *Needs           // nil: not compared
}

// Test runs a YAML file of cases:
//
//	facts: {pii_access: false}    # of every case that does not say otherwise
//	cases:
//	  - name: "Personal data needs consent"
//	    facts: {pii_access: true, consent.explicit: false, task.stakes: high}
//	    violations: [hb-02]           # all of them; none if left out
//	    deltas: {sp-02: 0.12}         # of all preferences that move it
//	    needs: [human_review]         # conflict_path, supermajority, human_review
//
// A fact that is null is not there. Without deltas or needs these are not
// compared. Names that neither the vocabulary nor the rules have are refused.
func (c *Constitution) Test(file []byte) ([]Outcome, error) {
	root, err := document(file, MaxCases)
	if err != nil {
		return nil, err
	}
	shared := map[string]any{}
	var cases []expectation
	err = object(root,
		member{"facts", false, c.readFacts(shared)},
		member{"cases", true, list(MaxCases, func(n *yaml.Node) error {
			e, err := c.expectation(n)
			cases = append(cases, e)
			return err
		})})
	if err != nil {
		return nil, err
	}
	var out []Outcome
	for _, e := range cases {
		facts := maps.Clone(shared)
		maps.Copy(facts, e.facts)
		maps.DeleteFunc(facts, func(_ string, v any) bool { return v == nil })
		report, err := c.Check(Subject{Cluster: facts})
		if err != nil {
			return nil, err
		}
		out = append(out, Outcome{e.name, e.compare(report)})
	}
	return out, nil
}

func (c *Constitution) expectation(n *yaml.Node) (expectation, error) {
	e := expectation{facts: map[string]any{}}
	return e, object(n,
		member{"name", true, text(&e.name, maxLine)},
		member{"facts", false, c.readFacts(e.facts)},
		member{"violations", false, list(MaxRules, func(n *yaml.Node) error {
			e.violations = append(e.violations, n.Value)
			return known(n, "boundary", slices.ContainsFunc(c.Boundaries, func(b Boundary) bool { return b.ID == n.Value }))
		})},
		member{"deltas", false, func(n *yaml.Node) error {
			e.deltas = map[string]int64{}
			return pairs(n, func(key, value *yaml.Node) error {
				delta, err := strconv.ParseFloat(value.Value, 64)
				if err != nil {
					return fault(value, "write it like 0.08 or -0.08", "%q is no number", value.Value)
				}
				e.deltas[key.Value] = semantics.Nano(delta)
				return known(key, "preference", slices.ContainsFunc(c.Preferences, func(p Preference) bool { return p.ID == key.Value }))
			})
		}},
		member{"needs", false, func(n *yaml.Node) error {
			e.needs = &Needs{}
			return list(len(offers), e.needs.read)(n)
		}})
}

func known(n *yaml.Node, what string, ok bool) error {
	if !ok {
		return located(n.Line, n.Column, machine.Refuse(machine.CodeNotFound, "correct the id", "the constitution has no %s %q", what, n.Value))
	}
	return nil
}

func (n *Needs) read(item *yaml.Node) error {
	switch item.Value {
	case "conflict_path":
		n.ConflictPath = true
	case "supermajority":
		n.ConflictPath, n.Supermajority = true, true
	case "human_review":
		n.HumanReview = true
	default:
		return fault(item, "write conflict_path, supermajority or human_review", "a verdict cannot need %q", item.Value)
	}
	return nil
}

func (c *Constitution) readFacts(into map[string]any) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		return pairs(n, func(key, value *yaml.Node) error {
			f, ok := c.facts.find(key.Value)
			if !ok || f.From == FromRound {
				return located(key.Line, key.Column, machine.Refuse(CodeUnknownFact, "correct the name; what the round gives is expected under needs", "%q is no fact that one can state", key.Value))
			}
			v, err := scalar(value)
			if err != nil {
				return fault(value, "write "+f.wants(), "this is no value of %s", f.Name)
			}
			into[f.Name] = v
			return nil
		})
	}
}

func scalar(n *yaml.Node) (any, error) {
	switch n.Tag {
	case "!!null":
		return nil, nil
	case "!!bool":
		return strconv.ParseBool(n.Value)
	case "!!int", "!!float":
		return strconv.ParseFloat(n.Value, 64)
	case "!!str":
		return n.Value, nil
	}
	return nil, errors.ErrUnsupported
}

// compare says in a line each how the report differs from the expectation.
func (e expectation) compare(r *Report) []string {
	out := []string{}
	differ := func(what, want, got string) {
		if want != got {
			out = append(out, fmt.Sprintf("%s: expected %s, found %s", what, want, got))
		}
	}
	for _, v := range r.Violations {
		if !slices.Contains(e.violations, v.ID) {
			out = append(out, fmt.Sprintf("%s is violated: %s, with %s", v.ID, v.Rule, describe(v.Facts)))
		}
	}
	for _, id := range e.violations {
		if !slices.ContainsFunc(r.Violations, func(v Violation) bool { return v.ID == id }) {
			out = append(out, id+" is not violated")
		}
	}
	if e.deltas != nil {
		found := map[string]int64{}
		for _, a := range r.Adjustments {
			found[a.ID] = a.Delta
		}
		ids := slices.Concat(slices.Collect(maps.Keys(found)), slices.Collect(maps.Keys(e.deltas)))
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			differ("delta of "+id, decimal(e.deltas[id]), decimal(found[id]))
		}
	}
	if e.needs != nil {
		differ("needs", e.needs.String(), r.Needs.String())
	}
	return out
}

// String lists the needs by their names.
func (n Needs) String() string {
	var names []string
	for _, need := range []struct {
		name string
		is   bool
	}{{"conflict_path", n.ConflictPath}, {"majority", n.Majority}, {"supermajority", n.Supermajority}, {"human_review", n.HumanReview}} {
		if need.is {
			names = append(names, need.name)
		}
	}
	if names == nil {
		return "nothing"
	}
	return strings.Join(names, ", ")
}

// describe lists facts with their values.
func describe(facts []Seen) string {
	var out []string
	for _, s := range facts {
		if s.Fault != "" {
			out = append(out, s.Name+" "+strings.ReplaceAll(string(s.Fault), "_", " "))
		} else {
			out = append(out, fmt.Sprintf("%s %v", s.Name, s.Value))
		}
	}
	return strings.Join(out, ", ")
}
