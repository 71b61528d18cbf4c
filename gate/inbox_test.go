package gate_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
)

func (c *cluster) inbox(t *testing.T, who string) []client.Ask {
	t.Helper()
	asks, _, err := c.as(who).Inbox(t.Context(), 0, "")
	return must(asks, err)
}

func TestInboxesNameTheCallUnderEveryProtocol(t *testing.T) {
	c := newCluster(t, 1)
	for _, rule := range []string{twoOfThree, "acp: {domain: ops.files, quorum: 2}", "deliberatic: {participants: [ada, ben, cyd]}"} {
		c.gate(t, "reason: risky, "+rule).connect(nil).propose(t.Context(), tool("write", `{"path":"a"}`))
	}
	asks := c.inbox(t, "ada")
	for _, a := range asks {
		if call := a.Call; call == nil || call.Summary != `files: write path="a"` || string(call.Arguments) != `{"path":"a"}` || call.By != "eve" || a.From != "eve" || a.Operator == "" || call.Reason != "risky" || a.Deadline == 0 {
			t.Errorf("%s: %+v", a.Kind, call)
		}
	}
	if len(asks) != 3 {
		t.Errorf("%d rows", len(asks))
	}
}

func TestTheDeepestActionDoesNotBreakAnInbox(t *testing.T) {
	c := newCluster(t, 1)
	deep := json.RawMessage(`{"a":` + strings.Repeat("[", 59) + strings.Repeat("]", 59) + `}`)
	must(c.as("ben").Do(t.Context(), "agora.propose", map[string]any{"action": deep, "voters": []string{"ada"}, "quorum": map[string]any{"type": "count", "value": 1}}))
	if asks := c.inbox(t, "ada"); len(asks) != 1 || asks[0].From != "ben" {
		t.Errorf("%+v", asks)
	}
}

func TestAHumanWhoStaysSilentApprovesNothing(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, "timeout: 1s, acp: {domain: ops.files, human: true}").connect(nil)
	l.call(t.Context(), tool("write", `{}`)).want(t, gate.CodeNotApproved, "no human answered in time")
	if asks := c.inbox(t, "kim"); len(asks) != 0 {
		t.Errorf("kim is still asked: %+v", asks)
	}
	l.wantCalls(0)
}
