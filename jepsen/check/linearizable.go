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

// maxSteps bounds the search on one key, which is exponential in how many operations
// overlap. It is not a time, so that a history has the same verdict on every machine.
var maxSteps = 2_000_000

// bounded is the model for one search. Each operation tried and each comparison of
// states uses up a step. Then no operation fits any more, and the search unwinds.
func bounded() (m porcupine.Model, gaveUp *bool) {
	m, gaveUp, left := model, new(bool), maxSteps
	m.StepContext = nil // porcupine would prefer it to Step
	m.Step = func(state, in, out any) (bool, any) {
		if left--; left < 0 {
			*gaveUp = true
			return false, nil
		}
		return model.Step(state, in, out)
	}
	m.Equal = func(a, b any) bool {
		left--
		return model.Equal(a, b)
	}
	return m, gaveUp
}

// search looks for an order of the operations on one key.
func search(ops []porcupine.Operation) porcupine.CheckResult {
	switch m, gaveUp := bounded(); {
	case porcupine.CheckOperations(m, ops):
		return porcupine.Ok
	case *gaveUp:
		return porcupine.Unknown
	}
	return porcupine.Illegal
}

func linearizable(h *history.History, v *Verdict) {
	byKey := registers(h)
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		ops := byKey[key]
		switch search(ops) {
		case porcupine.Unknown:
			v.Undecided = append(v.Undecided, key)
			continue
		case porcupine.Illegal:
			v.violate("no order explains the %d operations on %s", len(ops), key)
		}
		v.Checked += len(ops)
	}
}
