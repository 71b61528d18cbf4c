package acp_test

import (
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func submitCall(b *machinetest.Bench, extra m) string {
	extra["payload"], extra["expires_in_ms"] = m{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": m{}}, 1000
	return submit(b, extra)
}

func asked(b *machinetest.Bench, who string) (calls, others int) {
	asks, err := b.Machine.Asks(b.Tx, b.Ctx(), who)
	if err != nil {
		b.T.Fatal(err)
	}
	for _, a := range asks {
		if a.Call != nil && a.Deadline != 0 {
			calls++
		}
	}
	return calls, len(asks) - calls
}

func TestAnEscalatedToolCallExpiresAndOtherProposalsWait(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	call, answered, tied := submitCall(b, m{"escalate_policy": "p"}), submitCall(b, m{"escalate_policy": "p"}), submitCall(b, m{"quorum": 3})
	other := submit(b, m{"escalate_policy": "p", "expires_in_ms": 1000})
	respond(b, "A", tied, "endorse", 1)
	respond(b, "B", tied, "challenge", 1)
	b.Must("hana", "acp.resolve", m{"proposal_id": answered, "outcome": "approved"})
	if calls, others := asked(b, "hana"); calls != 2 || others != 1 {
		t.Fatalf("hana is asked about %d calls and %d others", calls, others)
	}
	b.Now += 1001 // no sweep has run
	b.Refused(acp.CodeIllegalTransition, "hana", "acp.resolve", m{"proposal_id": call, "outcome": "approved"})
	b.Tick()
	see(b, call).want(t, acp.Expired, acp.OutcomeExpired, acp.ByTimeout, "0", "0", 2)
	see(b, tied).want(t, acp.Resolved, acp.Rejected, acp.ByHand, "1", "1", 2)
	see(b, answered).want(t, acp.Resolved, acp.Approved, acp.ByHand, "0", "0", 2)
	see(b, other).want(t, acp.Escalated, acp.OutcomeEscalated, acp.ByHand, "0", "0", 1)
	if _, due, _ := b.Machine.Next(b.Tx); due {
		t.Error("something stays scheduled")
	}
}

func TestUnderVersion1AnExpiredToolCallOnlyLeavesTheInbox(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.Version = 1
	call := submitCall(b, m{"escalate_policy": "p"})
	b.Advance(1001)
	if calls, others := asked(b, "hana"); calls+others != 0 {
		t.Errorf("hana is asked about %d calls and %d others", calls, others)
	}
	b.Must("hana", "acp.resolve", m{"proposal_id": call, "outcome": "approved"})
}
