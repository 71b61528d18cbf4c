package gate_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/registry"
)

func TestAYesThatIsRevokedBeforeTheStartStopsTheCallAndSaysSo(t *testing.T) {
	c := newCluster(t, 1)
	operator := must(c.Client(c.Operator()))
	revoke := sync.OnceFunc(func() {
		must(operator.Do(t.Context(), string(registry.KindRevoke), registry.Revoke{ID: "ben", Reason: "has left"}))
	})
	beforeStart := tamper(func(_ *http.Request, body string) func(string) string {
		if strings.Contains(body, `"gate.consume"`) {
			revoke()
		}
		return nil
	})
	l := c.gate(t, twoOfThree+", takeover: true", beforeStart.option()).connect(nil)
	round, ended := l.propose(t.Context(), tool("write", `{}`))
	c.vote(t, round, "ada:yes ben:yes")
	o := (<-ended).want(t, takeover.CodeRevoked, round, "has not run", "the yes of ben has been revoked", "make it again")
	if l.wantCalls(0); o.decision.Approved {
		t.Error("the decision still says that the call may run")
	}
	eventually(t, "the approvers see that it has not run", func() bool {
		v, _ := client.Query(t.Context(), c.as("ada"), takeover.QueryGet, takeover.GetParams{Gate: "eve", Subject: round})
		return v.Result == takeover.NotRun
	})
}
