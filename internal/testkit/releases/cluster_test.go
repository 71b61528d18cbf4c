package releases_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "3") // the clusters wait for elections most of the time
	m.Run()
}

type object = session.Object

// fixture is an unpacked cluster.
type fixture struct {
	*releases.Record
	t       *testing.T
	name    string // of the archive
	dir     string
	first   bool // of releases.First
	genesis membership.Genesis
	// receivers are the networks to which the nodes may deliver. It is empty unless the test
	// listens on the address of every stored webhook.
	receivers []netip.Prefix
}

// forEachFixture runs a test on its own copy of each cluster that all releases have.
func forEachFixture(t *testing.T, test func(*fixture)) {
	for _, name := range []string{releases.One, releases.FourClean, releases.FourKilled} {
		forEachRelease(t, name, test)
	}
}

// onlyInE2EIfLarge keeps the default run short: it starts each release's single nodes, but no cluster of several.
func (f *fixture) onlyInE2EIfLarge() {
	if len(f.Nodes) > 1 {
		testmode.E2E(f.t)
	}
}

// forEachRelease runs a test on its own copy of each cluster of this name.
func forEachRelease(t *testing.T, name string, test func(*fixture)) {
	for _, commit := range releases.CommitsWith(name) {
		t.Run(commit+"/"+name, func(t *testing.T) {
			t.Parallel()
			test(unpack(t, commit, name))
		})
	}
}

// unpack makes a copy of a release's cluster.
func unpack(t *testing.T, commit, name string) *fixture {
	f := &fixture{t: t, name: name, dir: releases.Unpack(t, commit, name), first: commit == releases.First}
	var err error
	f.Record, err = releases.ReadRecord(f.dir)
	f.must(err)
	f.genesis, err = membership.ParseGenesis(f.read(f.Nodes[0].Dir, "genesis.json"))
	f.must(err)
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) path(parts ...string) string { return filepath.Join(f.dir, filepath.Join(parts...)) }

func (f *fixture) read(parts ...string) []byte {
	f.t.Helper()
	content, err := os.ReadFile(f.path(parts...))
	f.must(err)
	return content
}

// moved maps the addresses stored in a fixture to where its nodes listen in this test.
// It dials nothing else: the stored ports may belong to other programs by now.
type moved map[string]string

func (m moved) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	to, ok := m[address]
	if !ok {
		return nil, fmt.Errorf("no node of the fixture is at %s", address)
	}
	return new(net.Dialer).DialContext(ctx, network, to)
}

// cluster is today's build, running on a fixture.
type cluster struct {
	*fixture
	*session.Session
	configs []node.Config // of all stored nodes
	nodes   []*node.Node  // that run
	apis    moved
}

// start runs all nodes, on the day on which the fixture was frozen.
func (f *fixture) start() *cluster {
	c := f.prepare()
	c.run(c.configs...)
	return c
}

// prepare returns the fixture's cluster without starting a node.
func (f *fixture) prepare() *cluster {
	ctx, cancel := context.WithTimeout(f.t.Context(), 5*time.Minute)
	f.t.Cleanup(cancel)
	peers := moved{}
	c := &cluster{fixture: f, configs: make([]node.Config, len(f.Nodes)), apis: moved{}}
	c.Session = &session.Session{Ctx: ctx, Cluster: f.Record.Cluster, Keys: f.path("keys"), Now: f.Clock(), Fatalf: f.t.Fatalf}
	// HTTP reaches the nodes at their stored addresses.
	c.HTTP = &http.Client{Transport: &http.Transport{DialContext: c.apis.DialContext, DisableKeepAlives: true}}
	for i, stored := range f.Nodes {
		const multiaddr = "/ip4/127.0.0.1/tcp/%d"
		port, reservation, err := freeport.Reserve()
		f.must(err)
		f.t.Cleanup(func() { reservation.Close() })
		peers[fmt.Sprint("127.0.0.1:", stored.Port)] = fmt.Sprint("127.0.0.1:", port)
		c.configs[i] = node.Config{
			Dir: f.path(stored.Dir), Clock: c.Now, Dialer: peers,
			Listen: []string{fmt.Sprintf(multiaddr, port)}, Announce: []string{fmt.Sprintf(multiaddr, stored.Port)},
			HTTP: "127.0.0.1:0", PublicURL: "http://" + f.Nodes[0].HTTP,
			CoalitionStart: "local", WebhookNetworks: f.receivers,
			Timing: raftpath.Timing{Heartbeat: time.Second, Election: time.Second, Lease: time.Second},
			Logger: slog.New(slog.NewTextHandler(f.t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
		}
	}
	return c
}

// run starts nodes at the same time, because a migration waits for all voters.
func (c *cluster) run(configs ...node.Config) {
	started := make([]*node.Node, len(configs))
	group, ctx := errgroup.WithContext(c.Ctx)
	for i, cfg := range configs {
		group.Go(func() (err error) {
			if started[i], err = node.Start(ctx, cfg); err != nil {
				return fmt.Errorf("starting %s: %w", cfg.Dir, err)
			}
			c.t.Cleanup(func() {
				if err := started[i].Close(); err != nil {
					c.t.Errorf("stopping %s: %v", cfg.Dir, err)
				}
			})
			return nil
		})
	}
	c.must(group.Wait())
	for _, n := range started {
		c.nodes, c.URLs = append(c.nodes, n), append(c.URLs, n.URL())
		at := slices.IndexFunc(c.Nodes, func(stored releases.Node) bool { return stored.ID == n.ID() })
		c.apis[c.Nodes[at].HTTP] = strings.TrimPrefix(n.URL(), "http://")
	}
	c.Reconnect()
}

// agree waits until all nodes are ready and have the same attested log.
func (c *cluster) agree() {
	c.Await(func() error {
		var root string
		for i, n := range c.nodes {
			s, err := n.Status(c.Ctx)
			if err != nil {
				return err
			}
			if i == 0 {
				root = s.DecisionLog.Root
			}
			if !s.Ready || s.DecisionLog.Root != root || s.Attested == nil || s.Attested.Size != s.DecisionLog.Size || len(s.Diverged)+len(s.Guilty) > 0 {
				return fmt.Errorf("node %d has the status %+v, want it ready, with the root %s attested", i+1, s, root)
			}
		}
		return nil
	})
}

// awaitField waits until a field of a query's result has a value.
func (c *cluster) awaitField(want, who, method string, params object, path ...any) {
	c.Await(func() error {
		if got := session.Field(c.Read(who, method, params), path...); got != want {
			return fmt.Errorf("%s %v has %v = %q, want %q", method, params, path, got, want)
		}
		return nil
	})
}

// refused submits an action that must be refused with a code.
func (c *cluster) refused(code, who, kind string, body object) {
	c.t.Helper()
	if _, err := c.Try(c.Ctx, who, kind, body); client.CodeOf(err) != code {
		c.t.Errorf("%s %v by %s: got %v, want the refusal %s", kind, body, who, err, code)
	}
}
