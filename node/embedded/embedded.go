// Package embedded runs a whole cluster in one process: real libp2p, real
// Raft, real bbolt, separate data folders. It serves `deliberd dev`, tests
// and benchmarks; a cluster that must survive the loss of a machine runs one
// process a node instead.
package embedded

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

// OperatorID is the one operator of an embedded cluster.
const OperatorID = "operator"

// MaxNodes bounds an embedded cluster.
const MaxNodes = 31

// Config starts an embedded cluster.
type Config struct {
	Nodes int    // 1 to MaxNodes; 0: 4
	Dir   string // data folder; founded if empty, continued if not
	// HTTP is the first node's doors, host:port; the others take the ports
	// above. Port 0 lets every node take a free one.
	HTTP    string
	Timing  raftpath.Timing
	BFTTick time.Duration
	Logger  *slog.Logger
	Params  membership.Parameters // of the genesis; zero: the defaults
	// Tune changes one node's configuration before it starts; may be nil.
	Tune func(i int, c *node.Config)
}

// Cluster is a running embedded cluster.
type Cluster struct {
	cfg      Config
	plan     plan
	operator *client.Identity
	ports    []io.Closer // reservations, so that no other cluster takes a port while its node is down
	// founders holds the configurations that founding has tuned, until the nodes start with them.
	founders map[int]node.Config

	mu    sync.Mutex
	nodes []*node.Node // nil: killed
}

// plan is what a folder remembers: where each node listens.
type plan struct {
	Nodes []planned `json:"nodes"`
}

type planned struct {
	Listen string `json:"listen"`
	HTTP   string `json:"http"`
}

const (
	planFile     = "cluster.json"
	genesisFile  = "genesis.json" // in a node's directory
	keysFolder   = "keys"         // identity files: who may act
	operatorFile = keysFolder + "/operator.json"
)

