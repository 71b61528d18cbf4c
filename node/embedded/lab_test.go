package embedded_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/raftpath"
)

// atOnce is how many tests run at once: most of a test's time is waiting for elections.
var atOnce = "8"

func TestMain(m *testing.M) {
	flag.Set("test.parallel", atOnce)
	code := m.Run()
	if flag.Lookup("test.bench").Value.String() != "" {
		os.Exit(code) // benchmarks keep their floors until the process ends
	}
	http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	// go-libp2p's identify keeps a goroutine of a global LRU for the life of a process.
	if err := goleak.Find(goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1")); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// quick are timings for tests on a busy machine.
var quick = testcluster.Timing(4)

// trailing is how many entries stay behind a snapshot with the timing short.
const trailing = 8

// short keeps few entries behind frequent snapshots.
func short() raftpath.Timing {
	t := quick
	t.SnapshotInterval, t.SnapshotThreshold, t.TrailingLogs = 200*time.Millisecond, 2*trailing, trailing
	return t
}

// patience bounds a test: what takes longer never comes.
const patience = 4 * time.Minute

// lab is a cluster of four whose doors keep their addresses, and a cast of
// agents: ada, ben, cyd, dee, eve and the human kim.
type lab struct {
	testing.TB
	ctx  context.Context
	cfg  embedded.Config
	cast map[string]*client.Identity
	*embedded.Cluster
	urls   []string // of all nodes, living or not
	joined []string // data directories of the nodes that join added
}

func newLab(t testing.TB, timing raftpath.Timing, tune func(i int, c *node.Config)) *lab {
	t.Helper()
	return newLabOf(t, 4, timing, tune)
}

// newLabOf is newLab with another number of nodes.
func newLabOf(t testing.TB, nodes int, timing raftpath.Timing, tune func(i int, c *node.Config)) *lab {
	t.Helper()
	if t, ok := t.(*testing.T); ok && !bubble.Active() {
		t.Parallel()
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	l := &lab{TB: t, ctx: ctx, cast: map[string]*client.Identity{}}
	var doors []string
	for range nodes {
		doors = append(doors, freeAddr(t))
		l.urls = append(l.urls, "http://"+doors[len(doors)-1])
	}
	l.cfg = embedded.Config{Nodes: nodes, Dir: t.TempDir(), Timing: timing, BFTTick: 20 * time.Millisecond, Logger: quiet(), Tune: func(i int, c *node.Config) {
		c.HTTP = doors[i]
		if tune != nil {
			tune(i, c)
		}
	}}
	if timing.TrailingLogs > 0 { // short: newcomers get a copy of the state soon
		l.cfg.Params = membership.DefaultParameters()
		l.cfg.Params.DumpEvery = 8
	}
	l.open()
	t.Cleanup(func() {
		l.check(l.Close())
		cancel()
	})
	l.must(demo.Cast(ctx, l.Cluster, l.cast))
	return l
}

// open starts the cluster of the folder.
func (l *lab) open() {
	l.Helper()
	c, err := embedded.Start(l.ctx, l.cfg)
	l.must(err)
	l.Cluster = c
}

// quiet drops logs unless DELIBERD_TEST_LOG is set.
func quiet() *slog.Logger {
	if os.Getenv("DELIBERD_TEST_LOG") != "" {
		return slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	return slog.New(slog.DiscardHandler)
}

// freeAddr is a loopback address that is the test's own.
func freeAddr(t testing.TB) string { return fmt.Sprintf("127.0.0.1:%d", freeport.Find(t)) }

func (l *lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *lab) check(err error) {
	l.Helper()
	if err != nil {
		l.Error(err)
	}
}

// await waits for a condition.
func (l *lab) await(what string, cond func() bool) {
	l.Helper()
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for !cond() {
		select {
		case <-poll.C:
		case <-l.ctx.Done():
			l.Fatalf("it never came: %s", what)
		}
	}
}

func (l *lab) status(n *node.Node) api.Status {
	l.Helper()
	st, err := n.Status(l.ctx)
	l.must(err)
	return st
}

// as is a client of some doors that acts as one of the cast, or as "operator".
func (l *lab) as(who string, urls ...string) *client.Client {
	l.Helper()
	return l.patient(time.Minute, who, urls...)
}

// patient is as for a client that is refused, or goes elsewhere, after another time.
func (l *lab) patient(d time.Duration, who string, urls ...string) *client.Client {
	l.Helper()
	me := l.cast[who]
	if who == embedded.OperatorID {
		me = l.Operator()
	}
	c, err := client.New(urls, client.As(me), client.WithPatience(d))
	l.must(err)
	return c
}

// ordered is as for a client that does not wait for attestation.
func (l *lab) ordered(who string, urls ...string) *client.Client {
	l.Helper()
	c, err := client.New(urls, client.As(l.as(who, urls...).Me()), client.WithPatience(time.Minute), client.Ordered())
	l.must(err)
	return c
}

// agree waits until some nodes have one decision log, and returns its head.
func (l *lab) agree(nodes ...*node.Node) (head api.DecisionLog) {
	l.Helper()
	l.await("one decision log", func() bool {
		head = l.status(nodes[0]).DecisionLog
		return !slices.ContainsFunc(nodes[1:], func(n *node.Node) bool { return l.status(n).DecisionLog != head })
	})
	return head
}

// living are the nodes that run.
func (l *lab) living() (nodes []*node.Node) {
	for i := range l.Len() {
		if n := l.Node(i); n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// observation is an ACP action that settles at once.
func observation(n int) map[string]any {
	return map[string]any{"type": "observation", "domain": "ops.storage", "payload": map[string]any{"n": n}}
}

// writers are agents that submit observations until they are stopped.
type writers struct {
	l    *lab
	stop chan struct{}
	wg   sync.WaitGroup
	mu   sync.Mutex
	ids  []string // acknowledged
	errs []error
}

// write lets agents write through some doors: until stop, or each `most` times.
func (l *lab) write(most int, urls ...string) *writers { return l.writeAs(l.as, most, urls...) }

// writeAs is write with the clients that connect makes.
func (l *lab) writeAs(connect func(string, ...string) *client.Client, most int, urls ...string) *writers {
	w := &writers{l: l, stop: make(chan struct{})}
	for i, who := range []string{"ada", "ben", "cyd", "dee"} {
		at := i % len(urls)
		c := connect(who, append(slices.Clone(urls[at:]), urls[:at]...)...)
		w.wg.Go(func() { w.run(c, most) })
	}
	return w
}

func (w *writers) run(c *client.Client, most int) {
	for n := 0; n != most; n++ {
		select {
		case <-w.stop:
			return
		default:
		}
		a, err := c.Do(w.l.ctx, "acp.submit", observation(n))
		w.mu.Lock()
		if err == nil {
			w.ids = append(w.ids, a.ActionID)
		} else {
			w.errs = append(w.errs, err)
		}
		w.mu.Unlock()
	}
}

func (w *writers) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.ids)
}

// end stops the writers and returns what was acknowledged. Each of their
// writes must have been.
func (w *writers) end() []string {
	w.l.Helper()
	close(w.stop)
	return w.wait()
}

func (w *writers) wait() []string {
	w.l.Helper()
	w.wg.Wait()
	w.l.check(errors.Join(w.errs...))
	return w.ids
}

// holds checks that a node holds each of the proposals once.
func (l *lab) holds(url string, ids []string) {
	l.Helper()
	var found map[string]int
	// Another node may have answered before this one has seen the entry attested.
	l.await("every acknowledged write at "+url, func() bool {
		found = l.proposalsAt(url)
		return !slices.ContainsFunc(ids, func(id string) bool { return found[id] == 0 })
	})
	for _, id := range ids {
		if found[id] != 1 {
			l.Errorf("%s was acknowledged and is found %d times at %s", id, found[id], url)
		}
	}
}

// proposalsAt counts the ids in a node's own attested state.
func (l *lab) proposalsAt(url string) map[string]int {
	l.Helper()
	c, found, after := l.as("kim", url), map[string]int{}, ""
	for {
		params := map[string]any{"limit": acp.MaxPage}
		if after != "" {
			params["after"] = after
		}
		var page acp.Page
		l.must(c.Query(l.ctx, "acp.list", params, &page, client.Stale()))
		for _, row := range page.Proposals {
			found[row.ProposalID]++
		}
		if after = page.Next; after == "" {
			return found
		}
	}
}

// cutLog waits until node i's raft log begins above an entry.
func (l *lab) cutLog(i int, above uint64) {
	l.Helper()
	l.await("the raft log to be cut", func() bool { return l.metric(l.urls[i], "deliberd_raft_first_index", "") > float64(above) })
}

// leader waits for a node that leads.
func (l *lab) leader() (i int) {
	l.Helper()
	l.await("a leader", func() bool { i = l.Leader(l.ctx); return i >= 0 })
	return i
}

type object = map[string]any

func evidence(value float64) []object {
	return []object{{"type": "performance", "value": value, "confidence": 0.1, "timestamp": "2026-01-15T10:00:00Z"}}
}
