package check

import (
	"cmp"

	"github.com/deliberd/deliberd/jepsen/history"
)

func agreementPerRound(h *history.History, v *Verdict) {
	type sighting struct{ node, verdict string }
	first := map[string]sighting{}
	see := func(round, node, verdict string) {
		if f, ok := first[round]; !ok {
			first[round] = sighting{node, verdict}
		} else if v.Checked++; f.verdict != verdict {
			v.violate("round %s has the verdict %q at %s and %q at %s", round, f.verdict, f.node, verdict, node)
		}
	}
	for _, node := range h.Nodes() {
		for _, e := range h.Logs[node] {
			if e.Type == "deliberatic.decided" {
				see(e.Subject, node, e.Outcome)
			}
		}
	}
	told := map[string]*history.Op{} // the first answer that had the verdict
	for _, op := range correctOps(h, "deliberatic.") {
		before := told[op.Key]
		if op.Standing.Outcome != "" {
			if _, ok := first[op.Key]; !ok && !op.Final && len(h.Logs) > 0 {
				v.violate("%s told a verdict of round %s that no log holds", op.Node, op.Key)
			}
			see(op.Key, op.Node, op.Standing.Outcome)
			told[op.Key] = cmp.Or(before, op)
		} else if op.Method == "deliberatic.get" && (op.Outcome == history.Acknowledged || op.Code == "not_found") && before != nil && before.Return < op.Call {
			v.violate("%s knew no verdict of round %s after %s had told it", op.Node, op.Key, before.Node)
		}
	}
}

// verified reports the answers that their clients could not verify. That takes keys, which a history lacks.
func verified(ops []*history.Op, v *Verdict) {
	for _, op := range ops {
		if op.Outcome == history.Acknowledged {
			v.Checked++
		}
		if op.Invalid != "" {
			v.violate("%s %s at %s does not verify: %s", op.Method, op.Key, op.Node, op.Invalid)
		}
	}
}

func certificates(h *history.History, v *Verdict) { verified(correctOps(h, "deliberatic.export"), v) }

// termination leaves to boundedRecovery a round about which no node answered in the end.
func termination(h *history.History, v *Verdict) {
	open := map[string]bool{}
	for _, op := range h.Ops {
		if op.Final && op.Outcome == history.Acknowledged {
			open[op.Key] = op.Standing.Outcome == ""
		}
	}
	frozen, undecided := history.Frozen(correctLog(h))
	v.Checked = len(frozen)
	for _, round := range undecided {
		if open[round] {
			v.violate("round %s is frozen and got no verdict; the log has %d of %d frozen rounds undecided", round, len(undecided), len(frozen))
		}
	}
}
