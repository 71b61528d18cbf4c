package standard_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// requester makes requests as the principal "author", which ada and ben must both approve.
type requester struct{ ballots }

func newRequester(t *testing.T) requester { return requester{newBallots(t)} }

func requestFor(id string, arguments object) agora.ProposeBody {
	call := object{"type": "tool_call", "id": ulid.Make().String(), "server": "s", "tool": "shell", "arguments": arguments}
	return agora.ProposeBody{
		Action: canon.MustMarshal(call), Voters: []string{"ada", "ben"}, Approvals: 2, TimeoutMS: 60_000,
		Request: &machine.RequestName{ID: id, Key: strings.Repeat("a", 64)},
	}
}

func (r requester) ask(id string) takeover.Request {
	r.Helper()
	r.propose("", requestFor(id, object{}))
	return r.record(id)
}

func (r requester) approved(id string) takeover.Request {
	r.Helper()
	subject := r.ask(id).Subject
	r.vote("", "ada", subject, agora.Yes)
	r.vote("", "ben", subject, agora.Yes)
	return r.record(id)
}

func (r requester) askAgain(want, id string, earlier ...takeover.Asked) {
	r.Helper()
	r.propose(want, requestFor(id, object{toolcall.EarlierField: earlier}))
}

func (r requester) record(id string) (record takeover.Request) {
	r.Helper()
	if text := r.read("author", "gate.request", object{"id": id}); json.Unmarshal([]byte(text), &record) != nil || record.ID != id {
		r.Fatal(text)
	}
	return record
}

func (r requester) is(id string, status takeover.RequestStatus, result takeover.Result) {
	r.Helper()
	if got := r.record(id); got.Status != status || got.Result != result {
		r.Fatalf("%s is %s with the result %q, want %s with %q", id, got.Status, got.Result, status, result)
	}
}

func (r requester) listed(params object) (ids []string, next string) {
	r.Helper()
	var list takeover.RequestList
	if err := json.Unmarshal([]byte(r.read("author", "gate.requests", params)), &list); err != nil {
		r.Fatal(err)
	}
	for _, record := range list.Requests {
		ids = append(ids, record.ID)
	}
	return ids, list.Next
}

func naming(record takeover.Request) takeover.RequestBody {
	return takeover.RequestBody{ID: record.ID, CallSHA256: record.CallSHA256}
}

func (r requester) start(want string, record takeover.Request, retryAfterMS *int64) {
	r.Helper()
	expect(r.world, want, "author", takeover.KindStart, takeover.StartBody{RequestBody: naming(record), RetryAfterMS: retryAfterMS})
}

func (r requester) finish(want string, record takeover.Request, result takeover.Result) {
	r.Helper()
	expect(r.world, want, "author", takeover.KindFinish, takeover.FinishBody{RequestBody: naming(record), Result: result})
}

// finishAfter reports not_run for the start at that time.
func (r requester) finishAfter(want string, record takeover.Request, start machine.Stamp) {
	r.Helper()
	body := takeover.FinishBody{RequestBody: naming(record), Result: takeover.NotRun, StartedMS: start}
	expect(r.world, want, "author", takeover.KindFinish, body)
}

func (r requester) withdraw(want string, record takeover.Request) {
	r.Helper()
	expect(r.world, want, "author", takeover.KindWithdraw, takeover.WithdrawBody{RequestBody: naming(record), Reason: "cancelled"})
}

