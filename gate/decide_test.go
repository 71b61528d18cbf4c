package gate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

func TestAWriteWaitsForTwoOfThreeAndHappensOnceAsItWasApproved(t *testing.T) {
	c := newCluster(t, 1)
	var progress atomic.Int64
	l := c.gate(t, twoOfThree).connect(&mcp.ClientOptions{ProgressNotificationHandler: func(context.Context, *mcp.ProgressNotificationClientRequest) { progress.Add(1) }})
	params := tool("write", `{"path": "<a>", "n": 1.50}`)
	params.Meta = mcp.Meta{"progressToken": 7, "io.modelcontextprotocol/run-as": "root"}
	var synced atomic.Bool
	disk.Watch(func(change disk.Change, do func() error) error {
		if change.Kind == disk.Syncs && change.Path == l.audit && len(l.called()) == 1 {
			synced.Store(true)
		}
		return do()
	})
	defer disk.Watch(nil)
	round, ended := l.propose(t.Context(), params)
	c.vote(t, round, "ada:yes ben:no")
	looked := progress.Load()
	eventually(t, "the gate looks again", func() bool { return progress.Load() > looked+1 })
	l.call(t.Context(), tool("read", `{}`)).want(t, "", "done")
	l.wantCalls(1)

	c.vote(t, round, "cyd:yes")
	o := (<-ended).want(t, "", "done")
	l.wantCalls(2)
	l.wantSteps("received proposed received forwarded answered forwarded answered")
	if !synced.Load() {
		t.Error("the approval was not on disk before the call")
	}
	var shown gate.Call
	json.Unmarshal(must(client.Query(t.Context(), c.as("ada"), agora.QueryGet, agora.GetParams{RoundID: round})).Proposal.Action, &shown)
	if got := l.called()[1]; string(got.Arguments) != `{"n":1.5,"path":"<a>"}` || string(shown.Arguments) != string(got.Arguments) || got.Meta["io.modelcontextprotocol/run-as"] != nil || got.Meta["progressToken"] == nil {
		t.Errorf("the voters saw %s, the server got %s with %v", shown.Arguments, got.Arguments, got.Meta)
	}
	genesis := must(client.Query(t.Context(), c.as("ada"), membership.QueryGenesis, membership.None{})).Genesis
	for _, d := range []*gate.Decision{o.decision, l.lines("forwarded")[1].Decision} {
		event := must(must(proof.NewTrust(genesis)).Check(d.Proof)).Record
		if !d.Approved || d.CallID != shown.ID || event.Subject != round || !strings.Contains(string(event.Data), `"actionHash":"`+d.CallHash+`"`) || len(d.Objections) != 1 {
			t.Errorf("%+v proves %s", d, event.Data)
		}
	}

	again, ended := l.propose(t.Context(), params) // the approval is used up
	c.vote(t, again, "ada:no ben:no")
	(<-ended).want(t, gate.CodeNotApproved)
	l.wantCalls(2)
}

func TestAWriteThatLacksItsVotesSaysWhoObjectedAndWhy(t *testing.T) {
	c := newCluster(t, 1)
	for _, tc := range [][]string{
		{twoOfThree, "ada:no ben:no", "rejected, 0 yes and 2 no", `ada (no): "ada says so"`, `ben (no)`},
		{twoOfThree, "ada:yes kim:veto", "vetoed", `kim (veto): "kim says so"`},
		{twoOfThree, "ada:yes ben:abstain ada:evaluate cyd:no", "2 approvals cannot be reached", "ben (abstain)", "meet the objections"},
		{twoOfThree, "ada:yes ben:abstain cyd:abstain", "2 approvals cannot be reached"},
		{"agora: {voters: [ada, ben, cyd], approvals: 3}", "ben:no", "3 approvals cannot be reached", "ben (no)"},
		{"agora: {domain: ops.files, approvals: 5}", "dee:no", "dee (no)"},
		{twoOfThree + ", timeout: 1s", "", "timed-out", "cyd (silent)", "deliberd approve ID"},
	} {
		l := c.gate(t, tc[0]).connect(nil)
		round, ended := l.propose(t.Context(), tool("write", `{}`))
		c.vote(t, round, tc[1])
		if o := (<-ended).want(t, gate.CodeNotApproved, tc[2:]...); o.decision.Approved || o.decision.Proof == nil || strings.Contains(o.text, "eve (") || strings.Contains(o.text, "(yes)") {
			t.Errorf("%s: %+v", tc[1], o.decision)
		}
		l.wantCalls(0)
		l.wantSteps("received proposed refused")
	}
}

