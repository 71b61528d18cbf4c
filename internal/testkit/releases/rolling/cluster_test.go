//go:build e2e

package rolling_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

type object = session.Object

const (
	voters      = 4
	operator    = "operator"
	genesisFile = "node1/data/genesis.json"
)

// cluster is the node processes, and the session through which the test calls them.
type cluster struct {
	*session.Session
	t            testing.TB
	dir          string
	old, current build
	nodes        []*process
}

// found starts a cluster with the release's commands, and registers the agents.
func found(ctx context.Context, t testing.TB, old, current build) *cluster {
	c := &cluster{t: t, dir: t.TempDir(), old: old, current: current}
	c.Session = &session.Session{Ctx: ctx, Keys: filepath.Join(c.dir, "keys"), Now: time.Now, Fatalf: t.Fatalf}
	c.addNode("init")
	c.must(os.CopyFS(c.Keys, os.DirFS(filepath.Join(c.dir, c.nodes[0].Home, "keys"))))
	for len(c.nodes) < voters {
		c.addNode("join", c.cli(old, "invite", "--role", "voter", "--operator", operator, "--as", operator))
	}
	_, status := c.leader()
	c.Cluster = status.ClusterID
	for _, id := range session.Agents {
		c.cli(old, "agent", "new", id)
		c.cli(old, "agent", "register", id, "--as", operator)
		c.Do(operator, "registry.grant", object{"principal": id, "pattern": "ops.*", "authority": "0.9", "trust": "0.9"})
	}
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// cli runs a client command, which must succeed. It answers yes to any question.
func (c *cluster) cli(b build, args ...string) string {
	c.t.Helper()
	cmd := c.command(b, append(args, "--keys", c.Keys, "--node", strings.Join(c.URLs, ","), "--timeout", "2m")...)
	cmd.Stdin = strings.NewReader("yes\n")
	return harness.MustOutput(c.t, cmd)
}

// requestUpgrade asks for the current build's version, and reports whether it took effect.
func (c *cluster) requestUpgrade() (done bool) {
	answer := c.cli(c.current, "upgrade", c.current.version, "--as", operator, "--json")
	return session.Field([]byte(answer), "result", "done") == "true"
}

// clientAt returns a principal's client of some nodes.
func (c *cluster) clientAt(urls []string, who string, options ...client.Option) *client.Client {
	at, err := client.New(urls, append(options, client.As(c.Client(who).Me()))...)
	c.must(err)
	return at
}

// status returns the status of a node that is ready and knows all voters. It fails the
// test if the node has seen a voter sign another log.
func (c *cluster) status(p *process) (client.Status, error) {
	s, err := p.client.Status(c.Ctx)
	switch {
	case err != nil:
		return s, fmt.Errorf("%s: %w", p, err)
	case len(s.Diverged)+len(s.Guilty) > 0:
		c.t.Fatalf("%s reports the diverged voters %v and equivocation by %v", p, s.Diverged, s.Guilty)
	case !s.Ready || len(s.Voters) != min(len(c.nodes), voters):
		return s, fmt.Errorf("%s is not ready: %+v", p, s)
	}
	return s, nil
}

// leader waits until the running nodes are ready and one of them leads the others.
func (c *cluster) leader() (leader *process, status client.Status) {
	c.Await(func() error {
		leader = nil
		followed := map[string]bool{}
		for _, p := range c.running() {
			s, err := c.status(p)
			if err != nil {
				return err
			}
			followed[s.Leader] = true
			if s.Leader == s.NodeID {
				leader, status = p, s
			}
		}
		if leader == nil || len(followed) != 1 {
			return fmt.Errorf("the running nodes follow %v", followed)
		}
		return nil
	})
	return leader, status
}

// agree waits until all nodes have the same log, and all of it is attested.
func (c *cluster) agree() {
	c.Await(func() error {
		_, want := c.leader()
		for _, p := range c.running() {
			s, err := c.status(p)
			if err != nil {
				return err
			}
			if s.DecisionLog != want.DecisionLog || s.Attested == nil || s.Attested.DecisionLog != want.DecisionLog {
				return fmt.Errorf("%s has the head %+v with %+v attested, and the leader has %+v", p, s.DecisionLog, s.Attested, want.DecisionLog)
			}
		}
		return nil
	})
}

// awaitAnnouncements waits until each node has announced the version that its build supports.
func (c *cluster) awaitAnnouncements() {
	want := map[string]string{} // by node ID
	c.Await(func() error {
		for _, p := range c.running() {
			s, err := c.status(p)
			if err != nil {
				return err
			}
			want[s.NodeID] = p.build.version
		}
		members := c.Read(operator, "membership.members", object{})
		for i := range voters {
			if session.Field(members, "members", i, "speaks") != want[session.Field(members, "members", i, "node")] {
				return fmt.Errorf("a node has not announced its build: %s", members)
			}
		}
		return nil
	})
}

// wantVersion checks the state-machine version in force at each node.
func (c *cluster) wantVersion(want string) {
	c.t.Helper()
	for _, p := range c.running() {
		var members struct {
			Version uint64 `json:"fsm_version"`
		}
		at := c.clientAt([]string{p.URL}, operator)
		c.Await(func() error { return at.Query(c.Ctx, "membership.members", object{}, &members) })
		if got := fmt.Sprint(members.Version); got != want {
			c.t.Fatalf("%s is at state-machine version %s, want %s", p, got, want)
		}
	}
}
