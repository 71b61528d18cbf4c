package standard_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// restore continues the world's state under a new genesis of a state-machine version.
func (w *world) restore(version uint64) {
	w.Helper()
	err := w.store.Update(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		g := newGenesis(w)
		g.Nonce, g.Signatures = membership.Nonce(version, make([]byte, 18)), nil
		g.Voters[0] = membership.Voter{Node: nodeOf("new"), Operator: "op", PBFTKey: x("pbft new"), AttestKey: x("attest new")}
		g.Restores = []membership.Restore{
			{Cluster: w.cluster, Epoch: 1, Seq: head.Seq, Size: head.Size, Root: head.Root, State: strings.Repeat("a", 64)},
		}
		if err := g.SignBy(key("op")); err != nil {
			return err
		}
		w.cluster = g.Hash()
		return standard.Restore(w.f, tx, g)
	})
	if err != nil {
		w.Fatal(err)
	}
}

// tick applies an entry without actions, so much later than now.
func (w *world) tick(later time.Duration) {
	w.Helper()
	e, err := fsm.DecodeEntry(w.entry())
	if err != nil {
		w.Fatal(err)
	}
	e.Epoch, e.Stamp = 2, e.Stamp+machine.Stamp(later.Milliseconds())
	w.apply(w.prepare(e.Encode()))
}

func toolCall(id string) json.RawMessage {
	return canon.MustMarshal(object{"type": "tool_call", "id": id, "server": "s", "tool": "pay", "arguments": object{}})
}

func payment(id string) agora.ProposeBody {
	return agora.ProposeBody{Action: toolCall(id), Voters: []string{"ada"}, Approvals: 1}
}

// heldCall is a call of "author" with takeover, sent as the clients of release 0.4.0 send it.
type heldCall struct {
	ballots
	key  string
	hold takeover.Hold
	body func(id string) agora.ProposeBody
}

func (e ballots) holdCall() *heldCall {
	e.Helper()
	c := &heldCall{ballots: e, key: fmt.Sprintf("%064x", e.n), body: payment}
	return c.retry()
}

// retry holds the call, and proposes it unless that has been done.
func (c *heldCall) retry() *heldCall {
	c.Helper()
	body := takeover.HoldBody{Key: c.key, Attempt: ulid.Make().String(), TimeoutMS: 60_000}
	if c.hold = expect(c.world, "", "author", takeover.KindHold, body); c.hold.Subject != "" {
		return c
	}
	action, err := c.keys["author"].Sign(c.cluster, c.hold.Call, "agora.propose", "author", c.body(c.hold.Call))
	if err != nil {
		c.Fatal(err)
	}
	text, err := action.Encode()
	if err != nil {
		c.Fatal(err)
	}
	c.apply(c.prepare(c.entry(text)))
	c.hold.Subject = "author/" + c.hold.Call
	return c
}

func (c *heldCall) answer(choice agora.Choice) *heldCall {
	c.Helper()
	c.vote("", "ada", c.hold.Subject, choice)
	return c
}

func (c *heldCall) attempt() takeover.AttemptBody {
	return takeover.AttemptBody{Call: c.hold.Call, Attempt: c.hold.Attempt}
}

func (c *heldCall) consume(want string) *heldCall {
	c.Helper()
	expect(c.world, want, "author", takeover.KindConsume, takeover.ConsumeBody{AttemptBody: c.attempt(), Approved: true})
	return c
}

func (c *heldCall) report(want string, result takeover.Result) *heldCall {
	c.Helper()
	expect(c.world, want, "author", takeover.KindReport, takeover.ReportBody{Subject: c.hold.Subject, Result: result})
	return c
}

func (e ballots) wantCall(subject string, state takeover.State, result takeover.Result) {
	e.Helper()
	v := look(e.world, takeover.QueryGet, takeover.GetParams{Gate: "author", Subject: subject})
	if v.State != state || v.Result != result {
		e.Errorf("%s is %+v, want %q with the result %q", subject, v, state, result)
	}
}

// newRestorable is a cluster of one voter, in which ada approves the calls of "author".
func newRestorable(t *testing.T, version uint64) ballots {
	t.Parallel()
	e := ballots{estate{newWorldAt(t, version)}}
	e.hire("op", "ada", "*")
	e.hire("op", "b", "*")
	return e
}

func TestARestoreVoidsEveryHoldThatCouldLetACallRun(t *testing.T) {
	for name, version := range map[string]uint64{"a backup at version 3": 3, "a current backup": fsm.Version} {
		t.Run(name, func(t *testing.T) {
			e := newRestorable(t, version)
			open, waiting, away := e.holdCall(), e.holdCall().answer(agora.Yes), e.holdCall().answer(agora.Yes)
			expect(e.world, "", "author", takeover.KindRelease, away.attempt())
			forwarded := e.holdCall().answer(agora.Yes).consume("")
			ran := e.holdCall().answer(agora.Yes).consume("").report("", takeover.Ran)
			e.restore(fsm.Version)

			for _, c := range []*heldCall{open, waiting, away} {
				voided := c.hold.Subject
				c.consume(takeover.CodeVoided)
				if c.retry(); c.hold.Subject != voided || c.hold.State != takeover.Void {
					t.Errorf("the first retry is not told: %+v", c.hold)
				}
				c.consume(takeover.CodeVoided).report(takeover.CodeReported, takeover.NotRun)
				e.wantCall(voided, takeover.Void, takeover.Unknown)
				if c.retry(); c.hold.Subject == voided || c.hold.Repeats != voided {
					t.Errorf("the second retry does not ask anew, with a warning: %+v", c.hold)
				}
				c.answer(agora.Yes).consume("")
			}
			e.wantCall(ran.hold.Subject, takeover.Forwarded, takeover.Ran)
			e.wantCall(forwarded.hold.Subject, takeover.Forwarded, takeover.Unknown)
			e.wantCall(forwarded.report("", takeover.Ran).hold.Subject, takeover.Forwarded, takeover.Ran)
		})
	}
}

