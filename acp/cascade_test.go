package acp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
)

func TestLinksUseUpTheWorkOfAnEntry(t *testing.T) {
	b := newBench(t)
	body := requiring(child(submit(b, nil)))
	b.Work, b.Sound = machine.NewWork(1), true
	b.Must("author", acp.KindSubmit, body)
	b.Refused(machine.CodeBusy, "author", acp.KindSubmit, body)
}

func TestAnEntryWithoutWorkLeavesACascadeToTheNext(t *testing.T) {
	b := newBench(t)
	required := submit(b, m{"quorum": 1})
	parent := endorsed(b, child(required))
	b.Work, b.Sound = machine.NewWork(0), true
	respond(b, "A", required, "endorse", 1)
	see(b, parent).want(t, acp.Pending, "", "", "1", "0", 0)
	b.Work = nil
	b.Tick()
	see(b, parent).want(t, acp.Resolved, acp.Approved, acp.ByQuorum, "1", "0", 1)
}

func TestTheGracePeriodEndsOnTimeWhileOtherExpiriesAreWorkedOff(t *testing.T) {
	for after, want := range map[machine.Stamp]string{15: "", 16: acp.CodeNotPending} {
		b := newBench(t)
		b.Must("op", acp.KindConfigure, m{"grace_ms": 5})
		submit(b, m{"expires_in_ms": 1})
		id := submit(b, m{"expires_in_ms": 10})
		if v := see(b, submit(b, nil)); v.GraceMS != 0 {
			t.Error("a grace period without an expiry")
		}
		b.Share, b.Sound, b.Now = 1, true, b.Now+after
		if _, err := b.Do("A", acp.KindRespond, m{"proposal_id": id, "response_type": "endorse", "confidence": 1}); code(err) != want {
			t.Errorf("after %d ms: %v", after, err)
		}
	}
}

func TestAnEntryWithoutWorkTakesActionsOnWhatIsNotDue(t *testing.T) {
	b := newBench(t)
	escalated := submit(b, m{"expires_in_ms": 1, "escalate_policy": "p"})
	atDeadline, waiting := submit(b, m{"expires_in_ms": 2}), submit(b, requiring(child(submit(b, nil))))
	b.Advance(2)
	b.Work, b.Sound = machine.NewWork(0), true
	respond(b, "A", atDeadline, "endorse", 1)
	respond(b, "A", waiting, "endorse", 1)
	b.Must("hana", acp.KindResolve, m{"proposal_id": escalated, "outcome": "approved"})
	if n, _ := machine.Count(b.Tx, "o/", 9); n != 1 {
		t.Errorf("%d proposals are stored as children, want 1", n)
	}
}

func TestOnlyItsWorkBoundsTheRestOfACascade(t *testing.T) {
	b := newBench(t)
	b.Sound, b.Share = true, 100_000
	required := submit(b, m{"quorum": 1})
	for range 70 {
		submit(b, requiring(child(required)))
	}
	respond(b, "A", required, "challenge", 1)
	if b.Tick(); len(decisionsOf(b)) != 71 {
		t.Errorf("%d are decided", len(decisionsOf(b)))
	}
}

func TestAMissingSubjectOfARequirementIsAnError(t *testing.T) {
	b := newBench(t)
	must(t, b.Hear(opening(acp.Agora, "r")))
	id := endorsed(b, acp.Requirement{Protocol: acp.Agora, ID: "r"})
	delete(b.Tx, "o/agora:r")
	if err := b.Query(acp.QueryGet, "A", m{"proposal_id": id}, new(any)); !strings.Contains(fmt.Sprint(err), "corrupt") {
		t.Error(err)
	}
}

func TestTheRestOfACascadeIsChargedEvenIfNothingWaitsAnyMore(t *testing.T) {
	b := newBench(t)
	first := submit(b, m{"quorum": 1})
	parent := submit(b, requiring(child(first)))
	b.Work, b.Sound = machine.NewWork(0), true
	respond(b, "A", first, "endorse", 1)
	delete(b.Tx, "w/acp:"+first+"\x00"+parent)
	ctx := b.Ctx()
	ctx.Work = machine.NewWork(1)
	if _, err := b.Machine.Due(b.Tx, ctx); err != nil || !ctx.Work.Over() {
		t.Errorf("it was free: %v", err)
	}
}
