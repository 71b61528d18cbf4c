//go:build e2e

package workload_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/workload"
	"github.com/deliberd/deliberd/node/embedded"
)

var kills = flag.Int("kills", 0, "how often the leader is stopped during the race; 0: once, or twice with DELIBERD_LONG=1")

// lab is an embedded cluster of four with clients at work.
type lab struct {
	*testing.T
	*embedded.Cluster
	ctx      context.Context
	recorder *history.Recorder
	clients  *workload.Clients
	stop     func() // ends the clients' work and waits for them

	mu    sync.Mutex
	nodes []workload.Node
}

func (l *lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func start(t *testing.T, clients int, think time.Duration, workloads ...string) *lab {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	l := &lab{T: t, ctx: ctx, recorder: history.NewRecorder()}
	l.Cluster = testcluster.Start(t, embedded.Config{Nodes: 4})
	l.findDoors()
	web := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}
	t.Cleanup(web.CloseIdleConnections)
	token, err := l.AdminToken()
	l.must(err)
	l.clients, err = workload.Register(ctx, workload.Config{Nodes: l.doors, Operator: l.Operator(), HTTP: web, Recorder: l.recorder,
		Workloads: workloads, Clients: clients, Think: think, AdminToken: token, Seed: 1, Timeout: 10 * time.Second})
	l.must(err)
	working, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { l.clients.Run(working) })
	l.stop = func() { stop(); running.Wait() }
	t.Cleanup(l.stop)
	return l
}

func (l *lab) findDoors() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes = nil
	for i, url := range l.URLs() {
		l.nodes = append(l.nodes, workload.Node{Name: fmt.Sprint("n", i+1), URL: url})
	}
}

func (l *lab) doors() []workload.Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.nodes
}

func (l *lab) await(what string, holds func() bool) {
	l.Helper()
	for poll := time.Tick(20 * time.Millisecond); !holds(); <-poll {
		if l.ctx.Err() != nil {
			l.Fatal("no ", what)
		}
	}
}

// acknowledged counts such operations so far.
func (l *lab) acknowledged(such func(history.Op) bool) (n int) {
	l.recorder.With(func(h *history.History) {
		for _, op := range h.Ops {
			if op.Outcome == history.Acknowledged && such(op) {
				n++
			}
		}
	})
	return n
}

func (l *lab) progress() {
	since := l.recorder.Now()
	l.await("progress", func() bool { return l.acknowledged(func(op history.Op) bool { return op.Call > since }) >= 200 })
}

func (l *lab) killLeader() {
	leader := -1
	l.await("leader", func() bool { leader = l.Leader(l.ctx); return leader >= 0 })
	l.must(l.Kill(leader))
	l.progress()
	l.must(l.Revive(l.ctx, leader))
	l.findDoors()
}

// noteResets tells the checkers of resets, which may revoke ordered writes. A starved cluster has them without a fault.
func (l *lab) noteResets() {
	status, err := l.Node(0).Status(l.ctx)
	l.must(err)
	sample := history.Sample{Node: "n1", At: l.recorder.Now(), Epoch: status.Epoch, Generation: status.Generation}
	l.recorder.With(func(h *history.History) { h.Samples = append(h.Samples, sample) })
}

// judge ends the run. No checker may find anything, and those named must have had something to check.
func (l *lab) judge(checkers ...string) {
	l.stop()
	l.must(l.clients.Collect(l.ctx))
	_, _, err := l.Agree(l.ctx)
	l.must(err)
	l.noteResets()
	for _, v := range check.All(l.recorder.History()) {
		if l.Logf("%+v", v); v.Violations > 0 || v.Checked == 0 && slices.Contains(checkers, v.Checker) {
			l.Errorf("%s fails", v.Checker)
		}
	}
}

func TestSixtyFourRacingClientsGetOneResolutionEachWhileLeadersDie(t *testing.T) {
	l := start(t, 64, 0, "acp", "agora")
	for range cmp.Or(*kills, testmode.Size(1, 2)) {
		l.progress()
		l.killLeader()
	}
	for _, end := range []string{"acp.respond approved", "acp.respond escalated", "acp.resolve rejected", "acp.get expired", "agora.vote approved", "agora.veto vetoed", "agora.get timed-out"} {
		l.await(end, func() bool {
			return l.acknowledged(func(op history.Op) bool { return op.Method+" "+op.Standing.Outcome == end }) > 0
		})
	}
	l.judge("linearizable", "agreement-per-index", "one-resolution", "nothing-lost")
}

func TestEveryWorkloadWithOneClientGivesItsCheckersSomethingToCheck(t *testing.T) {
	var names []string
	for _, w := range workload.Workloads {
		names = append(names, w.Name)
	}
	l := start(t, len(names), 50*time.Millisecond, names...)
	for what, times := range map[string]int{
		"deliberatic deliberatic.export fast": 1, "deliberatic deliberatic.export conflict": 1, "queue events": 3,
		"coalition coalition.say": 4, "coalition coalition.log": 2, "resubmit agora.vote": 6, "stale-read acp.get": 6, "proofs node.proof": 8,
	} {
		l.await(what, func() bool {
			return l.acknowledged(func(op history.Op) bool {
				return op.Invalid != "" || strings.HasPrefix(op.Workload+" "+op.Method+" "+op.Standing.Outcome, what)
			}) >= times
		})
	}
	l.judge("linearizable", "exactly-once", "queue", "agreement-per-round", "certificates", "termination", "gap-free", "receipts", "inclusion", "consistency")
}
