package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/membership"
)

// Fault is one line of a schedule.
type Fault struct {
	At      time.Duration `yaml:"at"` // after the clients have begun
	For     time.Duration `yaml:"for"`
	Nemesis string        `yaml:"nemesis"`
	Target  string        `yaml:"target,omitempty"` // one of Targets, or a node's name; empty: random
	Seed    uint64        `yaml:"seed,omitempty"`   // fixes all that the nemesis chooses
}

// Injector injects faults into one cluster, several at a time.
type Injector struct {
	cluster *cluster.Cluster
	mu      sync.Mutex
	inUse   map[*cluster.Node]trait // under nil: of the whole cluster
	faulty  int                     // voters, now
}

// NewInjector makes the one injector of a cluster.
func NewInjector(c *cluster.Cluster) *Injector {
	return &Injector{cluster: c, inUse: map[*cluster.Node]trait{}}
}

// injection is a fault under way.
type injection struct {
	*cluster.Cluster
	ctx    context.Context // ends when the fault must give up
	length time.Duration
	seed   uint64
	random *rand.Rand
	node   *cluster.Node   // the target; nil if there is none
	nodes  []*cluster.Node // all that the fault is recorded for
	forged bool            // see history.Fault
}

// skipped is why a fault was left out. It is no failure of the cluster.
type skipped string

func (s skipped) Error() string { return string(s) }

// Inject carries out a fault of a known nemesis now, heals it, and records it. It heals
// early when ctx ends. It errs when the fault could not be healed.
func (j *Injector) Inject(ctx context.Context, f Fault) (history.Fault, error) {
	n, _ := Find(f.Nemesis)
	in := &injection{Cluster: j.cluster, ctx: ctx, length: f.For, seed: f.Seed, random: rand.New(rand.NewPCG(f.Seed, 0))}
	release, err := j.prepare(in, n, f.Target)
	record := history.Fault{Nemesis: n.Name, Summary: n.Summary, Target: f.Target, Start: in.Recorder.Now()}
	if err == nil {
		if n.traits&faulty != 0 && in.node != nil {
			in.node.MarkFaulty()
		}
		record.Effect, err = n.inject(in)
		record.Forged = in.forged
		release()
	}
	if why := skipped(""); errors.As(err, &why) {
		record.Skipped, err = string(why), nil
	} else {
		record.Nodes, record.Fatal, record.Faulty = names(in.nodes), n.traits&fatal != 0, n.traits&faulty != 0
	}
	in.record(&record)
	return record, err
}

// record adds a fault that ends now to the history.
func (in *injection) record(f *history.Fault) {
	f.End = in.Recorder.Now()
	in.Recorder.With(func(h *history.History) { h.Faults = append(h.Faults, *f) })
}

// prepare finds the target and reserves what the nemesis uses.
func (j *Injector) prepare(in *injection, n Nemesis, target string) (release func(), err error) {
	if err := in.Missing[n.Needs]; err != nil {
		return nil, skipped(fmt.Sprintf("it needs %s: %v", n.Needs, err))
	}
	if in.nodes = in.shuffled(); n.Targeted() {
		if in.node, err = in.aim(target); err != nil {
			return nil, err
		}
		in.nodes = []*cluster.Node{in.node}
	}
	return j.reserve(n, in.nodes, in.Members)
}

// reserve takes what a nemesis uses of these nodes and of the cluster, or nothing.
func (j *Injector) reserve(n Nemesis, nodes []*cluster.Node, current func() []*cluster.Node) (release func(), err error) {
	wanted, faults := map[*cluster.Node]trait{nil: n.traits & usesVoters}, 0
	for _, node := range nodes {
		wanted[node] = n.traits & nodeResources
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	members := current()
	blocked := n.traits&usesVoters != 0 && (j.faulty > 0 || j.inUse[nil] != 0)
	if n.traits&faulty != 0 {
		if len(members) < 4 {
			return nil, skipped("fewer than four voters tolerate no faulty one")
		}
		wanted[nil], faults = 0, 1
		blocked = j.faulty >= membership.Faults(len(members)) || j.inUse[nil] != 0
	}
	for node, resources := range wanted {
		if blocked || j.inUse[node]&resources != 0 || node != nil && !slices.Contains(members, node) {
			return nil, skipped("another fault is in its way")
		}
	}
	for node, resources := range wanted {
		j.inUse[node] |= resources
	}
	j.faulty += faults
	return func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.faulty -= faults
		for node, resources := range wanted {
			j.inUse[node] &^= resources
		}
	}, nil
}

// wait lets the fault last.
func (in *injection) wait() { cluster.Sleep(in.ctx, in.length) }

// repeat lets the fault last, and calls f again and again with a pause between.
func (in *injection) repeat(pause time.Duration, f func(context.Context)) {
	ctx, cancel := context.WithTimeout(in.ctx, in.length)
	defer cancel()
	for f(ctx); cluster.Sleep(ctx, pause); {
		f(ctx)
	}
}

// await reports whether a condition comes to hold within a time.
func (in *injection) await(limit time.Duration, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(in.ctx, limit)
	defer cancel()
	for !holds() {
		if !cluster.Sleep(ctx, 10*time.Millisecond) {
			return false
		}
	}
	return true
}

// millis draws a duration of whole milliseconds.
func (in *injection) millis(from, to int) time.Duration {
	return time.Duration(from+in.random.IntN(to-from+1)) * time.Millisecond
}

// shuffled lists the members in a random order, the target first.
func (in *injection) shuffled() []*cluster.Node {
	nodes := slices.DeleteFunc(in.Members(), func(n *cluster.Node) bool { return n == in.node })
	in.random.Shuffle(len(nodes), func(a, b int) { nodes[a], nodes[b] = nodes[b], nodes[a] })
	if in.node != nil {
		nodes = slices.Insert(nodes, 0, in.node)
	}
	return nodes
}

func names(nodes []*cluster.Node) (list []string) {
	for _, n := range nodes {
		list = append(list, n.Name)
	}
	return list
}

// seen describes an effect if it was observed.
func seen(observed bool, format string, args ...any) string {
	if !observed {
		return ""
	}
	return fmt.Sprintf(format, args...)
}
