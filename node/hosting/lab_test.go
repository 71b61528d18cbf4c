package hosting

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "6") // the parallel tests wait for deadlines most of the time
	goleak.VerifyTestMain(m)
}

const adminToken = "the operator's"

// longest bounds every wait in this package's tests.
const longest = 90 * time.Second

// lab is the replicated machine with several nodes in front of it. Each of them
// knows as little as it may: what was ordered when it last ordered something
// itself or caught up.
type lab struct {
	t     testing.TB
	nodes []*labNode
	// web is for parallel tests: every server that closes drops the default client's connections.
	web *http.Client

	mu     sync.Mutex
	bench  *machinetest.Bench
	voters machine.Committee
	leader int
	// version is what a hostile node's card says; "" is right.
	version string
	// changed is called after each action, and for each envelope, behind the lock.
	changed func(kind string)
}

type labNode struct {
	*Service
	lab   *lab
	id    string
	bench *machinetest.Bench // the lab's, but after a fork
	state machinetest.Mem
	url   string
	// hostile nodes confirm nothing.
	hostile bool
}

func newLab(t testing.TB, nodes int, wrap func(*labNode) a2a.Host) *lab {
	l := &lab{t: t, web: &http.Client{Transport: &http.Transport{}}, bench: machinetest.New(t, host.New()), changed: func(string) {}}
	l.bench.Sound = true
	committee := machine.Committee{Epoch: 1}
	for i := range nodes {
		name := string(rune('a' + i))
		n := &labNode{lab: l, id: l.bench.Key(name).Public().PeerID(), bench: l.bench, state: machinetest.Mem{}}
		l.bench.Use(n.id, l.bench.Key(name))
		l.bench.Add(machine.Node, n.id)
		l.nodes = append(l.nodes, n)
		committee.Members = append(committee.Members, machine.Member{Node: n.id})
	}
	l.bench.World.Committees[1], l.voters = committee, committee
	for _, n := range l.nodes {
		mux := http.NewServeMux()
		server := httptest.NewServer(mux)
		n.url = server.URL
		n.Service = New(Config{
			Cluster: machinetest.Genesis, Node: n.id, Key: l.bench.Key(n.id),
			CardURL: l.nodes[0].url + "/.well-known/agent-card.json", Endpoint: l.nodes[0].url + "/a2a",
			Read: n.read, Settled: func(context.Context) error { return nil }, CatchUp: n.catchUp, Act: n.act, Ask: n.ask,
			Voters: func() (machine.Committee, error) { return l.voters, nil },
			Leads:  func() bool { return n == l.nodes[l.leader] },
			Log:    slog.New(slog.DiscardHandler), Private: true,
		})
		var served a2a.Host = n.Service
		if wrap != nil {
			served = wrap(n)
		}
		door := a2a.New(a2a.Config{Host: served, Log: slog.New(slog.NewTextHandler(t.Output(), nil)), Admin: sha256.Sum256([]byte(adminToken))})
		for pattern, handler := range door.Routes() {
			mux.Handle(pattern, handler)
		}
		t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	}
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	t.Cleanup(l.web.CloseIdleConnections)
	return l
}

func now() machine.Stamp { return machine.Stamp(time.Now().UnixMilli()) }

func (n *labNode) read(f func(host.Reader) error) error {
	n.lab.mu.Lock()
	state := n.state
	n.lab.mu.Unlock()
	return f(host.Reader{Tx: state, Now: now()})
}

func (n *labNode) catchUp(context.Context) error {
	n.lab.mu.Lock()
	defer n.lab.mu.Unlock()
	n.state = maps.Clone(n.bench.Tx)
	return nil
}

func (n *labNode) act(_ context.Context, kind string, body any) (json.RawMessage, error) {
	n.lab.mu.Lock()
	defer n.lab.mu.Unlock()
	n.bench.Now = max(n.bench.Now, now())
	answer, err := n.bench.Do(n.id, kind, body)
	if err == nil && kind == string(host.KindServe) {
		n.lab.agree(n)
	}
	n.state = maps.Clone(n.bench.Tx)
	if err == nil {
		for range accepted(n.lab.t, kind, answer) {
			n.lab.changed(kind)
		}
	}
	for _, other := range n.lab.nodes {
		other.Grew()
	}
	return answer, err
}

// agree has the other nodes look at a host key, as they do several times a second.
// What else has been ordered they do not hear of by it. Call it with the lab locked.
func (l *lab) agree(but *labNode) {
	for _, n := range l.nodes {
		if n == but || n.hostile {
			continue
		}
		cfg := n.cfg
		cfg.Read = func(f func(host.Reader) error) error { return f(host.Reader{Tx: l.bench.Tx, Now: l.bench.Now}) }
		cfg.Act = func(_ context.Context, kind string, body any) (json.RawMessage, error) {
			return l.bench.Do(n.id, kind, body)
		}
		if err := New(cfg).Agree(l.t.Context()); err != nil {
			l.t.Error(err)
		}
	}
}

// accepted is how many changes an action has made: one for each envelope that it
// brought in.
func accepted(t testing.TB, kind string, answer json.RawMessage) (n int) {
	if kind != string(host.KindSubmit) {
		return 1
	}
	var out host.Submitted
	if err := json.Unmarshal(answer, &out); err != nil {
		t.Error(err)
	}
	for _, j := range out.Answers {
		if j.Refused == nil {
			n++
		}
	}
	return n
}

func (n *labNode) ask(_ context.Context, query string, params any) (out json.RawMessage, err error) {
	n.lab.mu.Lock()
	defer n.lab.mu.Unlock()
	err = n.bench.Query(query, n.id, params, &out)
	return out, err
}

func (l *lab) target() conform.Target {
	t := conform.Target{CardURL: l.nodes[0].url + "/.well-known/agent-card.json", Token: adminToken, Keep: true, Client: l.web}
	for _, n := range l.nodes {
		t.Doors = append(t.Doors, n.url)
	}
	return t
}

// failures are the tests that a host does not pass.
func (l *lab) failures() map[string]error {
	out := map[string]error{}
	found, err := conform.Run(l.t.Context(), l.target())
	if err != nil {
		l.t.Error(err)
	}
	for _, f := range found {
		if f.Err != nil {
			out[f.Test] = f.Err
		}
	}
	return out
}

// hostKey is x of the key in the host's card.
func (l *lab) hostKey(text []byte) string {
	c, err := card.Parse(text)
	if err != nil {
		l.t.Fatal(err)
	}
	return c.Keys()[0].JWK().X
}
