package acp_test

import (
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
)

func TestFromVersion4TheAuthorsReportEndsAnOpenToolCall(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	report := func(id, by string) {
		t.Helper()
		if err := b.Hear(machine.Event{Type: "gate.reported", Subject: id, To: []string{by}}); err != nil {
			t.Fatal(err)
		}
	}
	b.Version = 3
	call := submitCall(b, m{"escalate_policy": "p"})
	author := see(b, call).Author
	report(call, author)
	b.Version = 4
	report(call, "somebody else")
	see(b, call).want(t, acp.Escalated, acp.OutcomeEscalated, acp.ByHand, "0", "0", 1)

	pending := submitCall(b, m{"quorum": 2})
	for _, id := range []string{call, call, pending, "unknown"} {
		report(id, author)
	}
	see(b, call).want(t, acp.Resolved, acp.Rejected, acp.ByHand, "0", "0", 2)
	see(b, pending).want(t, acp.Resolved, acp.Rejected, acp.ByHand, "0", "0", 1)
	b.Refused(acp.CodeIllegalTransition, "hana", "acp.resolve", m{"proposal_id": call, "outcome": "approved"})
	if _, due, _ := b.Machine.Next(b.Tx); due {
		t.Error("something stays scheduled")
	}
}
