package conform_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a/a2atest"
	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// lab is a cluster in this process.
type lab struct {
	t       testing.TB
	ctx     context.Context
	cluster *embedded.Cluster
	target  conform.Target
}

func start(t testing.TB, nodes int) *lab {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	dir := t.TempDir()
	c := testcluster.Start(t, embedded.Config{Nodes: nodes, Dir: dir})
	token, err := os.ReadFile(filepath.Join(dir, node.AdminTokenFile))
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Transport: &http.Transport{}}
	t.Cleanup(func() {
		client.CloseIdleConnections()
		cancel()
	})
	return &lab{t: t, ctx: ctx, cluster: c, target: conform.Target{
		CardURL: c.URLs()[0] + "/.well-known/agent-card.json", Token: strings.TrimSpace(string(token)), Doors: c.URLs(), Client: client,
	}}
}

func (l *lab) passes() {
	l.t.Helper()
	found, err := conform.Run(l.ctx, l.target)
	if err != nil {
		l.t.Error(err)
	}
	for _, f := range found {
		if l.t.Log(f); f.Err != nil {
			l.t.Errorf("%s", f.Test)
		}
	}
	l.leavesNothing()
}

// leavesNothing looks for a Coalition that the tests have left open.
func (l *lab) leavesNothing() {
	l.t.Helper()
	r, err := http.NewRequestWithContext(l.ctx, http.MethodGet, l.cluster.URLs()[0]+"/admin/coalitions", nil)
	if err != nil {
		l.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+l.target.Token)
	res, err := l.target.Client.Do(r)
	if err != nil {
		l.t.Fatal(err)
	}
	defer res.Body.Close()
	var all struct{ Coalitions []struct{ Stage string } }
	if err := json.NewDecoder(res.Body).Decode(&all); err != nil || len(all.Coalitions) != 1 || all.Coalitions[0].Stage != "Dissolve" {
		l.t.Errorf("status %d, %+v, %v", res.StatusCode, all, err)
	}
}

func TestWhoMayNotTestGetsNoVerdict(t *testing.T) {
	for status, answer := range map[int]string{
		http.StatusUnauthorized: `{"error":{"code":"unauthenticated","message":"no"}}`,
		http.StatusBadRequest:   `{"error":{"code":"over_quota","message":"no","data":{"wait_ms":5000}}}`,
	} {
		host := a2atest.New(t, "http://host.example")
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				text, _ := host.Card(r.Context())
				_, _ = w.Write(text)
				return
			}
			w.WriteHeader(status)
			_, _ = io.WriteString(w, answer)
		}))
		defer server.Close()
		found, err := conform.Run(t.Context(), conform.Target{CardURL: server.URL + "/.well-known/agent-card.json", Token: "wrong"})
		var stopped *conform.Stopped
		if !errors.As(err, &stopped) || stopped.Status != status || len(found) != 1 || found[0].Err != nil {
			t.Errorf("%d: %v %v", status, found, err)
		}
	}
}

// killing stops the leader while a member's envelope is on its way.
type killing struct {
	http.RoundTripper
	lab  *lab
	sent atomic.Int32
	done chan error
}

func (k *killing) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/a2a" && k.sent.Add(1) == 40 {
		go func() { k.done <- k.lab.cluster.Kill(k.lab.cluster.Leader(k.lab.ctx)) }()
	}
	return k.RoundTripper.RoundTrip(r)
}

func TestAClusterPassesWhileItLosesItsLeader(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	l := start(t, 4)
	k := &killing{RoundTripper: l.target.Client.Transport, lab: l, done: make(chan error, 1)}
	l.target.Client.Transport = k
	l.passes()
	if err := <-k.done; err != nil || len(l.cluster.URLs()) != 3 {
		t.Errorf("%d nodes are left: %v", len(l.cluster.URLs()), err)
	}
}

func TestAClusterPassesAtWhicheverNodeAnswers(t *testing.T) {
	t.Parallel()
	for _, nodes := range testmode.Size([]int{1}, []int{1, 4}) { // the test above has four nodes too
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			t.Parallel()
			start(t, nodes).passes()
		})
	}
}
