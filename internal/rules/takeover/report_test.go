package takeover_test

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// open lets the machine hear that a decision with the id 1 has been opened on a content of this type.
func (b bench) open(by, event, contentType string) {
	b.T.Helper()
	action, _ := b.Key(by).Sign(machinetest.Genesis, id(1), "acp.submit", by, map[string]any{"payload": map[string]string{"type": contentType}})
	text, _ := action.Encode()
	cause, err := sign.Verify(text, b.Key(by).Public())
	if err == nil {
		ctx := b.Ctx()
		ctx.Cause = &cause
		_, err = b.Machine.React(b.Tx, ctx, machine.Event{Type: event, Subject: id(1)})
	}
	if err != nil {
		b.T.Fatal(err)
	}
}

func report(r takeover.Result) takeover.ReportBody {
	return takeover.ReportBody{Subject: id(1), Result: r}
}

func TestOnlyTheProposerReportsACallAndCannotRetractAResult(t *testing.T) {
	b := newBench(t)
	b.open("gate", "acp.submitted", "tool_call")
	b.Refused(machine.CodeNotFound, "other", takeover.KindReport, report(takeover.Ran))
	b.open("other", "deliberatic.opened", "tool_call") // under the same id
	b.Must("other", takeover.KindReport, report(takeover.NotRun))
	b.Must("gate", takeover.KindReport, report(takeover.Unknown))
	b.Refused(takeover.CodeReported, "gate", takeover.KindReport, report(takeover.NotRun))
	b.Must("gate", takeover.KindReport, report(takeover.Failed))
	b.Must("gate", takeover.KindReport, report(takeover.Failed))
	b.Refused(takeover.CodeReported, "gate", takeover.KindReport, report(takeover.Ran))
	b.Advance(1 << 32)
	var v takeover.View
	if err := b.Query(takeover.QueryGet, "other", takeover.GetParams{Gate: "gate", Subject: id(1)}, &v); err != nil || v.Result != takeover.Failed || v.State != takeover.Forwarded {
		t.Errorf("%+v, %v", v, err)
	}
}

func TestOnlyToolCallsFromVersion3OnHaveARecordAndItIsArchivedWithTheDecision(t *testing.T) {
	b := newBench(t)
	b.Version = feature.CallReports - 1
	b.open("gate", "acp.submitted", "tool_call")
	b.Version = feature.Latest
	b.open("gate", "acp.submitted", "other")
	if b.end(1, "acp.decided", true); len(b.Tx) != 0 {
		t.Fatalf("keys: %q", b.Tx)
	}
	b.open("gate", "acp.submitted", "tool_call")
	b.end(1, "acp.decided", true)
	b.Must("gate", takeover.KindReport, report(takeover.Ran))
	keys, err := archive.HooksOf(takeover.Name).Notes(b.Tx, archive.Subject{Kind: "acp", ID: id(1)})
	for _, key := range keys {
		err = b.Tx.Delete([]byte(key))
	}
	if err != nil || len(b.Tx) != 0 {
		t.Errorf("keys remain: %q, %v", b.Tx, err)
	}
	b.Refused(machine.CodeNotFound, "gate", takeover.KindReport, report(takeover.Ran))
}
