package gate_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
)

// wantReport stops the gate, and checks what it has reported of its first call.
func (c *cluster) wantReport(t *testing.T, l *lab, want takeover.Result) {
	t.Helper()
	l.stop()
	v, err := client.Query(t.Context(), c.as("ada"), takeover.QueryGet, takeover.GetParams{Gate: "eve", Subject: l.lines("proposed")[0].Subject})
	if err != nil || v.Result != want {
		t.Errorf("the report is %q, want %q: %v", v.Result, want, err)
	}
}

func TestTheEndOfACallIsReportedEvenIfTheGateStopsAtOnce(t *testing.T) {
	c := newCluster(t, 1)
	const task = `{"task":{"taskId":"7","status":"working"}}`
	for results, want := range map[string]takeover.Result{
		`{"content":[]}`:                  takeover.Ran,
		`{"isError":true}`:                takeover.Failed,
		`{"resultType":"input_required"}`: takeover.Unknown,
		``:                                takeover.Unknown,
		task:                              takeover.Unknown,
		task + ` {"isError":true}`:        takeover.Failed,
	} {
		l, agent, server, call := approved(t, c, `"arguments":{}`)
		for i, result := range strings.Fields(results) {
			if i > 0 {
				agent.send(`"id":2,"method":"tasks/result","params":{"taskId":"7"}`)
				call = server.request("tasks/result")
			}
			server.answer(call, result)
			agent.result()
		}
		c.wantReport(t, l, want)
	}
}

func TestACallIsReportedWithAndWithoutTakeover(t *testing.T) {
	c := newCluster(t, 1)
	for _, rule := range []string{"takeover: true", "takeover: false"} {
		for vote, want := range map[string]takeover.Result{"ada:yes": takeover.Ran, "ada:no": takeover.NotRun} {
			l := c.gate(t, rule+", agora: {voters: [ada]}").connect(nil)
			round, ended := l.propose(t.Context(), tool("write", `{}`))
			c.vote(t, round, vote)
			<-ended
			c.wantReport(t, l, want)
		}
	}
}
