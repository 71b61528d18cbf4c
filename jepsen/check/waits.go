package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// retryPause is the longest pause between two requests within one wait. A client that pauses
// for longer may have missed its response.
const retryPause = time.Second

// waiting are the codes with which a request ends while its node holds the action.
var waiting = []string{"timeout", "unavailable", "no_leader"}

// wait is the time for which a client has asked correct nodes for one attested response.
type wait struct {
	first *history.Op // the request that a node has admitted
	end   time.Duration
}

func answered(op *history.Op) bool {
	return op.Outcome == history.Acknowledged || op.Outcome == history.Refused
}

func admitted(op *history.Op) bool {
	return answered(op) || op.Outcome == history.Unknown && slices.Contains(waiting, op.Code)
}

// waits lists those of all actions. Each ends with the first response, or when its client gives up.
func waits(h *history.History) (all []*wait) {
	ops := slices.DeleteFunc(correctOps(h, ""), func(op *history.Op) bool { return op.ActionID == "" || op.Revocable })
	responded := map[string]time.Duration{}
	for _, op := range slices.Backward(ops) {
		if answered(op) {
			responded[op.ActionID] = op.Return
		}
	}
	slices.SortStableFunc(ops, func(a, b *history.Op) int { return cmp.Compare(a.Call, b.Call) })
	latest := map[string]*wait{}
	for _, op := range ops {
		end, w := op.Return, latest[op.ActionID]
		if at, ok := responded[op.ActionID]; ok {
			end = min(end, at)
		}
		if w != nil && op.Call <= w.end+retryPause {
			w.end = max(w.end, end)
		} else if admitted(op) && op.Call < end {
			w = &wait{op, end}
			all, latest[op.ActionID] = append(all, w), w
		}
	}
	return all
}

// queued is how much longer an action may wait because others of its node were ahead of it:
// one turn for each, but only until the last of them has left.
func queued(h *history.History, op *history.Op) time.Duration {
	var turns, until time.Duration
	for _, other := range h.Ops {
		if other.Node == op.Node && other.ActionID != "" && other.ActionID != op.ActionID && other.Call <= op.Call && op.Call < other.Return {
			turns, until = turns+h.Demands.Turn, max(until, other.Return-op.Call)
		}
	}
	return min(turns, until)
}

// boundedWaits checks each action's wait while the attacks last. The time of other faults does
// not count, because the bound is for a timely network and a quorum that runs.
func boundedWaits(h *history.History, v *Verdict) {
	attacks, benign := injected(h, true), injected(h, false)
	if h.Demands.Wait == 0 || len(attacks) == 0 {
		return
	}
	from, to := periodOf(attacks)
	for _, w := range waits(h) {
		took := unexcused(max(w.first.Call, from), min(w.end, to), benign)
		if took == 0 {
			continue
		}
		if v.Checked++; took <= h.Demands.Wait {
			continue
		}
		if bound := h.Demands.Wait + queued(h, w.first); took > bound {
			v.violate("%s admitted %s %s at %v, and it waited for %v; the bound is %v", w.first.Node, w.first.Method, w.first.ActionID,
				w.first.Call.Round(time.Millisecond), took.Round(time.Millisecond), bound.Round(time.Millisecond))
		}
	}
}
