package gate_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/archive"
)

// archiveAll returns once no stream shows an event that the log has now.
func (c *cluster) archiveAll(t *testing.T) {
	t.Helper()
	operator := must(c.Client(c.Operator()))
	last := must(operator.Status(t.Context())).Since()
	must(operator.Do(t.Context(), "membership.retain", archive.Policy{AfterMS: 1000}))
	eventually(t, "the log is archived", func() bool {
		for event, err := range operator.Events(t.Context(), last-1, false) {
			return must(event, err).Type == fsm.ArchivedRecord
		}
		return false
	})
}

func allowInRound(t *testing.T, c *cluster, round string) {
	position := deliberatic.PositionBody{Round: round, Answer: json.RawMessage(`"allow"`), Text: "harmless", Final: true}
	winner := do(t, c, "ada", deliberatic.KindPosition, position).Argument
	for _, who := range []string{"ben", "cyd"} {
		do(t, c, who, deliberatic.KindSupport, deliberatic.ArgueBody{Round: round, Target: winner, Text: who + " agrees", Final: true})
	}
	for _, who := range []string{"ada", "ben", "cyd"} {
		do(t, c, who, deliberatic.KindDone, deliberatic.DoneBody{Round: round})
	}
	for _, who := range []string{"ben", "cyd"} {
		do(t, c, who, deliberatic.KindConfirm, deliberatic.ConfirmBody{Round: round, Winner: winner, Accept: new(true)})
	}
	eventually(t, "the verdict", func() bool {
		return must(client.Query(t.Context(), c.as("eve"), deliberatic.QueryGet, deliberatic.RoundParams{Round: round})).Verdict != nil
	})
}

func TestARetryGetsADecisionThatIsArchived(t *testing.T) {
	t.Parallel()
	votes := func(votes string) func(*testing.T, *cluster, string) {
		return func(t *testing.T, c *cluster, round string) { c.vote(t, round, votes) }
	}
	resolve := func(t *testing.T, c *cluster, id string) {
		do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Approved})
	}
	for name, test := range map[string]struct {
		rule   string
		decide func(t *testing.T, c *cluster, subject string)
		code   string
		calls  int
	}{
		"agora":       {adaDecides, votes("ada:yes"), "", 1},
		"a rejection": {adaDecides, votes("ada:no"), gate.CodeNotApproved, 0},
		"acp":         {kimDecides, resolve, "", 1},
		"deliberatic": {"takeover: true, deliberatic: {participants: [ada, ben, cyd]}", allowInRound, "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1)
			l := c.gate(t, test.rule).connect(nil)
			first := l.attempt(`{}`)
			first.giveUp()
			test.decide(t, c, first.subject)
			c.archiveAll(t)
			if o := l.call(t.Context(), tool("write", `{}`)).want(t, test.code); o.decision.Subject != first.subject {
				t.Errorf("the retry has got %+v, and not the decision %s", o.decision, first.subject)
			}
			l.wantCalls(test.calls)
		})
	}
}