func TestARequestIsAskedOnceAndStartedOnce(t *testing.T) {
	r := newRequester(t)
	record := r.ask("refund 7")
	r.propose(machine.CodeAlreadyExists, requestFor("refund 7", object{}))
	r.start(approval.CodeNotApproved, record, nil)
	r.finish(approval.CodeNotApproved, record, takeover.NotRun)
	r.vote("", "ada", record.Subject, agora.Yes)
	r.start(approval.CodeNotApproved, record, nil)
	r.vote("", "ben", record.Subject, agora.Yes)

	expect(r.world, machine.CodeNotFound, "amy", takeover.KindStart, takeover.StartBody{RequestBody: naming(record)})
	r.start(approval.CodeOtherCall, takeover.Request{RequestName: record.RequestName, CallSHA256: record.Key}, nil)
	r.start("", record, nil)
	r.is(record.ID, takeover.Approved, takeover.Unknown)
	r.start(takeover.CodeStarted, record, nil)
	r.withdraw(takeover.CodeStarted, record)

	r.finish("", record, takeover.Ran)
	r.finish("", record, takeover.Ran)
	r.finish(takeover.CodeReported, record, takeover.NotRun)
	r.start(takeover.CodeStarted, record, new(int64(0)))
	r.propose(machine.CodeAlreadyExists, requestFor("refund 7", object{}))
	if view := r.read("ada", "gate.get", object{"gate": "author", "subject": record.Subject}); !strings.Contains(view, `"result":"ran"`) {
		t.Errorf("an approver reads %s", view)
	}
	if other := r.read("ada", "gate.request", object{"id": record.ID}); !strings.Contains(other, machine.CodeNotFound) {
		t.Errorf("another principal reads %s", other)
	}
}

func TestAnUnfinishedCallIsStartedAgainOnlyAfterTheGivenTime(t *testing.T) {
	r := newRequester(t)
	record := r.approved("a")
	r.start("", record, new(int64(hour)))
	r.start(takeover.CodeStarted, record, new(int64(hour)))
	r.start("", record, new(int64(0)))
	r.finish("", record, takeover.Unknown)
	r.start(takeover.CodeStarted, record, new(int64(0)))
	expect(r.world, "", "author", takeover.KindReport, takeover.ReportBody{Subject: record.Subject, Result: takeover.Failed})
	r.is("a", takeover.Approved, takeover.Failed)
	r.finish("", record, takeover.Ran) // the provider had paid before the call timed out
	r.finish(takeover.CodeReported, record, takeover.Failed)
}

const hour = 3_600_000

func TestADeadlineLimitsDecidingAndNotCollecting(t *testing.T) {
	r := newRequester(t)
	approved, late := r.approved("approved"), r.ask("late")
	r.after(3 * time.Minute)
	r.is("late", "timed-out", "")
	r.start(approval.CodeNotApproved, late, nil)
	r.finish(approval.CodeNotApproved, late, takeover.Ran)
	r.start("", approved, nil)
}

func TestARoundThatIsApprovedWithoutApprovalsStartsNothing(t *testing.T) {
	r := newRequester(t)
	body := requestFor("a", object{})
	body.Voters, body.Approvals, body.AutoEvaluate = []string{"author"}, 0, true
	if err := json.Unmarshal([]byte(`{"type":"count","value":1}`), &body.Quorum); err != nil {
		t.Fatal(err)
	}
	r.vote("", "author", r.propose("", body), agora.Yes)
	r.is("a", takeover.Rejected, "")
}

func TestAWithdrawnRequestLeavesTheInboxesAndNeverStarts(t *testing.T) {
	r := newRequester(t)
	pending := r.ask("pending")
	r.withdraw("", pending)
	r.ended(pending.Subject, agora.Withdrawn)
	if r.isAsked("ada", "agora.vote") {
		t.Error("an approver is still asked")
	}
	approved := r.approved("approved")
	r.withdraw("", approved)
	r.withdraw("", approved)
	r.is("approved", takeover.Withdrawn, "")
	r.start(approval.CodeNotApproved, approved, nil)

	rejected := r.ask("rejected")
	r.vote("", "ada", rejected.Subject, agora.No)
	r.withdraw("", rejected)
	r.is("rejected", takeover.Rejected, "")
}

