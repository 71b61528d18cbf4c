//go:build byzantine

package virtual

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

// cluster is the voters of a plan, their network and their drives.
type cluster struct {
	t        *testing.T
	plan     Plan
	trace    *trace
	dice     *dice
	network  *memnet.Network
	drives   drives
	root     string // of all directories
	id       string // the genesis hash
	genesis  membership.Genesis
	keyring  keyring
	voters   []*voter // and the spares
	statuses statuses
	work     sync.WaitGroup // all goroutines of the harness
}

// voter is one machine. Voters are numbered by peer id, so voter g leads generation g.
type voter struct {
	index     int
	id        string
	host      netip.Addr
	byzantine bool
	operator  *principal
	agent     *principal
	drive     *drive

	running  atomic.Pointer[process]          // nil: it is down, or starting
	clock    atomic.Pointer[func() time.Time] // nil: it is right
	slowDisk atomic.Int64                     // added to each sync
	slowLink atomic.Int64                     // added to all that it sends or receives
	waiting  atomic.Int64                     // actions that the harness has submitted there
	member   atomic.Bool                      // it has been started
	votes    atomic.Bool                      // in the latest epoch
	lost     atomic.Uint64                    // the last entry that it had when a fault took its state; 0: none has
	reading  atomic.Pointer[time.Time]        // since when a read waits there; nil: none does
	removed  atomic.Bool                      // the operators have begun to remove it
	rebuff   atomic.Pointer[Rebuff]           // that it plays now
}

// process is a node between a start and a stop.
type process struct {
	*node.Node
	ctx context.Context // ends with it
	end context.CancelFunc
}

func (v *voter) String() string { return fmt.Sprintf("voter %d", v.index) }

func (v *voter) now() time.Time {
	if clock := v.clock.Load(); clock != nil {
		return (*clock)()
	}
	return time.Now()
}

func (v *voter) address() string { return fmt.Sprintf("/ip4/%s/tcp/7701", v.host) }

func (v *voter) door() string { return fmt.Sprintf("%s:7700", v.host) }

// found makes the keys, the genesis and the data directories.
func found(t *testing.T, network *memnet.Network, plan Plan, trace *trace) *cluster {
	c := &cluster{t: t, plan: plan, trace: trace, dice: newDice(plan.Seed, "run"), network: network, root: t.TempDir()}
	disk.Watch(c.drives.change)
	keys := map[string]node.Keys{}
	for range plan.Voters + plan.Spares {
		v := &voter{}
		v.drive = c.newDrive(v)
		k, err := node.EnsureKeys(v.drive.dir, c.dice)
		c.must(err)
		v.id, keys[k.ID()], c.voters = k.ID(), k, append(c.voters, v)
	}
	slices.SortFunc(c.voters, func(a, b *voter) int { return strings.Compare(a.id, b.id) })
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "virtual", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Nonce: membership.Nonce(fsm.Version, make([]byte, 24)), Params: membership.DefaultParameters(),
	}
	if plan.Outdated {
		g.Nonce = membership.Nonce(fsm.Version-1, make([]byte, 24))
	}
	if plan.ShortLog {
		g.Params.DumpEvery = shortLog
	}
	for i, v := range c.voters {
		v.index, v.host, v.byzantine = i, netip.AddrFrom4([4]byte{127, 0, 1, byte(i + 1)}), slices.Contains(plan.Byzantine, i)
		v.operator, v.agent = c.newPrincipal(fmt.Sprint("operator", i)), c.newPrincipal(fmt.Sprint("agent", i))
		g.Operators = append(g.Operators, membership.Operator{ID: v.operator.id, JWK: v.operator.key.Public().JWK()})
		trace.name(v.id, v.String())
	}
	for _, v := range c.founders() {
		g.Voters = append(g.Voters, membership.Voter{Node: v.id, Operator: v.operator.id, Addrs: []string{v.address()},
			PBFTKey: keys[v.id].PBFT.Public().X(), AttestKey: keys[v.id].Attest})
	}
	for _, v := range c.voters {
		c.must(g.SignBy(v.operator.key))
	}
	for _, v := range c.founders() {
		c.must(node.Found(v.drive.dir, g))
	}
	c.genesis, c.id = g, g.Hash()
	network.SetDelay(c.linkDelay)
	return c
}

// founders are the voters of the genesis.
func (c *cluster) founders() []*voter {
	if c.plan.Grown {
		return c.voters[:1]
	}
	return c.voters[:c.plan.Voters]
}

func (c *cluster) must(err error) {
	if err != nil {
		c.t.Helper()
		c.t.Fatal(err)
	}
}

func (c *cluster) newDir() string {
	dir, err := os.MkdirTemp(c.root, "")
	c.must(err)
	return dir
}

