package check

import (
	"fmt"
	"sort"
	"strings"

	"github.com/deliberd/deliberd/jepsen/history"
)

// correctOps are the operations at nodes that no nemesis has made faulty, whose method begins so.
func correctOps(h *history.History, method string) (ops []*history.Op) {
	excused := faulty(h)
	for i, op := range h.Ops {
		if !excused[op.Node] && strings.HasPrefix(op.Method, method) {
			ops = append(ops, &h.Ops[i])
		}
	}
	return ops
}

// correctLog is the log of one such node, or nil. agreementPerIndex compares it with the others.
func correctLog(h *history.History) []history.Event {
	excused := faulty(h)
	for _, node := range h.Nodes() {
		if !excused[node] {
			return h.Logs[node]
		}
	}
	return nil
}

func exactlyOnce(h *history.History, v *Verdict) {
	oneEffect(h, v)
	oneAnswer(h, v)
	for _, op := range correctOps(h, "coalition.log") {
		seen := map[string]bool{}
		for _, l := range op.Chain {
			if l.EventID != "" && seen[l.EventID] {
				v.violate("%s has message %s twice in Coalition %s", op.Node, l.EventID, op.Key)
			}
			seen[l.EventID] = true
		}
	}
}

func oneEffect(h *history.History, v *Verdict) {
	received := map[string]bool{}
	for _, op := range h.Ops {
		received[op.ActionID] = received[op.ActionID] || op.Outcome != history.Failed
	}
	type effect struct{ action, event, subject string }
	seen := map[effect]uint64{}
	for _, e := range correctLog(h) {
		arrived, sent := received[e.ActionID]
		if e.ActionID == "" || !sent {
			continue
		}
		if v.Checked++; !arrived {
			v.violate("action %s reached no node and is at index %d", e.ActionID, e.Index)
		}
		key := effect{e.ActionID, e.Type, e.Subject}
		if before, ok := seen[key]; ok {
			v.violate("action %s caused %s at index %d and again at %d", e.ActionID, e.Type, before, e.Index)
		}
		seen[key] = e.Index
	}
}

func oneAnswer(h *history.History, v *Verdict) {
	answers := map[string]string{}
	for _, op := range correctOps(h, "") {
		if op.ActionID == "" || op.Outcome == history.Failed || op.Outcome == history.Unknown {
			continue
		}
		answer := fmt.Sprintf("%s %s%s (entry %d, stamp %d)", op.Outcome, op.Code, op.Answer, op.Seq, op.StampMS)
		if first, ok := answers[op.ActionID]; !ok {
			answers[op.ActionID] = answer
		} else if v.Checked++; answer != first {
			v.violate("action %s was first %s, then at %s %s", op.ActionID, first, op.Node, answer)
		}
	}
}

// withheld is the type of an event of which a reader sees the place only.
const withheld = "withheld"

func queue(h *history.History, v *Verdict) {
	log := correctLog(h)
	produced := map[int]uint64{} // the entry of each client's last acknowledged item
	for _, op := range correctOps(h, "") {
		if op.Workload == "queue" && op.Seq != 0 {
			if op.Seq <= produced[op.Client] {
				v.violate("item %s is in entry %d, the one before it in entry %d", op.ActionID, op.Seq, produced[op.Client])
			}
			produced[op.Client] = op.Seq
		}
		if log == nil || op.Events == nil {
			continue
		}
		due := log[sort.Search(len(log), func(i int) bool { return log[i].Index > op.After }):]
		for i, got := range op.Events {
			var want history.Event
			if v.Checked++; i < len(due) {
				want = due[i]
			}
			if got.Index != want.Index || got.Type != withheld && got != want {
				v.violate("resumed after index %d, %s sent %+v where the log has %+v", op.After, op.Node, got, want)
				break
			}
		}
	}
}