func TestAskingAgainMustShowTheTrueHistory(t *testing.T) {
	r := newRequester(t)
	r.askAgain(machine.CodeNotFound, "a", takeover.Asked{Subject: "author/x", Status: takeover.Rejected})
	r.askAgain(machine.CodeAlreadyExists, "pending", r.ask("pending").Asked)
	first := r.approved("a")
	r.askAgain(machine.CodeAlreadyExists, "a", first.Asked)
	r.start("", first, nil)
	r.finish("", first, takeover.Ran)
	r.askAgain(machine.CodeAlreadyExists, "a", first.Asked) // as if it had not run

	history := []takeover.Asked{r.record("a").Asked}
	r.askAgain("", "a", history...)
	r.askAgain(machine.CodeAlreadyExists, "a", history...)
	r.start(approval.CodeOtherCall, first, new(int64(0)))
	expect(r.world, approval.CodeOtherCall, "author", takeover.KindReport, takeover.ReportBody{Subject: first.Subject, Result: takeover.Ran})
	for range 20 {
		r.withdraw("", r.record("a"))
		history = append(history, r.record("a").Asked)
		r.askAgain(machine.CodeAlreadyExists, "a", history[len(history)-1])
		r.askAgain("", "a", history[max(0, len(history)-16):]...)
	}
}

func TestTheListHasTheDecidedRequestsUntilTheyAreFinished(t *testing.T) {
	r := newRequester(t)
	r.ask("pending")
	r.start("", r.approved("started"), nil)
	r.finish("", r.approved("finished"), takeover.NotRun)
	ids, _ := r.listed(object{"tools": []string{"pay", "shell"}})
	r.same("listed", ids, "started")
	ids, _ = r.listed(object{"tools": []string{"pay"}})
	r.same("listed for another tool", ids)

	for n := range 100 {
		r.withdraw("", r.ask(fmt.Sprintf("many %03d", n)))
	}
	ids, next := r.listed(object{})
	if len(ids) != 100 {
		t.Fatalf("the first page has %d", len(ids))
	}
	ids, _ = r.listed(object{"after": next})
	r.same("the second page", ids, "started")
}

func TestOnlyAToolCallCanBeARequest(t *testing.T) {
	r := newRequester(t)
	body := requestFor("a", object{})
	body.Request.Require = canon.MustMarshal(object{"rule": strings.Repeat("x", 1024)})
	r.propose(machine.CodeMalformed, body)
	body.Request.Require, body.Action = nil, nil
	r.propose(machine.CodeMalformed, body)
}

// useFor sends gate.use for a proposal, and reports whether a standing approval has covered its call.
func (r requester) useFor(want string, b agora.ProposeBody, insteadOf string) bool {
	r.Helper()
	_, terms, _ := approval.Split("agora.propose", canon.MustMarshal(b))
	use := takeover.UseBody{
		Call: b.Action, Terms: terms.SHA256, TimeoutMS: 60_000, Scopes: makeScope, Parts: []toolcall.Scope{{Words: []string{"make"}}},
		Request: b.Request, InsteadOf: insteadOf,
	}
	return len(expect(r.world, want, "author", takeover.KindUse, use).Standing) > 0
}

func TestAStandingApprovalDecidesARequestOnceAndNeverOneWithAHistory(t *testing.T) {
	r := newRequester(t)
	waiting := requestFor("waiting", object{})
	round := r.propose("", waiting)
	standing := r.agoraGate(object{"voters": waiting.Voters, "approvals": 2, "timeoutMs": 60_000}).give("ada", "ben")

	if !r.useFor("", requestFor("new", object{}), "") || !r.useFor("", waiting, round) {
		t.Fatal("a call is not covered")
	}
	r.useFor(machine.CodeAlreadyExists, requestFor("new", object{}), "")
	for _, id := range []string{"new", "waiting"} {
		r.is(id, takeover.UsedStanding, "")
		r.start("", r.record(id), nil)
		r.start(takeover.CodeStarted, r.record(id), nil)
		r.finish("", r.record(id), takeover.Failed)
	}
	if view := r.read("ada", "gate.get", object{"gate": "author", "subject": standing}); strings.Contains(view, "failed") {
		t.Errorf("the call that gave the standing approval has the result of another: %s", view)
	}

	again := requestFor("new", object{toolcall.EarlierField: []takeover.Asked{r.record("new").Asked}})
	if r.useFor("", again, "") || r.useFor("", again, r.propose("", again)) {
		t.Error("a call that is asked again is covered")
	}
	if r.useFor("", requestFor("large", object{"text": strings.Repeat("x", 4096)}), "") {
		t.Error("a call that no other process could read is covered")
	}
}