func TestManyCallsWaitAtOnceAndEachGetsItsOwnDecision(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, "agora: {voters: [ada]}").connect(nil)
	const calls = 24 // more than a principal's event streams
	var rounds [calls]string
	var ended [calls]<-chan outcome
	for i := range calls {
		rounds[i], ended[i] = l.propose(t.Context(), tool("write", fmt.Sprintf(`{"odd":%d}`, i%2)))
	}
	for i := calls - 1; i >= 0; i-- {
		c.vote(t, rounds[i], []string{"ada:no", "ada:yes"}[i%2])
	}
	for i := range calls {
		if o := (<-ended[i]).want(t, []string{gate.CodeNotApproved, ""}[i%2]); o.decision.Subject != rounds[i] {
			t.Errorf("call %d has the decision of %s", i, o.decision.Subject)
		}
	}
	l.wantCalls(calls / 2)
	for _, call := range l.called() {
		if string(call.Arguments) != `{"odd":1}` {
			t.Errorf("called with %s", call.Arguments)
		}
	}
}

func TestACallThatNobodyWaitsForIsWithdrawn(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, twoOfThree).connect(nil)
	ctx, cancel := context.WithCancel(t.Context())
	cancelled, _ := l.propose(ctx, tool("write", `{}`))
	left, _ := l.propose(t.Context(), tool("write", `{}`))
	cancel()
	eventually(t, "the call is given up", func() bool { return len(l.lines("refused")) == 1 })
	if err := l.stop(); err != nil {
		t.Error(err)
	}
	for i, round := range []string{cancelled, left} {
		v := must(client.Query(t.Context(), c.as("ada"), agora.QueryGet, agora.GetParams{RoundID: round}))
		if v.Resolution == nil || v.Resolution.Outcome != agora.Vetoed || l.lines("refused")[i].Error.Code != gate.CodeCancelled {
			t.Errorf("round %d: %+v", i, v.Resolution)
		}
	}
	l.wantCalls(0)
}

func TestAProposalOfACPDecidesACall(t *testing.T) {
	c := newCluster(t, 1)
	respond := func(id, who string, kind acp.ResponseType) {
		do(t, c, who, acp.KindRespond, acp.RespondBody{ProposalID: id, ResponseType: kind, Confidence: must(acp.ParseDecimal("1")), Reason: "no backup"})
	}
	l := c.gate(t, "acp: {domain: ops.files, quorum: 2}").connect(nil)
	id, ended := l.propose(t.Context(), tool("write", `{}`))
	respond(id, "ben", acp.Endorse)
	respond(id, "ada", acp.Challenge)
	(<-ended).want(t, gate.CodeNotApproved, `ada (challenge): "no backup"`)

	id, ended = l.propose(t.Context(), tool("write", `{}`))
	respond(id, "ada", acp.Endorse)
	respond(id, "ben", acp.Challenge)
	(<-ended).want(t, "")

	id, ended = l.propose(t.Context(), tool("write", `{}`)) // a tie goes to a human
	respond(id, "cyd", acp.Endorse)
	respond(id, "dee", acp.Challenge)
	do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Approved})
	(<-ended).want(t, "")
	l.wantCalls(2)

	l = c.gate(t, "acp: {domain: ops.files, human: true}").connect(nil)
	id, ended = l.propose(t.Context(), tool("write", `{}`))
	do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Rejected, Note: "not today"})
	(<-ended).want(t, gate.CodeNotApproved, `kim (reject): "not today"`)

	c.gate(t, "timeout: 1s, acp: {domain: ops.files, quorum: 2}").connect(nil).call(t.Context(), tool("write", `{}`)).want(t, gate.CodeNotApproved, "not met in time")
	c.gate(t, "acp: {domain: money, quorum: 1}").connect(nil).call(t.Context(), tool("write", `{}`)).want(t, "no_grant", "eve holds no grant in money")
}

func TestOnlyTheEndOfADecisionThatHadItsQuorumApproves(t *testing.T) {
	const byACP, byRound = "acp: {domain: a, quorum: 2}", "deliberatic: {domain: a}"
	for _, tc := range [][3]string{
		{byACP, "acp.decided", `{"outcome":"approved","trigger":"timeout"}`},
		{byACP, "acp.responded", `{"outcome":"approved","trigger":"quorum"}`},
		{byRound, "deliberatic.positioned", `{"status":"verdict","answer":"allow"}`},
		{byRound, "deliberatic.decided", `{"status":"no_verdict","answer":"allow"}`},
		{twoOfThree, "agora.voted", `{"resolution":{"outcome":"approved","tally":{"yesWeight":2}}}`},
	} {
		if approved, _ := gate.Judge(guarding(tc[0]).Rules[1], offline(), tc[1], tc[2]); approved {
			t.Errorf("%q approves", tc)
		}
	}
}

