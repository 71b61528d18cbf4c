package agent

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

var closeCluster = func() {}

// cluster is one node that all tests share, each with agents of its own.
var cluster = sync.OnceValue(func() *embedded.Cluster {
	dir := must(os.MkdirTemp("", "deliberd-agent-"))
	c := must(testcluster.Open(embedded.Config{Dir: dir}))
	closeCluster = func() {
		http.DefaultClient.CloseIdleConnections()
		c.Close()
		os.RemoveAll(dir)
	}
	return c
})

type suite struct{ *testing.M }

func (s suite) Run() int {
	defer func() { closeCluster() }()
	return s.M.Run()
}

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "8") // they wait most of the time
	goleak.VerifyTestMain(suite{m}, goleak.IgnoreCurrent(), goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1"))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// receive waits a minute at most.
func receive[T any](t *testing.T, from <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(time.Minute):
		t.Fatalf("no %T has come", v)
	}
	return v
}

// call is a handler that waits for the test's answer.
type call struct {
	Request
	over  <-chan struct{}
	reply chan string
}

// lab is an agent whose handler is the test, and a peer who asks it things.
type lab struct {
	*testing.T
	me, peer, operator *client.Client
	id, peerID         string
	calls              chan call
	reports            chan Report
	ended              chan error
}

var agents atomic.Int64

func newLab(t *testing.T) *lab {
	t.Parallel()
	l := &lab{T: t, calls: make(chan call, 100), reports: make(chan Report, 100), ended: make(chan error, 1)}
	l.operator = must(cluster().Client(cluster().Operator()))
	l.me, l.id = l.register()
	l.peer, l.peerID = l.register()
	return l
}

func (l *lab) register() (*client.Client, string) {
	me := must(client.NewIdentity(fmt.Sprint("agent-", agents.Add(1))))
	me.Cluster = cluster().Operator().Cluster
	must(l.operator.Do(l.Context(), string(registry.KindRegister), must(registry.NewRegister(me.Cluster, embedded.OperatorID, me.ID, machine.Agent, "", me.Key()))))
	return must(cluster().Client(me)), me.ID
}

func (l *lab) run(cfg Config) {
	cfg.Client, cfg.Report = l.me, func(r Report) { l.reports <- r }
	if cfg.Handler == nil {
		cfg.Handler = l.handle
	}
	go func() {
		defer close(l.ended)
		l.ended <- Run(l.Context(), cfg)
	}()
	l.Cleanup(func() {
		if err := receive(l.T, l.ended); err != nil {
			l.Error(err)
		}
	})
}

func (l *lab) handle(ctx context.Context, r Request) ([]byte, error) {
	c := call{r, ctx.Done(), make(chan string, 1)}
	l.calls <- c
	select {
	case text := <-c.reply:
		return []byte(text), nil
	case <-ctx.Done():
		return []byte(yes), nil // too late: it must not count
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// do sends an action and returns its id.
func (l *lab) do(c *client.Client, kind, body string, args ...any) string {
	return must(c.Do(l.Context(), kind, json.RawMessage(fmt.Sprintf(body, args...)))).ActionID
}

// propose opens an Agora round that the first vote decides.
func (l *lab) propose(more string) string {
	return l.peerID + "/" + l.do(l.peer, "agora.propose", `{"action":{"do":"deploy"},"voters":[%q,%q],"quorum":{"type":"count","value":1},"autoEvaluate":true%s}`, l.id, l.peerID, more)
}

// open opens a Deliberatic round with a third participant who never acts.
func (l *lab) open() string {
	_, third := l.register()
	return l.do(l.peer, "deliberatic.open", `{"title":"Which?","participants":[%q,%q,%q],"windows":{"collect_ms":3600000}}`, l.id, l.peerID, third)
}

// asked is the next call of the handler.
func (l *lab) asked(kind, subject string) call {
	l.Helper()
	c := receive(l.T, l.calls)
	if c.Kind != kind || c.Subject != subject {
		l.Fatalf("asked for %s of %s, want %s of %s", c.Kind, c.Subject, kind, subject)
	}
	return c
}

// reported is the next report.
func (l *lab) reported(outcome Outcome, code string) Report {
	l.Helper()
	r := receive(l.T, l.reports)
	if r.Outcome != outcome || code != "" && r.Error.Code != code {
		l.Fatalf("got %+v, want %s %s", r, outcome, code)
	}
	return r
}

// idle shows that nothing more is asked: the next call is for a new round.
func (l *lab) idle() {
	l.Helper()
	time.Sleep(3 * pause) // gives a mistake its chance; passing does not depend on it
	l.asked("agora.vote", l.propose(""))
}
