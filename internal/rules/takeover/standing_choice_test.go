package takeover_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
)

func allowing(n int, scopes ...string) takeover.AllowBody {
	return takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: "gate", Subject: id(n)}, Scopes: commands(scopes...), ForMS: hour}
}

// offer proposes a command whose offer is that command with any further words.
func (b bench) offer(n int, command string) {
	b.T.Helper()
	b.use(n, "shell", command)
	b.proposeCall(n, "acp.submitted", id(n))
}

// approve ends a decision with signed answers.
func (b bench) approve(n int, by ...string) {
	b.T.Helper()
	b.end(n, "acp.decided", true, by...)
}

// end lets the machine hear the event that ends a decision.
func (b bench) end(n int, event string, approved bool, by ...string) {
	b.T.Helper()
	record, outcome := machine.Approval{Approved: approved, Needed: 1, By: by}, "rejected"
	if approved {
		outcome = "approved"
	}
	for _, who := range by {
		record.Approvers = append(record.Approvers, machine.Approver{ID: who, Origin: b.origin(who)})
	}
	data := map[string]any{"outcome": outcome, "approval": record}
	if err := b.Hear(machine.Event{Type: event, Subject: id(n), Data: data}); err != nil {
		b.T.Fatal(err)
	}
}

func (b bench) origin(who string) string {
	key, _ := authority.Of(b.Ctx().World).Provenance(b.Key(who).KID())
	return key.Origin
}

func TestOnlyWhatAllApproversHaveSignedStands(t *testing.T) {
	b := standingBench(t)
	b.offer(1, "git push")
	b.Refused(machine.CodeMalformed, "ada", takeover.KindAllow, allowing(1, "git …"))
	b.Refused(machine.CodeMalformed, "ada", takeover.KindAllow, allowing(1, "git push a", "make"))
	b.Refused(machine.CodeMalformed, "ada", takeover.KindAllow, allowing(1, "git push "+strings.Repeat("x", 9000)))
	b.Must("ada", takeover.KindAllow, allowing(1, "git push origin …", "git push fork"))
	b.Must("ben", takeover.KindAllow, allowing(1, "git push origin feature …", "git push backup"))
	b.approve(1, "ada", "ben")
	for command, want := range map[string]bool{
		"git push origin feature -q": true, "git push origin main": false, "git push fork": false, "git push backup": false, "git push": false,
	} {
		if b.use(9, "shell", command) != want {
			t.Errorf("%s: want %t", command, want)
		}
	}
}

func TestChoicesWithNothingInCommonGiveNoStandingApproval(t *testing.T) {
	b := standingBench(t)
	b.offer(1, "make")
	b.Must("ada", takeover.KindAllow, allowing(1, "make a"))
	b.Must("ben", takeover.KindAllow, allowing(1, "make b"))
	b.approve(1, "ada", "ben")
	b.Refused(machine.CodeNotFound, "ada", takeover.KindRevoke, allowing(1).StandingBody)
}

func TestTheChoiceOfSomebodyWhoseYesDidNotCountNarrowsNothing(t *testing.T) {
	b := standingBench(t)
	b.offer(1, "make")
	b.Must("ada", takeover.KindAllow, allowing(1, "make …"))
	b.Must("ben", takeover.KindAllow, allowing(1, "make b"))
	if b.approve(1, "ada"); !b.use(2, "shell", "make a") {
		t.Error("ada's choice does not stand")
	}
}

func TestAnOfferHasPartsAndCanBeNarrowedOnlyFromVersion4(t *testing.T) {
	b := standingBench(t)
	for n := 3; n <= feature.Latest; n++ {
		b.Version = uint64(n)
		b.offer(n, "make")
		var offer takeover.StandingList
		err := b.Query(takeover.QueryStanding, "ada", takeover.StandingParams{Gate: "gate", Subject: id(n)}, &offer)
		if err != nil || (offer.Standing[0].Parts != nil) != (n >= 4) {
			t.Errorf("version %d: %+v", n, offer)
		}
		if n == 3 {
			b.Refused(machine.CodeMalformed, "ada", takeover.KindAllow, allowing(n, "make"))
		}
	}
}

func TestAtTheLimitOffersMakeRoomFirstAndThenTheApprovalThatWasUsefulLongestAgo(t *testing.T) {
	b := standingBench(t)
	give := func(n int, command string) {
		b.offer(n, command)
		b.Must("ada", takeover.KindAllow, allowing(n, command+" …"))
		b.approve(n, "ada")
	}
	give(0, "used")
	give(1, "idle")
	for n := 2; n < 255; n++ {
		give(n, "other"+id(n))
	}
	b.offer(255, "unanswered")
	b.use(300, "shell", "used")
	give(301, "new")
	b.Refused(machine.CodeNotFound, "ada", takeover.KindAllow, allowing(255, "unanswered …"))
	if slices.ContainsFunc(b.Events, func(e machine.Event) bool { return e.Type == "gate.revoked" }) {
		t.Fatal("a standing approval has left before an offer")
	}
	b.Events = nil
	b.offer(302, "newer")
	if len(b.Events) != 1 || b.Events[0].Type != "gate.revoked" || b.Events[0].Subject != id(1) {
		t.Fatalf("events: %+v", b.Events)
	}
	if b.use(303, "shell", "idle") || !b.use(304, "shell", "used") {
		t.Error("the idle one has stayed, or the one in use has left")
	}
}

func TestAChoiceIsStoredApartFromItsOfferAndLeavesWithIt(t *testing.T) {
	b := standingBench(t)
	b.Advance(hour)
	stored := func(word string) (keys []string) {
		for key, value := range b.Tx {
			if strings.Contains(string(value), word) {
				keys = append(keys, key[:1])
			}
		}
		return keys
	}
	for n := 1; n <= 3; n++ {
		b.offer(n, "make")
		b.Must("ada", takeover.KindAllow, allowing(n, "make chosen"))
		b.Must("ben", takeover.KindAllow, allowing(n, "make regretted"))
		b.Must("ben", takeover.KindAllow, allowing(n, "make …"))
	}
	if keys := stored("chosen"); !slices.Equal(keys, []string{"n", "n", "n"}) || stored("regretted") != nil {
		t.Fatalf("the choices are under %q and %q", keys, stored("regretted"))
	}
	if err := b.Hear(machine.Event{Type: clock.SetBackEvent, Data: clock.SetBack{From: b.Now, To: b.Now - 1}}); err != nil {
		t.Fatal(err)
	}
	b.Must("ada", takeover.KindRevoke, allowing(2).StandingBody)
	if b.approve(1, "ada", "ben"); !b.use(4, "shell", "make chosen") || b.use(5, "shell", "make other") {
		t.Error("the choice does not stand")
	}
	if b.Advance(2 * hour); stored("chosen") != nil {
		t.Errorf("a choice has outlasted its offer: %q", b.Tx)
	}
}