func TestARestoreKeepsARejectionAndTellsOfAHoldThatExpiredMeanwhile(t *testing.T) {
	e := newRestorable(t, fsm.Version)
	rejected, approved := e.holdCall().answer(agora.No), e.holdCall().answer(agora.Yes)
	unheld := e.propose("", payment(ulid.Make().String()))
	e.restore(fsm.Version)
	e.wantCall(rejected.hold.Subject, takeover.Waiting, "")
	e.tick(3 * time.Minute)
	e.wantCall(unheld, takeover.Void, takeover.Unknown)
	if approved.retry(); approved.hold.State != takeover.Void {
		t.Errorf("the retry is not told: %+v", approved.hold)
	}
}

func TestARestoreAtVersion3VoidsNothing(t *testing.T) {
	e := newRestorable(t, 3)
	open, approved := e.holdCall(), e.holdCall().answer(agora.Yes)
	e.restore(3)
	approved.consume("")
	open.answer(agora.Yes).consume("")
}

func TestARestoreVoidsStandingApprovalsAndOffers(t *testing.T) {
	g := newRestorable(t, fsm.Version).agoraGate(object{"voters": []string{"ada"}, "approvals": 1})
	offered := g.offer()
	g.give("ada")
	g.restore(fsm.Version)
	g.allow(machine.CodeNotFound, "ada", offered)
	g.covers(false)
	g.give("ada")
}

func TestVoidingTakesSeveralEntriesAndNothingDecidesACallMeanwhile(t *testing.T) {
	testmode.E2E(t)
	const calls = 600
	e := newRestorable(t, fsm.Version)
	var actions [][]byte
	for range calls {
		call := toolCall(ulid.Make().String())
		actions = append(actions,
			e.action("author", "agora.propose", object{"action": call, "voters": []string{"ada"}, "approvals": 1}),
			e.action("author", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 1}))
	}
	var ids []string
	for len(actions) > 0 {
		for _, answer := range e.apply(e.prepare(e.entry(actions[:100]...))).Answers {
			ids = append(ids, answer.ActionID)
		}
		actions = actions[100:]
	}
	round, proposal := "author/"+ids[len(ids)-2], ids[len(ids)-1]
	escalated := ids[1]
	expect(e.world, "", "author", acp.KindEscalate, acp.EscalateBody{ProposalID: escalated})
	plain := e.propose("", agora.ProposeBody{Voters: []string{"ada"}, Approvals: 1})
	e.restore(fsm.Version)

	fresh := e.propose("", payment(ulid.Make().String()))
	e.ended(round, "")
	e.vote(agora.CodeResolved, "ada", round, agora.Yes)
	endorse := object{"proposal_id": proposal, "response_type": "endorse", "confidence": 1}
	if _, code := try(e.world, "ada", machine.ActionOf[object, object]("acp.respond"), endorse); code == "" {
		t.Error("a voided proposal takes an endorsement")
	}
	for range calls / 50 {
		e.tick(0)
	}
	if w := e.ended(round, agora.Withdrawn).Resolution.Withdrawal; *w != (agora.Withdrawal{Reason: voiding.Reason}) {
		t.Errorf("the withdrawal is %+v", w)
	}
	for _, id := range []string{proposal, escalated} {
		v := look(e.world, acp.QueryGet, acp.GetParams{ProposalID: id})
		if end := v.Decisions[len(v.Decisions)-1]; end.Outcome != acp.Rejected || v.ResolutionNote != voiding.Reason {
			t.Errorf("%s has ended with %+v: %s", id, end, v.ResolutionNote)
		}
	}
	if pending := look(e.world, agora.QueryList, agora.ListParams{Status: agora.Pending}); len(pending.Rounds) != 2 {
		t.Errorf("%d rounds are pending", len(pending.Rounds))
	}
	for _, id := range []string{plain, fresh} {
		e.vote("", "ada", id, agora.Yes)
		e.ended(id, agora.Approved)
	}
}

func TestARecoveryVoidsAsARestoreDoes(t *testing.T) {
	for version, want := range map[uint64]bool{3: false, feature.Voiding: true, fsm.Version: true} {
		if voiding.Triggers(machine.Ctx{Version: version}, machine.Event{Type: membership.RecoveredEvent}) != want {
			t.Errorf("at version %d, voiding is not %t", version, want)
		}
	}
}
