package check

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Contested is what a run shows of PBFT under attack.
type Contested struct {
	Certified int `json:"certified"` // rounds whose certificate a client has verified offline
	// UnderAttack counts those of them that were opened and decided while one fault made a voter Byzantine.
	UnderAttack int `json:"under_attack"`
	// Exposed lists, for each node that has equivocated, the correct nodes that hold a proof of it.
	Exposed map[string][]string `json:"exposed,omitempty"`
}

// MeasureContested counts only what correct nodes have reported.
func MeasureContested(h *history.History) Contested {
	opened, decided, certified := map[string]time.Duration{}, map[string]time.Duration{}, map[string]bool{}
	for _, op := range h.Ops {
		if op.Method == "deliberatic.open" {
			opened[op.Key] = op.Call
		}
	}
	for _, op := range correctOps(h, "deliberatic.") { // in the order of their return
		if op.Standing.Outcome != "" {
			decided[op.Key] = cmp.Or(decided[op.Key], op.Return)
		}
		if op.Certified {
			certified[op.Key] = true
		}
	}
	c, attacks := Contested{Certified: len(certified), Exposed: exposed(h)}, injected(h, true)
	for round := range certified {
		if slices.ContainsFunc(attacks, func(f history.Fault) bool {
			return f.Effect != "" && f.Start <= opened[round] && decided[round] <= f.End
		}) {
			c.UnderAttack++
		}
	}
	return c
}

func exposed(h *history.History) map[string][]string {
	holders, excused := map[string]map[string]bool{}, faulty(h)
	for _, s := range h.Samples {
		if excused[s.Node] {
			continue
		}
		for _, accused := range s.Guilty {
			if holders[accused] == nil {
				holders[accused] = map[string]bool{}
			}
			holders[accused][s.Node] = true
		}
	}
	lists := map[string][]string{}
	for accused, nodes := range holders {
		lists[accused] = slices.Sorted(maps.Keys(nodes))
	}
	return lists
}

// coverage fails a strict run that has not tested what its schedule describes. The other
// checkers would pass it, since they find nothing wrong where nothing has happened.
func coverage(h *history.History, v *Verdict) {
	if !h.Demands.Strict || h.Recovery == nil {
		return
	}
	for _, f := range h.Faults {
		if v.Checked++; f.Effect == "" {
			v.violate("the fault %s tested nothing: %s", f.Nemesis, cmp.Or(f.Skipped, "no effect was seen"))
		}
	}
	if len(injected(h, true)) == 0 {
		return
	}
	if v.Checked++; MeasureContested(h).UnderAttack == 0 {
		v.violate("no contested round was opened, certified and verified while a voter attacked")
	}
}