// Start founds the cluster of an empty folder, or continues the one that is
// there, and waits until every node is ready.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if cfg.Nodes == 0 {
		cfg.Nodes = 4
	}
	if cfg.Nodes < 1 || cfg.Nodes > MaxNodes {
		return nil, machine.Refuse(machine.CodeOutOfRange, fmt.Sprintf("choose 1 to %d nodes", MaxNodes), "a cluster of %d nodes", cfg.Nodes)
	}
	if cfg.Params == (membership.Parameters{}) {
		cfg.Params = membership.DefaultParameters()
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	c := &Cluster{cfg: cfg}
	if err := c.load(); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.nodes = make([]*node.Node, len(c.plan.Nodes))
	if err := c.startAll(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	if err := c.WaitReady(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// mostInOrder is the largest cluster whose nodes start one after the other. In a larger one, those that run would
// keep the machine busy with looking for the rest.
const mostInOrder = 7

// startAll starts the nodes in order. A node that has to migrate waits for the others,
// so it starts in the background.
func (c *Cluster) startAll(ctx context.Context) error {
	starting, ctx := errgroup.WithContext(ctx)
	for i := range c.nodes {
		cfg, err := c.configure(i)
		if err == nil {
			if old, _ := migrate.Needed(cfg.Dir); old || len(c.nodes) > mostInOrder { // node.Start reports an error
				starting.Go(func() error { return c.start(ctx, i, cfg) })
				continue
			}
			err = c.start(ctx, i, cfg)
		}
		if err != nil {
			starting.Go(func() error { return err }) // stops the others
			break
		}
	}
	return starting.Wait()
}

// load reads the folder's plan and operator, or founds a cluster in it.
func (c *Cluster) load() error {
	raw, err := os.ReadFile(filepath.Join(c.cfg.Dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		return c.found()
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(raw, &c.plan); err != nil {
		return fmt.Errorf("%s: %w", planFile, err)
	}
	c.operator, err = client.ReadIdentity(filepath.Join(c.cfg.Dir, operatorFile))
	return err
}

// checkDoors refuses, before anything is written, doors at ports that are taken: the
// plan would keep them.
func (c *Cluster) checkDoors() error {
	for i := range c.cfg.Nodes {
		addr, err := c.httpOf(i)
		if err != nil || addr == "" {
			return err
		}
		l, err := door.Listen(door.Config{Addr: addr, Insecure: true})
		if err != nil {
			return err
		}
		defer l.Close()
	}
	return nil
}

// found makes keys, a genesis signed by the one operator, and the plan, which
// is written last: a folder without it is founded again from scratch.
func (c *Cluster) found() error {
	if err := c.checkDoors(); err != nil {
		return err
	}
	if err := os.MkdirAll(c.KeysDir(), 0o700); err != nil {
		return err
	}
	operator, err := client.NewIdentity(OperatorID)
	if err != nil {
		return err
	}
	g, err := c.genesis(operator)
	if err != nil {
		return err
	}
	if err := c.install(g, operator, fsm.Version); err != nil {
		return err
	}
	// Tune may read the genesis, and may also lower the version that the genesis must name.
	if version := c.tuneFounders(); version < fsm.Version {
		for i := range c.plan.Nodes {
			if err := os.Remove(filepath.Join(c.nodeDir(i), genesisFile)); err != nil {
				return err
			}
		}
		if err := c.install(g, operator, version); err != nil {
			return err
		}
	}
	text, err := json.MarshalIndent(c.plan, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.cfg.Dir, planFile), append(text, '\n'), 0o600)
}

// install signs the genesis for a state-machine version, and writes it to the planned nodes
// and its hash to the operator's identity file.
func (c *Cluster) install(g membership.Genesis, operator *client.Identity, version uint64) error {
	var nonce [24]byte
	rand.Read(nonce[:]) // never fails
	g.Nonce = membership.Nonce(version, nonce[:])
	if err := g.SignBy(operator.Key()); err != nil {
		return err
	}
	for i := range c.plan.Nodes {
		if err := node.Found(c.nodeDir(i), g); err != nil {
			return err
		}
	}
	c.operator = client.IdentityOf(g.Hash(), OperatorID, operator.Key())
	return c.operator.Replace(filepath.Join(c.cfg.Dir, operatorFile))
}

// genesis plans the nodes and makes their keys. The result lacks its nonce and signature.
func (c *Cluster) genesis(operator *client.Identity) (membership.Genesis, error) {
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "embedded cluster", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Operators: []membership.Operator{{ID: OperatorID, JWK: operator.PublicJWK()}},
		Params:    c.cfg.Params,
	}
	for i := range c.cfg.Nodes {
		keys, err := node.EnsureKeys(c.nodeDir(i), rand.Reader)
		if err != nil {
			return g, err
		}
		http, err := c.httpOf(i)
		if err != nil {
			return g, err
		}
		port, reservation, err := freeport.Reserve()
		if err != nil {
			return g, err
		}
		c.ports = append(c.ports, reservation)
		listen := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", port)
		c.plan.Nodes = append(c.plan.Nodes, planned{Listen: listen, HTTP: http})
		g.Voters = append(g.Voters, membership.Voter{Node: keys.ID(), Operator: OperatorID, Addrs: []string{listen},
			PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest})
	}
	return g, nil
}

// tuneFounders tunes the planned nodes, and returns the version at which their cluster starts:
// this build's, unless the program supports only an earlier one ([node.Config.Speaks]).
func (c *Cluster) tuneFounders() (version uint64) {
	version, c.founders = fsm.Version, map[int]node.Config{}
	for i := range c.plan.Nodes {
		cfg := c.tuned(i)
		c.founders[i] = cfg
		if cfg.Speaks >= feature.OldestServed { // a lower value is the default, or one that the node refuses
			version = min(version, cfg.Speaks)
		}
	}
	return version
}

// httpOf is the doors' address of node i.
func (c *Cluster) httpOf(i int) (string, error) {
	if c.cfg.HTTP == "" {
		return "", nil
	}
	host, port, err := net.SplitHostPort(c.cfg.HTTP)
	if err != nil {
		return "", machine.Refuse(machine.CodeMalformed, "write it like 127.0.0.1:7700", "no host:port: %q", c.cfg.HTTP)
	}
	first, err := strconv.Atoi(port)
	if err != nil || first < 0 || first+i > 65535 {
		return "", machine.Refuse(machine.CodeOutOfRange, "choose a port up to 65535", "port %q", port)
	}
	if first > 0 {
		first += i
	}
	return net.JoinHostPort(host, strconv.Itoa(first)), nil
}

func (c *Cluster) nodeDir(i int) string { return filepath.Join(c.cfg.Dir, fmt.Sprintf("node%d", i+1)) }

// KeysDir is the folder of identity files: the operator's, and whom the caller adds.
func (c *Cluster) KeysDir() string { return filepath.Join(c.cfg.Dir, keysFolder) }

// AdminToken is the bearer token for the /admin routes of all nodes.
func (c *Cluster) AdminToken() (string, error) { return node.EnsureAdminToken(c.cfg.Dir, "") }

// Operator is the cluster's one operator.
func (c *Cluster) Operator() *client.Identity { return c.operator }

// Len is the number of nodes, killed ones too.
func (c *Cluster) Len() int { return len(c.nodes) }

// Node is node i, nil while it is killed.
func (c *Cluster) Node(i int) *node.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[i]
}

// URLs are the doors of the living nodes.
func (c *Cluster) URLs() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var urls []string
	for _, n := range c.nodes {
		if n != nil && n.URL() != "" {
			urls = append(urls, n.URL())
		}
	}
	return urls
}

// Client speaks to all living nodes as one principal.
func (c *Cluster) Client(me *client.Identity) (*client.Client, error) {
	return client.New(c.URLs(), client.As(me))
}

// Kill stops node i; its folder stays.
func (c *Cluster) Kill(i int) error {
	n, err := c.at(i)
	if err != nil || n == nil {
		return err
	}
	c.mu.Lock()
	c.nodes[i] = nil
	c.mu.Unlock()
	return n.Close()
}

// thisMachine is where webhooks of an embedded cluster may be, besides public addresses.
var thisMachine = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}

