package nemesis

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/pbft"
)

// Target is a way to choose the node that a fault hits, at the moment it does.
type Target struct {
	Name    string `json:"name"`
	Summary string `json:"summary"`
	find    func(*injection) (*cluster.Node, error)
}

// Targets are all there are.
var Targets = []Target{
	{"random", "Any member.", anyMember},
	{"leader", "The Raft leader.", leader},
	{"follower", "A member that is not the Raft leader.", follower},
	{"correct", "A member that was never faulty: the leader, if it is one.", correct},
	{"primary", "The PBFT primary of a contested round that is about to freeze.", primary(0, false)},
	{"next-primary", "The primary of such a round after one view change.", primary(1, false)},
	{"leader-primary", "The leader, once it is also the primary of such a round.", primary(0, true)},
	{"catching-up", "A follower that was kept down until the log was cut, while it fetches a snapshot.", catchingUp},
}

// searchLimit bounds the wait for a node to take on a role.
const searchLimit = 8 * time.Second

func (in *injection) aim(target string) (*cluster.Node, error) {
	if target == "" {
		return anyMember(in)
	}
	for _, t := range Targets {
		if t.Name == target {
			return t.find(in)
		}
	}
	for _, n := range in.Members() {
		if n.Name == target {
			return n, nil
		}
	}
	return nil, skipped(target + " is no member")
}

func anyMember(in *injection) (*cluster.Node, error) { return in.shuffled()[0], nil }

func leader(in *injection) (n *cluster.Node, err error) {
	if !in.await(searchLimit, func() bool { n = in.Leader(); return n != nil }) {
		return nil, skipped("nobody leads")
	}
	return n, nil
}

func follower(in *injection) (*cluster.Node, error) {
	leads, err := leader(in)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(in.nodes, func(n *cluster.Node) bool { return n == leads })[0], nil // they are shuffled
}

func correct(in *injection) (*cluster.Node, error) {
	for _, n := range append([]*cluster.Node{in.Leader()}, in.nodes...) {
		if n != nil && !in.Faulty(n.Name) {
			return n, nil
		}
	}
	return nil, skipped("every member has been faulty")
}

// primary waits for a round to turn out contested. Each round has primaries of its own.
func primary(view uint64, mustLead bool) func(*injection) (*cluster.Node, error) {
	return func(in *injection) (*cluster.Node, error) {
		at, err := leader(in)
		if err != nil {
			return nil, err
		}
		c, err := client.New([]string{at.URL}, client.As(in.Operator), client.WithHTTP(in.HTTP), client.Ordered())
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(in.ctx, searchLimit)
		defer cancel()
		for event, err := range c.OrderedEvents(ctx, nil, false) {
			if err != nil || event.Type != "deliberatic.prepared" {
				continue
			}
			if st, err := at.Status(ctx); err == nil && len(st.Voters) > 0 {
				round := deliberatic.FrozenRound{Round: event.Subject, Freeze: deliberatic.Freeze{Epoch: st.Epoch}} // an instance names generation 0
				id := st.Voters[pbft.Primary(deliberatic.Instance(st.ClusterID, round).Key(), view, len(st.Voters))]
				if n := in.member(id); n != nil && (!mustLead || id == st.Leader) {
					return n, nil
				}
			}
		}
		return nil, skipped("no such contested round came")
	}
}

func (in *injection) member(id string) *cluster.Node {
	for _, n := range in.Members() {
		if n.ID == id {
			return n
		}
	}
	return nil
}

func catchingUp(in *injection) (*cluster.Node, error) {
	nodes := in.shuffled()
	if nodes[0] == in.Leader() {
		nodes = nodes[1:]
	}
	outage := history.Fault{Nemesis: "fall-behind", Nodes: names(nodes[:1]), Start: in.Recorder.Now()}
	outage.Effect = in.fallBehind(nodes[0])
	if in.record(&outage); outage.Effect == "" {
		return nil, skipped(nodes[0].Name + " was down, but did not need a snapshot")
	}
	return nodes[0], nil
}

// fallBehind keeps a node down until the leader has cut its log, and returns as soon
// as the node then begins to fetch a snapshot.
func (in *injection) fallBehind(n *cluster.Node) (effect string) {
	before, err := n.Status(in.ctx)
	if err != nil {
		return ""
	}
	revive := n.Kill()
	in.await(2*searchLimit, func() bool {
		cluster.Sleep(in.ctx, 200*time.Millisecond)
		at := in.Leader()
		if at == nil {
			return false
		}
		st, err := at.Status(in.ctx)
		// The log is kept back to the last dump of the state, and those get rarer as it grows.
		return err == nil && st.AppliedIndex > before.AppliedIndex+4*cluster.SnapshotEntries+st.DecisionLog.Size/8
	})
	logged := n.Logged()
	revive()
	return seen(in.await(2*searchLimit, func() bool { return strings.Contains(logged(), `"catching up"`) }), "it began to fetch a snapshot")
}
