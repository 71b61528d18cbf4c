package takeover_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const timeout = 300_000

type bench struct{ *machinetest.Bench }

func newBench(t *testing.T) bench {
	t.Parallel()
	b := machinetest.New(t, takeover.New())
	b.Add(machine.Agent, "gate", "other")
	return bench{b}
}

func id(n int) string { return fmt.Sprintf("01J%023d", n) }

func (b bench) hold(gate string, attempt int) (h takeover.Hold) {
	b.T.Helper()
	if err := json.Unmarshal(b.Must(gate, takeover.KindHold, takeover.HoldBody{Key: strings.Repeat("a", 64), Attempt: id(attempt), TimeoutMS: timeout}), &h); err != nil {
		b.T.Fatal(err)
	}
	return h
}

// propose lets the machine hear that an action with the call's id has opened a proposal.
func (b bench) propose(by string, call int) {
	b.T.Helper()
	action, _ := b.Key(by).Sign(machinetest.Genesis, id(call), "acp.submit", by, map[string]int{"n": call})
	text, _ := action.Encode()
	cause, err := sign.Verify(text, b.Key(by).Public())
	if err == nil {
		ctx := b.Ctx()
		ctx.Cause = &cause
		_, err = b.Machine.React(b.Tx, ctx, machine.Event{Type: "acp.submitted", Subject: id(call)})
	}
	if err != nil {
		b.T.Fatal(err)
	}
}

func attempt(call, n int) takeover.AttemptBody {
	return takeover.AttemptBody{Call: id(call), Attempt: id(n)}
}

func consume(call, n int) takeover.ConsumeBody {
	return takeover.ConsumeBody{AttemptBody: attempt(call, n), Approved: true}
}

func TestOnlyTheLatestAttemptConsumesADecisionAndOnlyOnce(t *testing.T) {
	b := newBench(t)
	b.hold("gate", 1)
	b.propose("gate", 1)
	if h := b.hold("gate", 3); h.Call != id(1) || h.Attempt != id(3) || h.Proposal != takeover.ProposalHash("acp.submit", []byte(`{"n":1}`)) {
		t.Fatalf("%+v", h)
	}
	if delayed := b.hold("gate", 2); delayed.Attempt != id(3) {
		t.Errorf("%+v", delayed)
	}
	b.Refused(takeover.CodeTakenOver, "gate", takeover.KindRelease, attempt(1, 1))
	b.Refused(takeover.CodeTakenOver, "gate", takeover.KindConsume, consume(1, 1))
	b.Refused(machine.CodeNotFound, "other", takeover.KindConsume, consume(1, 3))
	b.Must("gate", takeover.KindConsume, consume(1, 3))
	b.Refused(takeover.CodeTakenOver, "gate", takeover.KindConsume, consume(1, 3))
	b.Refused(takeover.CodeTakenOver, "gate", takeover.KindRelease, attempt(1, 3))
	b.Refused(machine.CodeIDReused, "gate", takeover.KindHold, takeover.HoldBody{Key: strings.Repeat("a", 64), Attempt: id(1), TimeoutMS: timeout})
	var status takeover.Status
	if err := b.Query(takeover.QueryGet, "other", takeover.GetParams{Gate: "gate", Subject: id(1)}, &status); err != nil || status.State != takeover.Forwarded {
		t.Errorf("%+v, %v", status, err)
	}
	if h := b.hold("gate", 4); h.Call != id(4) {
		t.Errorf("the next call continues %s", h.Call)
	}
}

func TestADecisionThatCameBeforeItsHoldOrFromAnotherCannotBeConsumed(t *testing.T) {
	b := newBench(t)
	b.propose("gate", 1)
	b.hold("gate", 1)
	b.propose("other", 1)
	b.Refused(machine.CodeNotFound, "gate", takeover.KindConsume, consume(1, 1))
	if h := b.hold("other", 2); h.Call != id(2) {
		t.Errorf("another identity continues %s", h.Call)
	}
	b.Must("gate", takeover.KindRelease, attempt(1, 1))
	if h := b.hold("gate", 3); h.Call != id(3) {
		t.Errorf("a call that was never proposed is continued: %+v", h)
	}
}

func TestAHoldEndsWithTheTimeoutAndLeavesNothing(t *testing.T) {
	b := newBench(t)
	b.hold("gate", 2)
	b.propose("gate", 2)
	b.Must("gate", takeover.KindRelease, attempt(2, 2))
	b.Refused(takeover.CodeTakenOver, "gate", takeover.KindConsume, consume(2, 2))
	b.Advance(timeout - 1)
	if h := b.hold("gate", 1); h.Call != id(2) || h.Attempt != id(1) { // from a gate whose clock is behind
		t.Errorf("just in time: %+v", h)
	}
	b.Advance(1)
	if h := b.hold("gate", 4); h.Call != id(4) {
		t.Errorf("too late: %+v", h)
	}
	b.propose("gate", 4)
	b.Now, b.Share = b.Now+60_000, 0
	b.Refused(machine.CodeNotFound, "gate", takeover.KindConsume, consume(2, 1))
	if h := b.hold("gate", 5); h.Call != id(4) {
		t.Errorf("the end of the first call has removed the second: %+v", h)
	}
	b.end(2, "acp.decided", false)
	b.end(4, "acp.decided", false)
	if b.Advance(timeout); len(b.Tx) != 0 {
		t.Errorf("keys remain: %q", b.Tx)
	}
}

func TestAnExpiredHoldCannotBeTakenOverAfterTimeIsSetBack(t *testing.T) {
	b := newBench(t)
	b.hold("gate", 2)
	b.propose("gate", 2)
	b.Advance(timeout)
	back := clock.SetBack{From: b.Now, To: b.Now - timeout}
	b.Now = back.To
	if err := b.Hear(machine.Event{Type: clock.SetBackEvent, Data: back}); err != nil {
		t.Fatal(err)
	}
	if h := b.hold("gate", 4); h.Call != id(4) {
		t.Errorf("it is taken over: %+v", h)
	}
}
