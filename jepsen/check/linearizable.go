package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/deliberd/deliberd/jepsen/history"
)

var model = (&porcupine.NondeterministicModel{
	Init: func() []any { return []any{register{}} },
	Step: func(state, op, _ any) (next []any) {
		for _, r := range state.(register).step(op.(history.Op)) {
			next = append(next, r)
		}
		return next
	},
	Equal: func(a, b any) bool { return a.(register).equal(b.(register)) },
	DescribeOperation: func(in, _ any) string {
		op := in.(history.Op)
		if op.Outcome != history.Acknowledged {
			return fmt.Sprintf("%s(%s) at %s → %s %s", op.Method, op.Choice, op.Node, op.Outcome, op.Code)
		}
		return fmt.Sprintf("%s(%s) at %s → %d votes %s", op.Method, op.Choice, op.Node, op.Standing.Votes, op.Standing.Outcome)
	},
	DescribeState: func(state any) string { return fmt.Sprintf("%+v", state.(register).standing()) },
}).ToModel()

// registers sorts operations by key, for the keys that an operation with terms opens.
// A write whose outcome is unknown stays open to the end of the run. It is left
// out if the logs show that it had no effect: an answer that saw one then fits no order.
func registers(h *history.History) map[string][]porcupine.Operation {
	byKey, ordered := map[string][]porcupine.Operation{}, h.Ordered()
	var end time.Duration
	for _, op := range h.Ops {
		if end = max(end, op.Return+1); op.Terms.Quorum > 0 {
			byKey[op.Key] = nil
		}
	}
	for _, op := range h.Ops {
		if _, ok := byKey[op.Key]; !ok || op.Outcome == history.Failed {
			continue
		}
		if op.Outcome == history.Unknown {
			if len(h.Logs) > 0 && !ordered[op.ActionID] {
				continue
			}
			op.Return = end
		}
		byKey[op.Key] = append(byKey[op.Key], porcupine.Operation{ClientId: op.Client, Input: op, Call: int64(op.Call), Return: int64(op.Return)})
	}
	return byKey
}

func linearizable(h *history.History, v *Verdict) {
	byKey := registers(h)
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		v.Checked += len(byKey[key])
		if !porcupine.CheckOperations(model, byKey[key]) {
			v.violate("no order explains the %d operations on %s", len(byKey[key]), key)
		}
	}
}
