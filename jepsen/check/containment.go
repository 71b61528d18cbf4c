package check

import (
	"maps"
	"slices"
	"time"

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

// resetGrace is how long after the end of a crash or a partition a reset may still be due to it.
const resetGrace = 6 * time.Second

// blameless are the grounds of a reset that accuse nobody.
var blameless = []string{"resigned", "elections"}

// explains reports whether a fault can be why a leader is stopped on a ground. Another node's
// restart can only take away its majority or its quorum.
func explains(f history.Fault, leader, ground string) bool {
	restart := f.Nemesis == "kill" || f.Nemesis == "stop"
	return !restart || slices.Contains(f.Nodes, leader) || ground == "silent" || ground == "stall"
}

func noBlame(h *history.History, v *Verdict) {
	excused, benign, reported := faulty(h), injected(h, false), map[[2]string]bool{}
	once := func(victim, how string) bool {
		first := !reported[[2]string{victim, how}]
		reported[[2]string{victim, how}] = true
		return first
	}
	for _, s := range h.Samples {
		if excused[s.Node] {
			continue
		}
		v.Checked++
		for _, peer := range s.CutOff {
			if !excused[peer] && once(peer, s.Node) {
				v.violate("at %v %s has cut off %s, which is correct", s.At.Round(time.Millisecond), s.Node, peer)
			}
		}
		r := s.LastReset
		if h.Demands.Progress == 0 || r.Leader == "" || excused[r.Leader] || slices.Contains(blameless, r.Ground) {
			continue
		}
		caused := slices.ContainsFunc(benign, func(f history.Fault) bool {
			return f.Start <= r.At && r.At <= f.End+resetGrace && explains(f, r.Leader, r.Ground)
		})
		if !caused && once(r.Leader, r.Ground) {
			v.violate("at %v the correct leader %s was stopped on the ground %s", r.At.Round(time.Millisecond), r.Leader, r.Ground)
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
