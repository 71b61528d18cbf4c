package gate_test

// A tool call that was opened below state-machine version 3 has no record of its approvers.

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/takeover"
)

func TestAnApprovalWithoutARecordNeverCounts(t *testing.T) {
	c := must(client.New([]string{"http://127.0.0.1:1"}, client.As(must(client.NewIdentity("eve"))))) // it sends nothing
	for _, tc := range []struct{ rule, event, data string }{
		{twoOfThree, "agora.resolved", `{"resolution":{"outcome":"approved","tally":{"yesWeight":2,"noWeight":1}}}`},
		{"acp: {domain: a, quorum: 2}", "acp.decided", `{"outcome":"approved","trigger":"quorum"}`},
		{"deliberatic: {domain: a}", "deliberatic.decided", `{"status":"verdict","answer":"allow"}`},
	} {
		end := fsm.Record{Type: tc.event, Data: json.RawMessage(tc.data)}
		approved, outcome, advice := gate.Conclude(guarding(tc.rule).Rules[1], c, end)
		if approved || !strings.Contains(outcome, "which is not enough: it was opened before") ||
			!strings.HasPrefix(advice, "make the call again") {
			t.Errorf("%s: approved is %v: %s; %s", tc.event, approved, outcome, advice)
		}
	}
}

// holdUnrecorded leaves the hold and the round of a call of write, as a gate did below version 3.
func holdUnrecorded(t *testing.T, c *cluster, rule string) (round string) {
	r, id, eve := guarding(rule).Rules[1], ulid.Make().String(), c.members["eve"]
	proposal := func(id string) (string, json.RawMessage) {
		call := fmt.Sprintf(`{"arguments":{},"id":%q,"server":"files","tool":"write","type":"tool_call"}`, id)
		kind, body := r.BaseProposal("eve", "", json.RawMessage(call))
		return kind, canon.MustMarshal(body)
	}
	kind, unnamed := proposal("")
	key := must(canon.HexHash([]any{takeover.ProposalHash(kind, unnamed), r.Name, r.Tools, r.When}))
	do(t, c, "eve", takeover.KindHold, takeover.HoldBody{Key: key, Attempt: id, TimeoutMS: r.Timeout.Milliseconds()})
	_, body := proposal(id)
	must(c.as("eve").Submit(t.Context(), must(eve.Key().Sign(eve.Cluster, id, kind, "eve", body))))
	return "eve/" + id
}

func TestARetryEndsAnOpenRoundWithoutARecordAndTheNextOneAsksAnew(t *testing.T) {
	c := newCluster(t, 1)
	earlier := holdUnrecorded(t, c, adaDecides)
	l := c.gate(t, adaDecides).connect(nil)
	o := l.call(t.Context(), tool("write", `{}`)).want(t, gate.CodeNotApproved, "must be made again")
	if l.wantCalls(0); o.decision.Subject != earlier {
		t.Errorf("the retry has ended %s, not %s", o.decision.Subject, earlier)
	}

	again := l.attempt(`{}`)
	c.vote(t, again.subject, "ada:yes")
	(<-again.ended).want(t, "")
	l.wantCalls(1)
}
