package nemesis

import (
	"context"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/network"
)

// shape says whether packets from a to b are dropped, among n nodes of which the target is 0.
type shape func(a, b, n int) bool

func alone(a, b, _ int) bool      { return a == 0 || b == 0 }
func inMinority(a, b, n int) bool { return (a < n/2) != (b < n/2) }
func inMajority(a, b, n int) bool { return (a <= n/2) != (b <= n/2) }
func bridge(a, b, n int) bool     { return a != 0 && b != 0 && inMajority(a, b, n) }
func mute(a, _, _ int) bool       { return a == 0 }
func deaf(_, b, _ int) bool       { return b == 0 }

// ring lets each node reach its nearest neighbours, as few as make a majority.
func ring(a, b, n int) bool { return min((a-b+n)%n, (b-a+n)%n) > (n/2+1)/2 }

var partitions = []Nemesis{
	partition("isolate", "A node is alone.", alone),
	partition("minority", "A node is on a side without a majority; of an even number, neither side has one.", inMinority),
	partition("majority", "A node is on the side that has the smallest possible majority.", inMajority),
	partition("ring", "Every node reaches a majority, but no two the same one.", ring),
	partition("bridge", "Two sides share one node, which reaches both.", bridge),
	partition("one-way-out", "What a node sends is lost.", mute),
	partition("one-way-in", "What is sent to a node is lost.", deaf),
	{Name: "flap", Summary: "A node is cut off and connected again, over and over.", Needs: cluster.Namespaces, inject: flap},
	{Name: "cut-raft", Summary: "A node exchanges no Raft messages; PBFT goes on.", Needs: cluster.TestBuild, traits: usesFolder, inject: attack("cut-raft")},
	{Name: "cut-pbft", Summary: "A node exchanges no PBFT votes or attestations; Raft goes on.", Needs: cluster.TestBuild, traits: usesFolder, inject: attack("cut-pbft")},
}

func partition(name, summary string, s shape) Nemesis {
	return Nemesis{Name: name, Summary: summary, Needs: cluster.Namespaces, inject: func(in *injection) (string, error) {
		order := in.shuffled()
		lift := in.Switch.Impose(network.Rule{Links: links(order, s), Loss: 1})
		in.wait()
		dropped := lift()
		return seen(dropped > 0, "%d packets dropped, with the nodes in the order %v", dropped, names(order)), nil
	}}
}

// links applies a shape to nodes. One that joins later stands with the last of them.
func links(order []*cluster.Node, s shape) func(from, to int) bool {
	place := func(port int) int {
		return (slices.IndexFunc(order, func(n *cluster.Node) bool { return n.Port == port }) + len(order)) % len(order)
	}
	return func(from, to int) bool { return s(place(from), place(to), len(order)) }
}

func flap(in *injection) (string, error) {
	period, cuts, dropped := in.millis(100, 900), 0, 0
	in.repeat(period, func(ctx context.Context) {
		lift := in.Switch.Impose(network.Rule{Links: links(in.shuffled(), alone), Loss: 1})
		cluster.Sleep(ctx, period)
		cuts, dropped = cuts+1, dropped+lift()
	})
	return seen(dropped > 0, "%d packets dropped in %d cuts of %v", dropped, cuts, period), nil
}

var packetFaults = []Nemesis{
	impairment("delay", "A node's packets take 20 to 300 ms each way.", func(in *injection, r *network.Rule) string {
		r.Delay = in.millis(20, 300)
		return fmt.Sprint("delayed by ", r.Delay)
	}),
	impairment("jitter", "The delay of a node's packets varies by 20 to 300 ms.", func(in *injection, r *network.Rule) string {
		r.Jitter = in.millis(20, 300)
		return fmt.Sprint("delayed by up to ", r.Jitter)
	}),
	impairment("loss", "10 to 40% of a node's packets are lost.", func(in *injection, r *network.Rule) string {
		r.Loss = in.share()
		return "dropped"
	}),
	impairment("duplicate", "10 to 40% of a node's packets arrive twice.", func(in *injection, r *network.Rule) string {
		r.Duplicate = in.share()
		return "duplicated"
	}),
	impairment("reorder", "10 to 40% of a node's packets are overtaken.", func(in *injection, r *network.Rule) string {
		r.Reorder = in.share()
		return "held back"
	}),
	impairment("rate", "A node's links carry 10 to 100 kB a second.", func(in *injection, r *network.Rule) string {
		r.Rate = 1000 * (10 + in.random.IntN(91))
		return fmt.Sprintf("sent at %d kB/s", r.Rate/1000)
	}),
	impairment("reset", "A node's connections are reset at any point, again and again.", func(in *injection, r *network.Rule) string {
		r.Reset = in.share() / 5
		return "answered by a TCP reset"
	}),
}

func (in *injection) share() float64 { return 0.1 + 0.3*in.random.Float64() }

func impairment(name, summary string, set func(*injection, *network.Rule) (what string)) Nemesis {
	return Nemesis{Name: name, Summary: summary, Needs: cluster.Namespaces, inject: func(in *injection) (string, error) {
		rule := network.Rule{Links: links(in.shuffled(), alone)}
		what := set(in, &rule)
		lift := in.Switch.Impose(rule)
		in.wait()
		affected := lift()
		return seen(affected > 0, "%d packets %s", affected, what), nil
	}}
}
