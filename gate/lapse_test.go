package gate_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/agora"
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

func TestAnEarlierRulesYesCanBeRevokedWhileALaterRuleDecides(t *testing.T) {
	c := newCluster(t, 1)
	operator, both := must(c.Client(c.Operator())), map[string]any{"command": "git push && npm publish"}
	for first, option := range map[string]string{"ada": "", "cyd": "takeover: true\n"} {
		l := newLaptop(t, c)
		l.policy = option + strings.Replace(l.policy, "[ada]", "["+first+"]", 1)
		for _, tc := range []struct {
			vote, code string
			state      takeover.State
		}{
			{"ben:yes", "", takeover.Forwarded},
			{"ben:no", "not_approved", takeover.Refused},
			{"ben:yes", takeover.CodeRevoked, takeover.Refused},
		} {
			earlier := takeover.GetParams{Gate: "eve"}
			err := l.guard(t.Context(), "Bash", both, func(round string) {
				if earlier.Subject == "" {
					earlier.Subject = round
					c.vote(t, round, first+":yes")
					return
				}
				if tc.code == takeover.CodeRevoked {
					must(operator.Do(t.Context(), string(registry.KindRevoke), registry.Revoke{ID: first, Reason: "has left"}))
				}
				c.vote(t, round, tc.vote)
			})
			v := must(client.Query(t.Context(), c.as("eve"), takeover.QueryGet, earlier))
			code := ""
			if refusal, ok := client.AsError(err); ok {
				code = refusal.Code
			}
			if code != tc.code || v.State != tc.state || (v.Result == takeover.NotRun) != (err != nil) {
				t.Errorf("%q %+v: got %v, and %+v", option, tc, err, v)
			}
		}
	}

	l := newLaptop(t, c)
	l.policy = strings.Replace(l.policy, "[ada]", "[dee]", 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var cancelled agora.GetParams
	err := l.guard(ctx, "Bash", both, func(round string) { cancelled.RoundID = round; cancel() })
	if v := must(client.Query(t.Context(), c.as("eve"), agora.QueryGet, cancelled)); err == nil || v.Resolution == nil {
		t.Errorf("without takeover, a cancelled call gets %v, and its round is %s", err, v.Status)
	}
}
