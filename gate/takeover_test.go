package gate_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
)

const (
	adaDecides = "takeover: true, agora: {voters: [ada]}"
	kimDecides = "takeover: true, acp: {domain: ops.files, human: true}"
)

// attempt is a call that waits for its decision.
type attempt struct {
	subject string
	ended   <-chan outcome
	giveUp  func() // as a client does at its timeout
}

func (l *lab) attempt(arguments string) attempt {
	l.t.Helper()
	waiting := func() []auditLine { return append(l.lines("proposed"), l.lines("resumed")...) }
	before, out := len(waiting()), make(chan outcome, 1)
	ctx, cancel := context.WithCancel(l.t.Context())
	go func() { out <- l.call(ctx, tool("write", arguments)) }()
	eventually(l.t, "the call waits", func() bool { return len(out) > 0 || len(waiting()) > before })
	var a attempt
	for _, line := range l.lines("") {
		if line.Subject != "" {
			a.subject = line.Subject
		}
	}
	a.ended, a.giveUp = out, func() {
		refused := len(l.lines("refused"))
		cancel()
		eventually(l.t, "the call is given up", func() bool { return len(l.lines("refused")) > refused })
	}
	return a
}

// beside is another gate in front of the same server.
func (l *lab) beside(c *cluster, who, rule string, options ...client.Option) *lab {
	other := serve(l.t, gate.Config{Policy: guarding(rule), Client: c.as(who, append(options, client.Proven())...)}, l.stdio(l.t))
	other.server = l.server
	return other.connect(nil)
}

func (c *cluster) wantRow(t *testing.T, who, caller string) {
	t.Helper()
	if asks := c.inbox(t, who); len(asks) != 1 || asks[0].Call.Caller != caller {
		t.Fatalf("%s has %d rows, want one whose caller is %s: %+v", who, len(asks), caller, asks)
	}
}

func TestARetryTakesOverTheWaitingDecisionUnderEveryProtocol(t *testing.T) {
	t.Parallel()
	for who, rule := range map[string]string{"ada": adaDecides, "kim": kimDecides, "ben": "takeover: true, deliberatic: {participants: [ada, ben, cyd]}"} {
		t.Run(who, func(t *testing.T) {
			c := newCluster(t, 1)
			l := c.gate(t, rule).connect(nil)
			first := l.attempt(`{"path":"a","n":1.0}`)
			first.giveUp()
			c.wantRow(t, who, "away")
			if retry := l.attempt(`{"n": 1, "path": "a"}`); retry.subject != first.subject {
				t.Errorf("the retry waits for %s, not %s", retry.subject, first.subject)
			}
			c.wantRow(t, who, "waiting")
			l.wantSteps("received proposed refused received resumed")
			l.wantCalls(0)
		})
	}
}

func TestAnApprovalBetweenTwoAttemptsIsExecutedOnceByARestartedGate(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, kimDecides).connect(nil)
	first := l.attempt(`{}`)
	l.stop()
	do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: first.subject, Outcome: acp.Approved})
	l.wantCalls(0)

	l = l.beside(c, "eve", kimDecides)
	if o := l.call(t.Context(), tool("write", `{}`)).want(t, "", "done"); o.decision.Subject != first.subject || !strings.Contains(string(o.decision.Proof.Leaf.Text), o.decision.CallHash) {
		t.Errorf("%+v", o.decision)
	}
	if again := l.attempt(`{}`); again.subject == first.subject {
		t.Error("the approval is not used up")
	}
	l.wantCalls(1)
}

func TestARejectionBetweenTwoAttemptsIsReportedOnce(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, adaDecides).connect(nil)
	first := l.attempt(`{}`)
	first.giveUp()
	c.vote(t, first.subject, "ada:no")
	l.call(t.Context(), tool("write", `{}`)).want(t, gate.CodeNotApproved, "ada says so")
	again := l.attempt(`{}`)
	c.vote(t, again.subject, "ada:yes")
	(<-again.ended).want(t, "")
	l.wantCalls(1)
}

func TestOnlyTheSameCallBySameIdentityUnderTheSameRuleTakesOver(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, adaDecides).connect(nil)
	first := l.attempt(`{"path":"a"}`)
	first.giveUp()
	c.vote(t, first.subject, "ada:yes")
	for _, tc := range [][3]string{
		{"eve", adaDecides, `{"path":"b"}`},
		{"dee", adaDecides, `{"path":"a"}`},
		{"eve", "takeover: true, agora: {voters: [ada, ben], approvals: 1}", `{"path":"a"}`},
		{"eve", adaDecides + ", when: args.path != 'x'", `{"path":"a"}`},
		{"eve", adaDecides + ", timeout: 1h", `{"path":"a"}`},
		{"eve", adaDecides + ", name: other", `{"path":"a"}`},
		{"eve", "agora: {voters: [ada]}", `{"path":"a"}`},
	} {
		other := l.beside(c, tc[0], tc[1])
		other.attempt(tc[2])
		other.wantSteps("received proposed")
	}
	l.wantCalls(0)
	l.call(t.Context(), tool("write", `{"path":"a"}`)).want(t, "")
	l.wantCalls(1)
}

func TestACallThatOnePersonMayOverrideIsNotTakenOverUnderAStricterRule(t *testing.T) {
	const quorum = "takeover: true, acp: {domain: ops.files, quorum: 2, override: %v}"
	c := newCluster(t, 1)
	l := c.gate(t, fmt.Sprintf(quorum, true)).connect(nil)
	l.attempt(`{}`).giveUp()
	stricter := l.beside(c, "eve", fmt.Sprintf(quorum, false))
	stricter.attempt(`{}`)
	stricter.wantSteps("received proposed")
}

