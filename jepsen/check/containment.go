package check

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Peak is the most that any correct node took of its machine.
func Peak(h *history.History) (peak history.Usage) {
	excused := faulty(h)
	for node, used := range h.Usage {
		if !excused[node] {
			peak = peak.Max(used)
		}
	}
	return peak
}

// within checks one figure of each correct node against the schedule's limit, if it has one.
func within(unit string, figure func(history.Usage) int) func(*history.History, *Verdict) {
	return func(h *history.History, v *Verdict) {
		limit, excused := figure(h.Demands.Limits), faulty(h)
		for _, node := range slices.Sorted(maps.Keys(h.Usage)) {
			if limit == 0 || excused[node] {
				continue
			}
			if v.Checked++; figure(h.Usage[node]) > limit {
				v.violate("%s had %d %s, the limit is %d", node, figure(h.Usage[node]), unit, limit)
			}
		}
	}
}

// attestedStays compares each response with the final log. exactlyOnce compares the responses to one action.
func attestedStays(h *history.History, v *Verdict) {
	log, final := correctLog(h), map[string]history.Event{}
	for _, e := range log {
		if _, ok := final[e.ActionID]; !ok {
			final[e.ActionID] = e
		}
	}
	for _, op := range correctOps(h, "") {
		if !op.Attested || log == nil {
			continue
		}
		v.Checked++
		if e := final[op.ActionID]; e.Seq != op.Seq || e.StampMS != op.StampMS {
			v.violate("%s marked %s attested in entry %d at %d; the log has it in entry %d at %d", op.Node, op.ActionID, op.Seq, op.StampMS, e.Seq, e.StampMS)
		}
	}
}
