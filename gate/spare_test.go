package gate_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
)

// copycat has dee submit each ACP proposal first, under its id. taken counts her successes.
func copycat(t *testing.T, c *cluster) (_ client.Option, taken *atomic.Int64) {
	dee, taken := c.as("dee"), new(atomic.Int64)
	return tamper(func(_ *http.Request, body string) func(string) string {
		var request struct{ Params client.Action }
		if json.Unmarshal([]byte(body), &request) != nil || request.Params.Kind != string(acp.KindSubmit) {
			return nil
		}
		a := request.Params
		if _, err := dee.Submit(t.Context(), must(dee.Me().Key().Sign(a.Cluster, a.ID, a.Kind, "dee", a.Body))); err == nil {
			taken.Add(1)
		}
		return nil
	}).option(), taken
}

func TestACallIsDecidedAlthoughAnotherPrincipalTakesItsID(t *testing.T) {
	for _, takeover := range []bool{false, true} {
		t.Run(fmt.Sprint("takeover ", takeover), func(t *testing.T) {
			c := newCluster(t, 1)
			option, taken := copycat(t, c)
			l := c.gate(t, fmt.Sprintf("takeover: %t, acp: {domain: ops.files, human: true}", takeover), option).connect(nil)
			call := l.attempt(`{}`)
			if takeover {
				call.giveUp()
				call = l.attempt(`{}`)
				l.wantSteps("received proposed refused received resumed")
			}
			var proposal struct{ Author string }
			err := c.as("kim").Query(t.Context(), string(acp.QueryGet), acp.GetParams{ProposalID: call.subject}, &proposal)
			if err != nil || proposal.Author != "eve" || taken.Load() != 1 {
				t.Fatalf("the gate waits for the proposal of %q; dee has taken %d ids; %v", proposal.Author, taken.Load(), err)
			}
			do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: call.subject, Outcome: acp.Approved})
			(<-call.ended).want(t, "")
			l.wantCalls(1)
		})
	}
}

func TestAClientReturnsTheIDOfItsOwnProposal(t *testing.T) {
	c := newCluster(t, 1)
	body := map[string]any{"type": "observation", "domain": "ops.files", "payload": map[string]any{}}
	for _, verifies := range []client.Option{client.Proven(), client.ProvenIfPossible(func(err error) { t.Error(err) })} {
		option, taken := copycat(t, c)
		answer := must(c.as("eve", option, verifies).Do(t.Context(), string(acp.KindSubmit), body))
		var proposal struct{ Author string }
		err := c.as("kim").Query(t.Context(), string(acp.QueryGet), acp.GetParams{ProposalID: answer.ActionID}, &proposal)
		if err != nil || proposal.Author != "eve" || taken.Load() != 1 {
			t.Errorf("%s is the proposal of %q; dee has taken %d ids; %v", answer.ActionID, proposal.Author, taken.Load(), err)
		}
	}
}
