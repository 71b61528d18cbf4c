// Package check judges histories. Each checker is a pure function that knows
// nothing of the nodes' code: its model of a protocol is its own.
package check

import (
	"fmt"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Checker tests one property.
type Checker struct {
	Name     string `json:"name"`
	Property string `json:"property"` // what it holds the cluster to, in a sentence
	check    func(*history.History, *Verdict)
}

// Checkers are all there are.
var Checkers = []Checker{
	{"linearizable", "Operations on each proposal and vote fit one order that respects real time.", linearizable},
	{"agreement-per-index", "All nodes hold the same event at each index of the decision log.", agreementPerIndex},
	{"one-resolution", "Nothing is decided twice.", oneResolution},
	{"nothing-lost", "Every acknowledged write is in every node's log, in the entry that its answer named.", nothingLost},
	{"equal-roots", "Logs of equal size have equal roots, at all correct nodes and all times.", equalRoots},
	{"one-leader", "No term has two leaders.", oneLeader},
	{"guilt", "Proofs of guilt name faulty nodes only.", guilt},
	{"no-crash", "No member exits, but under a fault that leaves it no choice.", noCrash},
	{"bounded-recovery", "After the last fault every member is ready and attests new writes within the bound.", boundedRecovery},
}

// Verdict is what a checker found.
type Verdict struct {
	Checker    string   `json:"checker"`
	Checked    int      `json:"checked"` // how many things it looked at; 0: the run says nothing about this property
	Violations int      `json:"violations"`
	Examples   []string `json:"examples,omitempty"` // the first violations
}

const maxExamples = 5

func (v *Verdict) violate(format string, args ...any) {
	if v.Violations++; v.Violations <= maxExamples {
		v.Examples = append(v.Examples, fmt.Sprintf(format, args...))
	}
}

// All runs every checker.
func All(h *history.History) []Verdict {
	verdicts := make([]Verdict, len(Checkers))
	for i, c := range Checkers {
		verdicts[i].Checker = c.Name
		c.check(h, &verdicts[i])
	}
	return verdicts
}