func (c *cluster) newDrive(v *voter) *drive {
	dir := c.newDir()
	c.must(fakeReserve(dir))
	return c.drives.add(dir, func() time.Duration { return c.dice.upTo(c.plan.Sync) + time.Duration(v.slowDisk.Load()) })
}

// bytesPerSecond is the speed of one write to a link.
const bytesPerSecond = 100 << 20

func (c *cluster) linkDelay(from, to netip.Addr, bytes int) time.Duration {
	delay := c.plan.Latency/2 + c.dice.upTo(c.plan.Latency/2) + time.Duration(bytes)*time.Second/bytesPerSecond
	for _, v := range c.voters {
		if v.host == from || v.host == to {
			delay += time.Duration(v.slowLink.Load())
		}
	}
	return delay
}

// shortLog is how many entries lie between two snapshots with [Plan].ShortLog.
const shortLog = 16

func (c *cluster) config(v *voter) node.Config {
	// An idle leader repeats its commit index, which it announces at once anyway. At the
	// default rate those messages would take most of a run's CPU time.
	timing := raftpath.Timing{CommitTimeout: 400 * time.Millisecond}
	if c.plan.ShortLog {
		timing.SnapshotInterval, timing.SnapshotThreshold, timing.TrailingLogs = time.Second, shortLog, shortLog/2
	}
	cfg := node.Config{
		Dir: v.drive.dir, Listen: []string{v.address()}, Announce: []string{v.address()}, Dialer: c.network.From(v.host),
		Timing: timing, Clock: v.now, Logger: c.trace.logger(v.String()),
	}
	if c.plan.Grown {
		cfg.HTTP = v.door()
	}
	return cfg
}

// start runs a voter from its drive. It takes virtual time.
func (c *cluster) start(v *voter) error {
	c.network.PowerOn(v.host)
	n, err := node.Start(context.Background(), c.config(v))
	if err != nil {
		return err
	}
	p := &process{Node: n}
	p.ctx, p.end = context.WithCancel(context.Background())
	if v.byzantine {
		c.screen(v, p)
	} else {
		c.overhear(v, p)
	}
	v.member.Store(true)
	v.running.Store(p)
	return nil
}

// stop ends a voter in order. It takes virtual time.
func (c *cluster) stop(v *voter) error {
	p := v.running.Swap(nil)
	if p == nil {
		return nil
	}
	p.end()
	return p.Close()
}

// cutPower stops a voter at this instant. Its node cannot be killed, so it is cut off from the
// network and closed, while the voter gets a drive with what was durable.
func (c *cluster) cutPower(v *voter) {
	synctest.Wait()
	p, old := v.running.Swap(nil), v.drive
	v.drive = c.newDrive(v)
	c.must(old.image(v.drive.dir, ""))
	c.network.PowerOff(v.host)
	c.drives.byDir.Delete(old.dir)
	c.trace.mute(v.String())
	p.end()
	c.work.Go(func() {
		_ = p.Close() // nothing of it counts
		_ = os.RemoveAll(old.dir)
	})
}

// honest lists the voters that follow the protocol.
func (c *cluster) honest() []*voter {
	return slices.DeleteFunc(slices.Clone(c.voters), func(v *voter) bool { return v.byzantine })
}

// gateway is the node that operators use: an honest one if there is any.
func (c *cluster) gateway() *voter {
	for _, v := range c.honest() {
		if v.member.Load() && !v.removed.Load() {
			return v
		}
	}
	return c.voters[0]
}

// byID is nil for an unknown peer id.
func (c *cluster) byID(id string) *voter {
	if i := slices.IndexFunc(c.voters, func(v *voter) bool { return v.id == id }); i >= 0 {
		return c.voters[i]
	}
	return nil
}

// leader is the voter that leads the latest Raft group that has a leader, or nil.
func (c *cluster) leader() (leader *voter) {
	var latest raftpath.Group
	for _, v := range c.voters {
		p := v.running.Load()
		if p == nil {
			continue
		}
		path := p.Parts().Path
		g := path.Group()
		if g.Epoch > latest.Epoch || g.Epoch == latest.Epoch && g.Generation > latest.Generation {
			latest, leader = g, nil
		}
		if g.Epoch == latest.Epoch && g.Generation == latest.Generation && (raftpath.Hostile{Path: path}).Leads() {
			leader = v
		}
	}
	return leader
}

// close stops all voters at once, so that none waits for a successor.
func (c *cluster) close() {
	c.trace.close()
	for _, v := range c.voters {
		c.network.PowerOff(v.host)
	}
	for _, v := range c.voters {
		c.work.Go(func() { _ = c.stop(v) }) // its listener is gone
	}
	c.work.Wait()
	for _, v := range c.voters {
		_ = c.stop(v) // it was starting
	}
}