// Revive starts node i if it is not running.
func (c *Cluster) Revive(ctx context.Context, i int) error {
	running, err := c.at(i)
	if err != nil || running != nil {
		return err
	}
	cfg, err := c.configure(i)
	if err != nil {
		return err
	}
	return c.start(ctx, i, cfg)
}

func (c *Cluster) tuned(i int) node.Config {
	p := c.plan.Nodes[i]
	cfg := node.Config{Dir: c.nodeDir(i), Listen: []string{p.Listen}, HTTP: p.HTTP, Timing: c.cfg.Timing, BFTTick: c.cfg.BFTTick, Logger: c.cfg.Logger, PrivateAgents: true, WebhookNetworks: thisMachine}
	if c.cfg.Tune != nil {
		c.cfg.Tune(i, &cfg)
	}
	return cfg
}

func (c *Cluster) configure(i int) (node.Config, error) {
	cfg, founder := c.founders[i]
	if founder {
		delete(c.founders, i)
	} else {
		cfg = c.tuned(i)
	}
	if first, _ := c.at(0); first != nil { // members of Coalitions know the cluster by it
		cfg.PublicURL = first.URL()
	}
	if cfg.HTTP == "" {
		return cfg, nil
	}
	token, err := c.AdminToken()
	if err == nil {
		_, err = node.EnsureAdminToken(cfg.Dir, token)
	}
	return cfg, err
}

func (c *Cluster) start(ctx context.Context, i int, cfg node.Config) error {
	n, err := node.Start(ctx, cfg)
	if err != nil {
		return fmt.Errorf("node %d: %w", i+1, err)
	}
	c.mu.Lock()
	c.nodes[i] = n
	c.mu.Unlock()
	return nil
}

func (c *Cluster) at(i int) (*node.Node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i < 0 || i >= len(c.nodes) {
		return nil, machine.Refuse(machine.CodeNotFound, fmt.Sprintf("choose 1 to %d", len(c.nodes)), "there is no node %d", i+1)
	}
	return c.nodes[i], nil
}

// WaitReady waits until every living node has a leader and is caught up.
func (c *Cluster) WaitReady(ctx context.Context) error {
	for i := range c.nodes {
		if err := c.waitReady(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) waitReady(ctx context.Context, i int) error {
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for {
		n := c.Node(i)
		if n == nil {
			return nil
		}
		if st, err := n.Status(ctx); err == nil && st.Ready {
			return nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("node %d is not ready: %w", i+1, ctx.Err())
		}
	}
}

// Leader is the index of the node that leads, or -1.
func (c *Cluster) Leader(ctx context.Context) int {
	for i := range c.nodes {
		if n := c.Node(i); n != nil {
			if st, err := n.Status(ctx); err == nil && st.Role == string(raftpath.Leader) {
				return i
			}
		}
	}
	return -1
}

// Agree waits until all living nodes have the same decision log, and returns
// its head.
func (c *Cluster) Agree(ctx context.Context) (size uint64, root string, err error) {
	poll := time.NewTicker(5 * time.Millisecond)
	defer poll.Stop()
	for {
		if size, root, ok := c.sameHead(ctx); ok {
			return size, root, nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return 0, "", fmt.Errorf("the nodes do not agree: %w", ctx.Err())
		}
	}
}

func (c *Cluster) sameHead(ctx context.Context) (size uint64, root string, ok bool) {
	for i := range c.nodes {
		n := c.Node(i)
		if n == nil {
			continue
		}
		st, err := n.Status(ctx)
		if err != nil || root != "" && root != st.DecisionLog.Root {
			return 0, "", false
		}
		size, root = st.DecisionLog.Size, st.DecisionLog.Root
	}
	return size, root, root != ""
}

// Close stops all nodes, the leader last: it would otherwise hand over to nodes that
// stop next, and wait for an election that too few are left to hold.
func (c *Cluster) Close() error {
	for _, reservation := range c.ports {
		defer reservation.Close()
	}
	first := c.Leader(context.Background()) + 1
	var errs []error
	for i := range c.nodes {
		errs = append(errs, c.Kill((first+i)%len(c.nodes)))
	}
	return errors.Join(errs...)
}
