package cluster

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/host"
	"github.com/deliberd/deliberd/jepsen/network"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// Config starts a cluster.
type Config struct {
	Binary    string   // the program that the nodes run
	Env       []string // more of their environment, as NAME=VALUE
	Missing   Missing  // features to do without
	Nodes     int
	Operators int           // who own the founders in turn; 0 is one. Add and Remove need one
	Seed      uint64        // of the switch and the nodes' keys
	Election  time.Duration // the nodes' election timeout
	Sampling  time.Duration // between two readings of a node's status; 0 is 200 ms
	LogDir    string        // where NAME.log gets each node's output
	Recorder  *history.Recorder
}

// SnapshotEntries is the number of entries between two snapshots: few, so that short runs have some.
const SnapshotEntries = 128

// Cluster is a set of nodes.
type Cluster struct {
	Config
	Switch     *network.Switch    // between the nodes; it carries nothing without namespaces
	Operator   *client.Identity   // the first one
	Others     []*client.Identity // the other operators
	AdminToken string
	HTTP       *http.Client // reaches each node's door from that node's own host

	workspace *host.Workspace
	releases  []func()        // of the reserved ports
	life      context.Context // ends with Close
	end       context.CancelFunc
	watching  sync.WaitGroup

	mu    sync.Mutex
	nodes []*Node // all there ever were
}

// Start founds a cluster and waits until every node is ready.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	workspace, err := host.NewWorkspace()
	if err != nil {
		return nil, err
	}
	c := &Cluster{Config: cfg, Switch: network.NewSwitch(cfg.Seed), AdminToken: rand.Text() + rand.Text(), workspace: workspace}
	c.life, c.end = context.WithCancel(context.Background())
	c.HTTP = &http.Client{Transport: &http.Transport{DialContext: c.dial, MaxIdleConnsPerHost: 128}}
	if err = c.found(); err == nil {
		err = c.awaitStart(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// awaitStart gives up as soon as a node exits.
func (c *Cluster) awaitStart(ctx context.Context) error {
	for {
		soon, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		err := c.AwaitLevel(soon, 0)
		cancel()
		var exits []history.Exit
		if c.Recorder.With(func(h *history.History) { exits = h.Exits }); len(exits) > 0 {
			return fmt.Errorf("%s: %s", exits[0].Node, exits[0].Reason)
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

func (c *Cluster) found() (err error) {
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "jepsen", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Nonce:  membership.Nonce(fsm.Version, []byte(rand.Text())),
		Params: membership.DefaultParameters(),
	}
	g.Params.DumpEvery = SnapshotEntries
	operators, err := newOperators(c.Operators)
	if err != nil {
		return err
	}
	c.Operator, c.Others = operators[0], operators[1:]
	for _, o := range operators {
		g.Operators = append(g.Operators, membership.Operator{ID: o.ID, JWK: o.PublicJWK()})
	}
	for i := range c.Nodes {
		n, err := c.newNode()
		if err != nil {
			return err
		}
		g.Voters = append(g.Voters, membership.Voter{Node: n.ID, Operator: operators[i%len(operators)].ID, Addrs: []string{n.listen}, PBFTKey: n.keys.PBFT.Public().X(), AttestKey: n.keys.Attest})
	}
	for _, o := range operators {
		if err := g.SignBy(o.Key()); err != nil {
			return err
		}
	}
	c.Operator.Cluster = g.Hash()
	for _, n := range c.All() {
		if err := node.Found(n.Dir, g); err != nil {
			return err
		}
		n.become(member)
	}
	return c.Operator.Create(c.operatorFile())
}

// newOperators makes at least one.
func newOperators(n int) (operators []*client.Identity, err error) {
	for name := "operator"; len(operators) < max(n, 1); name = fmt.Sprint("operator-", len(operators)+1) {
		o, err := client.NewIdentity(name)
		if err != nil {
			return nil, err
		}
		operators = append(operators, o)
	}
	return operators, nil
}

// Faulty reports whether the node of this name has been marked with [Node.MarkFaulty].
func (c *Cluster) Faulty(name string) bool {
	return slices.ContainsFunc(c.All(), func(n *Node) bool { return n.Name == name && n.faulty.Load() })
}

func (c *Cluster) operatorFile() string { return filepath.Join(c.workspace.Dir, "operator.json") }

// newNode prepares a host and a data folder with keys.
func (c *Cluster) newNode() (*Node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.newHost()
	err := errors.Join(c.connect(n, n.Port), c.equip(n))
	if err != nil {
		return nil, err
	}
	// The seed fixes the peer ids, whose order decides who leads.
	keySource := mathrand.NewChaCha8(sha256.Sum256(fmt.Append(nil, c.Seed, n.Port)))
	if n.keys, err = node.EnsureKeys(n.Dir, keySource); err != nil {
		return nil, err
	}
	if _, err := node.EnsureAdminToken(n.Dir, c.AdminToken); err != nil {
		return nil, err
	}
	n.ID = n.keys.ID()
	c.Recorder.With(func(h *history.History) { h.IDs[n.ID] = n.Name })
	c.watching.Go(func() { c.watch(n) })
	return n, nil
}

// newHost is called with mu held.
func (c *Cluster) newHost() *Node {
	n := &Node{Port: len(c.nodes) + 1, Host: host.New(), cluster: c}
	n.Name = fmt.Sprint("n", n.Port)
	n.Dir = filepath.Join(c.workspace.Dir, n.Name, "data")
	c.nodes = append(c.nodes, n)
	return n
}

// connect gives a node the address of a port of the switch. Its door is on loopback, at a port that no other node has.
func (c *Cluster) connect(n *Node, as int) error {
	reserved, err := harness.Reserve(func(release func()) { c.releases = append(c.releases, release) })
	if err != nil {
		return err
	}
	n.URL, n.listen = reserved.URL, reserved.Listen
	if c.Missing[Namespaces] == nil {
		link, err := n.Host.Isolate(network.Address(as))
		if err != nil {
			return err
		}
		c.Switch.Attach(n.Port, link)
		n.listen = fmt.Sprintf("/ip4/%s/tcp/%d", network.Address(as), reserved.PeerPort)
	}
	n.door, err = client.New([]string{n.URL}, client.WithHTTP(c.HTTP), client.WithPatience(0))
	return err
}

func (c *Cluster) equip(n *Node) (err error) {
	if c.Missing[Disks] == nil {
		n.Disk, err = host.NewDisk(filepath.Dir(n.Dir))
	}
	if err == nil && c.Missing[Syncs] == nil {
		err = n.Host.WatchSyncs()
	}
	return err
}

func (c *Cluster) dial(ctx context.Context, _, address string) (net.Conn, error) {
	for _, n := range c.All() {
		if n.URL == "http://"+address {
			return n.Host.Dial(ctx, address)
		}
	}
	return nil, fmt.Errorf("no node has a door at %s", address)
}

// All lists the members, and the nodes that are joining or were removed.
func (c *Cluster) All() []*Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// Members lists the voters, running or not.
func (c *Cluster) Members() []*Node {
	return slices.DeleteFunc(c.All(), func(n *Node) bool { return n.stage.Load() != member })
}

// Close kills the nodes and removes their data.
func (c *Cluster) Close() error {
	c.end()
	c.watching.Wait()
	c.HTTP.CloseIdleConnections()
	for _, n := range c.All() {
		n.Kill()
		n.note(history.Usage{LogLines: n.busiestMinute()})
		n.Host.Close()
	}
	c.Switch.Close()
	for _, release := range c.releases {
		release()
	}
	return c.workspace.Remove()
}