func TestIdenticalCallsAtSeveralGatesAreAskedOnceAndExecutedOnce(t *testing.T) {
	c := newCluster(t, 1)
	// No gate learns that it was replaced before it tries to consume the approval.
	blind := tamper(func(_ *http.Request, body string) func(string) string {
		if strings.Contains(body, `"gate.get"`) {
			return func(string) string { return `{"error":{"code":-32000,"message":"no","data":{"code":"not_found"}}}` }
		}
		return nil
	}).option()
	l := c.gate(t, adaDecides, blind).connect(nil)
	gates, ended := []*lab{l, l.beside(c, "eve", adaDecides, blind), l.beside(c, "eve", adaDecides, blind)}, make(chan outcome, 3)
	for _, g := range gates {
		go func() { ended <- g.call(t.Context(), tool("write", `{}`)) }()
	}
	for _, g := range gates {
		eventually(t, "the call has reached the cluster", func() bool { return len(g.lines("")) > 1 })
	}
	c.wantRow(t, "ada", "waiting")
	c.vote(t, c.inbox(t, "ada")[0].Subject, "ada:yes")
	codes := map[string]int{}
	for range gates {
		codes[(<-ended).code]++
	}
	if l.wantCalls(1); codes[""] != 1 || codes[gate.CodeTakenOver] != 2 {
		t.Error(codes)
	}
}

func TestAnAttemptThatIsNeverCancelledEndsWhenItsRetryComes(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, adaDecides).connect(nil)
	first, retry := l.attempt(`{}`), l.attempt(`{}`)
	(<-first.ended).want(t, gate.CodeTakenOver)
	c.wantRow(t, "ada", "waiting")
	c.vote(t, first.subject, "ada:yes")
	(<-retry.ended).want(t, "", "done")
	l.wantCalls(1)
}

// refusingHeld answers the first queries of gate.held with an error, and counts them.
func refusingHeld(code string, times int64, asked *atomic.Int64) client.Option {
	return tamper(func(_ *http.Request, body string) func(string) string {
		if !strings.Contains(body, `"gate.held"`) || asked.Add(1) > times {
			return nil
		}
		return func(string) string {
			return `{"jsonrpc":"2.0","id":1,"error":{"code":-32000,"message":"no","data":{"code":"` + code + `"}}}`
		}
	}).option()
}

func TestNoCallIsHeldWhileTheClusterCannotSayWhetherItIsVoided(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, adaDecides, refusingHeld("no_leader", 1000, new(atomic.Int64)), client.WithPatience(0)).connect(nil)
	l.call(t.Context(), tool("write", `{}`)).want(t, "no_leader")
}

func TestALieOrAShortOutageBeforeTheHoldFailsNoCall(t *testing.T) {
	c := newCluster(t, 1)
	for code, times := range map[string]int64{"revoked": 1000, "unproven": 1000, "no_leader": 3} {
		var asked atomic.Int64
		l := c.gate(t, adaDecides, refusingHeld(code, times, &asked), client.WithPatience(0)).connect(nil)
		first := l.attempt(`{}`)
		c.vote(t, first.subject, "ada:yes")
		if (<-first.ended).want(t, "", "done"); asked.Load() == 0 {
			t.Errorf("the gate has not met %s", code)
		}
	}
}

func TestAnApprovalWhoseConsumptionIsNotProvenIsNeverExecuted(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, adaDecides, tamper(func(_ *http.Request, body string) func(string) string {
		if strings.Contains(body, "gate.consume") {
			return strings.NewReplacer(`"proof"`, `"none"`).Replace
		}
		return nil
	}).option()).connect(nil)
	first := l.attempt(`{}`)
	c.vote(t, first.subject, "ada:yes")
	(<-first.ended).want(t, client.CodeUnproven)
	after := l.beside(c, "eve", adaDecides) // as after a crash between consuming and forwarding
	after.attempt(`{}`)
	after.wantSteps("received proposed")
	l.wantCalls(0)
}

func TestTheGatesKeyDoesNotSufficeToGetACallExecuted(t *testing.T) {
	c := newCluster(t, 1)
	var key atomic.Value
	l := c.gate(t, adaDecides, tamper(func(_ *http.Request, body string) func(string) string {
		if _, rest, ok := strings.Cut(body, `"key":"`); ok {
			key.Store(rest[:64])
		}
		return nil
	}).option()).connect(nil)
	first := l.attempt(`{}`)
	c.vote(t, first.subject, "ada:no")
	(<-first.ended).want(t, gate.CodeNotApproved)

	eve, id := c.members["eve"], ulid.Make().String()
	do(t, c, "eve", takeover.KindHold, takeover.HoldBody{Key: key.Load().(string), Attempt: id, TimeoutMS: 600_000}) // an approval would last longer
	(<-l.attempt(`{}`).ended).want(t, client.CodeUnproven)

	id = ulid.Make().String()
	do(t, c, "eve", takeover.KindHold, takeover.HoldBody{Key: key.Load().(string), Attempt: id, TimeoutMS: 300_000})
	own := must(eve.Key().Sign(eve.Cluster, id, string(agora.KindPropose), "eve", agora.ProposeBody{Action: []byte("{}"), Voters: []string{"eve"}, Quorum: agora.Count(1)}))
	must(c.as("eve").Submit(t.Context(), own))
	do(t, c, "eve", takeover.KindRelease, takeover.AttemptBody{Call: id, Attempt: id})
	c.vote(t, "eve/"+id, "eve:yes")
	l.call(t.Context(), tool("write", `{}`)).want(t, client.CodeUnproven, "who else has the gate's key")
	l.wantCalls(0)
}
