package check

import "github.com/deliberd/deliberd/jepsen/history"

func agreementPerIndex(h *history.History, v *Verdict) {
	nodes := h.Nodes()
	for n := 1; n < len(nodes); n++ {
		first, other := h.Logs[nodes[0]], h.Logs[nodes[n]]
		if len(first) != len(other) {
			v.violate("%s holds %d events, %s %d", nodes[0], len(first), nodes[n], len(other))
		}
		for i := range min(len(first), len(other)) {
			if v.Checked++; first[i] != other[i] {
				v.violate("%s holds %+v, %s holds %+v", nodes[0], first[i], nodes[n], other[i])
				break
			}
		}
	}
}

// oneResolution allows one decision after an escalation, and none after any other.
func oneResolution(h *history.History, v *Verdict) {
	for _, node := range h.Nodes() {
		decided := map[string]history.Event{}
		for _, e := range h.Logs[node] {
			if e.Outcome == "" {
				continue
			}
			v.Checked++
			if before, ok := decided[e.Subject]; ok && (before.Outcome != escalated || e.Outcome == escalated) {
				v.violate("%s has %s %s at index %d and %s at index %d", node, e.Subject, before.Outcome, before.Index, e.Outcome, e.Index)
			}
			decided[e.Subject] = e
		}
	}
}

func nothingLost(h *history.History, v *Verdict) {
	type write struct {
		action string
		seq    uint64
	}
	revoked := newRevocations(h)
	for _, node := range h.Nodes() {
		held := map[write]bool{}
		for _, e := range h.Logs[node] {
			held[write{e.ActionID, e.Seq}] = true
		}
		for _, op := range h.Ops {
			if op.Outcome != history.Acknowledged || op.ActionID == "" || op.Revocable && revoked.mayRevoke(op.Node, op.Call, op.Return) {
				continue
			}
			if v.Checked++; !held[write{op.ActionID, op.Seq}] {
				v.violate("%s acknowledged %s %s in entry %d; %s does not hold it there", op.Node, op.Method, op.ActionID, op.Seq, node)
			}
		}
	}
}