func TestADeliberaticRoundDecidesACall(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, "timeout: 1h, deliberatic: {participants: [ada, ben, cyd]}").connect(nil)
	play := func(allow, deny float64, accept bool) outcome {
		round, ended := l.propose(t.Context(), tool("write", `{}`))
		position := func(who, answer string, value float64) string {
			return do(t, c, who, deliberatic.KindPosition, deliberatic.PositionBody{Round: round, Answer: json.RawMessage(answer), Text: who + " knows", Final: true,
				Evidence: []deliberatic.Evidence{{Type: "historical", Value: &value}}}).Argument
		}
		winner, other := position("ada", `"allow"`, allow), position("ben", `"deny"`, deny)
		do(t, c, "cyd", deliberatic.KindChallenge, deliberatic.ArgueBody{Round: round, Target: winner, Text: "untested", Final: true})
		if deny > allow {
			winner = other
		}
		for _, who := range []string{"ada", "ben", "cyd"} {
			do(t, c, who, deliberatic.KindDone, deliberatic.DoneBody{Round: round})
		}
		for _, who := range []string{"ben", "cyd"} {
			do(t, c, who, deliberatic.KindConfirm, deliberatic.ConfirmBody{Round: round, Winner: winner, Accept: &accept})
		}
		return <-ended
	}
	play(0.1, 0.9, true).want(t, gate.CodeNotApproved, `the verdict is "deny"`, `ben (deny): "ben knows"`, `cyd (challenge): "untested"`)
	play(0.9, 0.1, false).want(t, gate.CodeNotApproved, "no verdict", "cyd (reject)")
	l.wantCalls(0)
	play(0.9, 0.1, true).want(t, "")
	l.wantCalls(1)
}

func TestEachParticipantOfARoundHasOneVote(t *testing.T) {
	c := newCluster(t, 1)
	call := c.gate(t, "timeout: 1h, deliberatic: {participants: [ada, ben, cyd]}").connect(nil).attempt(`{}`)
	view := must(client.Query(t.Context(), c.as("eve"), deliberatic.QueryGet, deliberatic.RoundParams{Round: call.subject}))
	if call.giveUp(); view.Round.Influence != deliberatic.OneVote {
		t.Errorf("the round has the influence %q", view.Round.Influence)
	}
}

func TestAnApprovedCallThatNeedsInputGoesOnOnce(t *testing.T) {
	c := newCluster(t, 1)
	l := newLab(t, gate.Config{Policy: guarding("agora: {voters: [ada]}}, {tools: [wipe], agora: {voters: [ada]}"), Client: c.as("eve", client.Proven())})
	l.add("write", func(_ context.Context, req *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		if req.Params.RequestState == "" {
			return &mcp.CallToolResult{RequestState: "the server's", InputRequests: mcp.InputRequestMap{"sure": &mcp.ElicitParams{Message: "Sure?"}}}, nil
		}
		return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: req.Params.RequestState}}}, nil
	})
	l.connect(&mcp.ClientOptions{MultiRoundTrip: &mcp.MultiRoundTripOptions{Disabled: true}})
	round, ended := l.propose(t.Context(), tool("write", `{"path":"a"}`))
	c.vote(t, round, "ada:yes")
	state := (<-ended).want(t, "").RequestState
	resume := func(name, arguments, state string) outcome {
		params := tool(name, arguments)
		params.RequestState, params.InputResponses = state, mcp.InputResponseMap{"sure": &mcp.ElicitResult{Action: "accept"}}
		return l.call(t.Context(), params)
	}
	resume("write", `{"path":"b"}`, state).want(t, gate.CodeStaleState)
	resume("wipe", `{"path":"a"}`, state).want(t, gate.CodeStaleState)
	resume("write", `{"path":"a"}`, "the server's").want(t, gate.CodeStaleState)
	resume("write", `{"path":"a"}`, "").want(t, gate.CodeStaleState)
	if o := resume("write", `{"path":"a"}`, state).want(t, "", "the server's"); o.decision.Subject != round {
		t.Errorf("%+v", o.decision)
	}
	resume("write", `{"path":"a"}`, state).want(t, gate.CodeStaleState)
	l.wantCalls(2)
}

func TestAnApprovalDoesNotWaitForInputBeyondTheTimeout(t *testing.T) {
	if early, late := gate.Continue(&policy.Rule{Timeout: time.Hour}), gate.Continue(&policy.Rule{}); early != nil || late == nil {
		t.Errorf("in time: %v, too late: %v", early, late)
	}
}
