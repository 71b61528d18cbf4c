package standard_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// openCall sends an action that opens a decision, and returns its id.
func (e ballots) openCall(by, kind string, body object) string {
	e.Helper()
	return e.apply(e.prepare(e.entry(e.action(by, kind, body)))).Answers[0].ActionID
}

func (e ballots) revoke(id string) {
	e.Helper()
	expect(e.world, "", "op", registry.KindRevoke, registry.Revoke{ID: id, Reason: "has left"})
}

func TestTheCallsOfARemovedPersonsAgentEndInEveryProtocol(t *testing.T) {
	e := newRestorable(t, fsm.Version)
	e.hire("op", "eve", "*")
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "eve"})
	call := toolCall(ulid.Make().String())
	round := e.propose("", payment(ulid.Make().String()))
	proposal := e.openCall("author", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 1})
	debate := e.openCall("author", "deliberatic.open", object{"title": "pay", "task": call, "participants": []string{"ada", "b", "eve"}})
	plain := e.propose("", agora.ProposeBody{Voters: []string{"b"}, Approvals: 1})
	others := expect(e.world, "", "ada", agora.KindPropose, agora.ProposeBody{Action: call, Voters: []string{"b"}, Approvals: 1})

	var listed []string
	for _, d := range removalOfEve(e, "op").Dependents {
		if d.Kind == "request" && d.Effect == "withdrawn" && d.Principal == "author" && d.Name != "" {
			listed = append(listed, d.ID)
		}
	}
	e.same("the waiting requests", listed, proposal, debate, round)
	if strangers := removalOfEve(e, "ada").Dependents; len(strangers) != 1 {
		t.Errorf("a colleague learns of more than the agent: %+v", strangers)
	}

	e.revoke("eve")
	e.tick(0)
	if asks := e.inbox("ada"); len(asks) > 0 {
		t.Errorf("ada is still asked: %+v", asks)
	}
	if w := e.ended(round, agora.Withdrawn).Resolution.Withdrawal; w.Reason != voiding.RevokedReason {
		t.Errorf("the withdrawal is %+v", w)
	}
	if v := look(e.world, acp.QueryGet, acp.GetParams{ProposalID: proposal}); v.ResolutionNote != voiding.RevokedReason {
		t.Errorf("the proposal is %s: %s", v.Status, v.ResolutionNote)
	}
	v := look(e.world, deliberatic.QueryGet, deliberatic.RoundParams{Round: debate}).Verdict
	if v == nil || v.Reason != "requester_revoked" {
		t.Errorf("the verdict is %+v", v)
	}
	if left := e.read("author", string(takeover.QueryWaiting), object{}); left != `{"calls":[]}` {
		t.Errorf("still waiting: %s", left)
	}
	e.ended(plain, "")
	e.ended(others.RoundID, "")
}

func removalOfEve(e ballots, reader string) (list registry.DependentList) {
	e.Helper()
	if err := json.Unmarshal([]byte(e.read(reader, "registry.dependents", object{"id": "eve"})), &list); err != nil {
		e.Fatal(err)
	}
	return list
}

func TestNothingApprovesARevokedRequestersCallWhileItsSweepGoesOn(t *testing.T) {
	const calls = 600
	e := newRestorable(t, fsm.Version)
	for range calls / 100 {
		var actions [][]byte
		for range 100 {
			actions = append(actions, e.action("author", "agora.propose", payment(ulid.Make().String())))
		}
		e.apply(e.prepare(e.entry(actions...)))
	}
	last := payment(ulid.Make().String())
	last.ID = "z1"
	voted := e.propose("", last)
	last.ID, last.Approvals, last.Quorum, last.TimeoutMS = "z2", 0, agora.Rational(1, 1), 60_000
	carried := e.propose("", last) // its timeout would approve it
	e.vote("", "ada", carried, agora.Yes)
	last.Voters, last.TimeoutMS = []string{"b"}, 0
	passed := expect(e.world, "", "ada", agora.KindPropose, last).RoundID // the sweep comes to it first

	e.revoke("author")
	e.vote(agora.CodeResolved, "ada", voted, agora.Yes)
	if len(look(e.world, agora.QueryList, agora.ListParams{Status: agora.Pending}).Rounds) < 10 {
		t.Fatal("the sweep's work is not bounded")
	}
	e.revoke("ada")
	for range calls / 50 {
		e.tick(2 * time.Minute)
	}
	for _, id := range []string{voted, carried, passed} {
		e.ended(id, agora.Withdrawn)
	}
	if pending := look(e.world, agora.QueryList, agora.ListParams{Status: agora.Pending}); len(pending.Rounds) > 0 {
		t.Errorf("%d rounds are pending", len(pending.Rounds))
	}
}

func TestTheCallsOfARetiredOperatorsPeopleEnd(t *testing.T) {
	e := newBallots(t)
	round := expect(e.world, "", "zoe", agora.KindPropose, payment(ulid.Make().String())).RoundID
	e.dropVoter()
	changeOperator(e, membership.KindRetireOperator, membership.RetireOperator{ID: "z"}, "z", "op", "b", "c")
	e.after(time.Second)
	e.ended(round, agora.Withdrawn)
}

func TestAtVersion3ARevocationEndsNoCall(t *testing.T) {
	e := newRestorable(t, 3)
	round := e.propose("", payment(ulid.Make().String()))
	e.revoke("author")
	e.vote("", "ada", round, agora.Yes)
	e.ended(round, agora.Approved)
}

func TestACallFromBeforeVersion4KeepsItsRules(t *testing.T) {
	e := newRestorable(t, 3)
	round := e.propose("", payment(ulid.Make().String()))
	e.keys[key("node").Public().PeerID()] = key("node")
	e.upgrades()
	e.hire("op", "eve", "*")
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "eve"})
	expect(e.world, agora.CodeNotAVetoer, "eve", agora.KindVeto, agora.VetoBody{RoundID: round, Reason: "no"})
	e.revoke("author")
	e.vote("", "ada", round, agora.Yes)
	e.ended(round, agora.Approved)
}

func TestAnOwnerCallsOffTheirAgentsToolCall(t *testing.T) {
	e := newRestorable(t, fsm.Version)
	e.hire("op", "eve", "*")
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "eve"})
	call := payment(ulid.Make().String())
	call.Approvals, call.Quorum = 0, agora.Rational(1, 1)
	round, plain := e.propose("", call), e.propose("", agora.ProposeBody{Voters: []string{"ada"}, Approvals: 1})
	veto := func(want, by, id string) {
		t.Helper()
		expect(e.world, want, by, agora.KindVeto, agora.VetoBody{RoundID: id, Reason: "wrong branch"})
	}
	veto(agora.CodeNotAVetoer, "b", round)
	veto(agora.CodeNotAVetoer, "eve", plain)
	veto("", "eve", round)
	if v := e.ended(round, agora.Vetoed); v.Resolution.Veto.AgentID != "eve" {
		t.Errorf("%+v", v.Resolution)
	}
	e.vote(agora.CodeResolved, "ada", round, agora.Yes)
}