func TestAReporterWhoHasNotSeenTheStartOverwritesNothing(t *testing.T) {
	r := newRequester(t)
	started, unused := r.approved("started"), r.approved("unused")
	r.start("", started, nil)
	for want, record := range map[string]takeover.Request{takeover.CodeStarted: started, "": unused} {
		body := takeover.FinishBody{RequestBody: naming(record), Result: takeover.NotRun, Unstarted: true}
		expect(r.world, want, "author", takeover.KindFinish, body)
	}
	r.is("started", takeover.Approved, takeover.Unknown)
	r.is("unused", takeover.Approved, takeover.NotRun)
	last := r.record("started").Started
	r.finishAfter(takeover.CodeStarted, started, last-1)
	r.finishAfter("", started, last)
	r.finish(takeover.CodeReported, unused, takeover.Ran)
}

func TestARestoreVoidsEveryRequestThatCouldStillStart(t *testing.T) {
	r := newRequester(t)
	pending, unused, started := r.ask("pending"), r.approved("unused"), r.approved("started")
	r.start("", started, nil)
	r.finish("", r.approved("finished"), takeover.Ran)
	r.vote("", "ada", r.ask("rejected").Subject, agora.No)

	r.restore(fsm.Version)
	if early := r.read("author", "gate.request", object{"id": "unused"}); !strings.Contains(early, machine.CodeBusy) {
		t.Errorf("before the sweep, the request reads %s", early)
	}
	r.tick(0)
	for _, record := range []takeover.Request{pending, unused, started} {
		r.is(record.ID, takeover.Voided, takeover.Unknown)
		r.start(approval.CodeNotApproved, record, new(int64(0)))
	}
	r.is("finished", takeover.Approved, takeover.Ran)
	r.is("rejected", takeover.Rejected, "")
	r.ended(pending.Subject, agora.Withdrawn)

	unaware := takeover.FinishBody{RequestBody: naming(unused), Result: takeover.NotRun, Unstarted: true}
	expect(r.world, takeover.CodeStarted, "author", takeover.KindFinish, unaware) // although it has no started_ms
	r.withdraw(takeover.CodeVoided, unused)
	r.finish("", started, takeover.Ran)

	rejected := r.record("rejected").Asked // it may have been asked again and paid in the entries that are lost
	r.askAgain(machine.CodeAlreadyExists, "rejected", takeover.Asked{Subject: rejected.Subject, Status: rejected.Status})
	r.askAgain("", "rejected", rejected)
	r.tick(0)
	if again := r.record("rejected"); again.Status != takeover.Pending || again.Restored || !again.Earlier[0].Restored {
		t.Errorf("%+v", again)
	}
}

func TestVoidingManyRequestsTakesSeveralEntriesAndSparesANewOne(t *testing.T) {
	testmode.E2E(t)
	const requests = 900
	r := newRequester(t)
	for batch := range requests / 100 {
		var actions [][]byte
		for n := range 100 {
			actions = append(actions, r.action("author", "agora.propose", requestFor(fmt.Sprintf("old %d%02d", batch, n), object{})))
		}
		r.apply(r.prepare(r.entry(actions...)))
	}
	last := r.record("old 899")
	r.restore(fsm.Version)

	r.ask("recent") // the sweep comes to it last
	r.start(machine.CodeBusy, last, nil)
	for range requests / 50 {
		r.tick(0)
	}
	r.is(last.ID, takeover.Voided, takeover.Unknown)
	r.is("recent", takeover.Pending, "")
}

func TestOnlyTheReadersOfARoundLearnWhatBecomesOfItsRequest(t *testing.T) {
	r := requester{newRuledBallots(t, pinning(1, "ada"), "members")}
	body := requestFor("a", object{})
	body.Voters, body.Approvals, body.Domain = nil, 1, ruledDomain
	round := r.propose("", body)
	r.vote("", "ada", round, agora.Yes)
	r.start("", r.record("a"), nil)
	for reader, want := range map[string]bool{"author": true, "zoe": false} {
		got := slices.ContainsFunc(r.eventsFor(reader, round), func(e fsm.Record) bool { return e.Type == "gate.changed" })
		if got != want {
			t.Errorf("%s reads gate.changed: %t", reader, got)
		}
	}
}
