package constitution

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// Refusal rejects a position that violates boundaries, with
// constitution_violated and the violations in its data; else it is nil.
func (r *Report) Refusal() error {
	if len(r.Violations) == 0 {
		return nil
	}
	v := r.Violations[0]
	fix := "take a position that keeps it: " + v.Rule
	if lacking := faulty(v.Facts); len(lacking) > 0 {
		fix = "state with the position, or with the round's task: " + strings.Join(lacking, ", ")
	}
	if v.Reason == ReasonNoQuorum {
		fix = fmt.Sprintf("open a round with at least %d participants: fewer are no quorum", MinQuorum)
	}
	what := v.ID
	if v.Description != "" {
		what += " (" + v.Description + ")"
	}
	if more := len(r.Violations) - 1; more > 0 {
		what += fmt.Sprintf(" and %d more", more)
	}
	return machine.Refuse(CodeViolated, fix, "the position violates %s", what).With("violations", r.Violations)
}

func faulty(facts []Seen) (names []string) {
	for _, s := range facts {
		if s.Fault != "" {
			name := s.Name
			if s.Fault == FaultType {
				name += " (its value is of the wrong kind)"
			}
			names = append(names, name)
		}
	}
	return names
}

// CheckTask refuses with missing_facts the task of a round in which every
// position would be rejected, because boundaries name facts of the task that
// neither it nor the cluster tells.
func (c *Constitution) CheckTask(task json.RawMessage, cluster map[string]any) error {
	k, err := c.gather(Subject{Task: task, Cluster: cluster})
	if err != nil {
		return err
	}
	var lacking []string
	for _, f := range c.Named {
		if f.From == FromTask && k.seen[f.Name].Fault != "" && slices.ContainsFunc(c.Boundaries, func(b Boundary) bool { return b.rule.names(f) }) {
			lacking = append(lacking, fmt.Sprintf("%s (%s)", f.Name, f.wants()))
		}
	}
	if lacking == nil {
		return nil
	}
	return machine.Refuse(CodeMissingFacts, "give the round a task that tells them, each with such a value", "the constitution asks for %s", strings.Join(lacking, ", "))
}
