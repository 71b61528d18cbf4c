package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/network"
)

// adversaries can leave a voter's key unable to sign, so a run has only one of them.
var adversaries = group("adversary", []Nemesis{
	{Name: "adversary", Summary: "A voter follows the plan of a seed on every peer protocol.", Needs: cluster.TestBuild, traits: usesFolder | faulty, inject: seeded},
	{Name: "adversary-observer", Summary: "A new observer follows the plan of a seed.", Needs: cluster.TestBuild, traits: everyNode | faulty, inject: seededObserver},
	{Name: "adversary-removed", Summary: "A voter is removed, keeps running, and follows the plan of a seed.", Needs: cluster.TestBuild, traits: usesFolder | faulty, inject: seededRemoved},
	{Name: "twins", Summary: "Two processes share a voter's keys, and the others reach one, the other or neither.", Needs: cluster.Namespaces, traits: usesFolder | faulty, inject: twins},
})

// seeded leaves the episodes that were played in plan.txt, beside the logs.
func seeded(in *injection) (string, error) {
	effect, err := attack(fmt.Sprint("seeded:", in.seed))(in)
	plan, _ := os.ReadFile(filepath.Join(in.node.Dir, "plan")) // none if the node did not run
	in.forged = forgesRaft(string(plan))
	return effect, errors.Join(err, os.WriteFile(filepath.Join(in.LogDir, "plan.txt"), plan, 0o644))
}

// raftEpisode finds the direction, operator and own streams of an episode on Raft's protocols.
var raftEpisode = lazyregexp.New(` (?:raft|notice) (\w+) (\w+) .* streams=(\d+) `)

// forgesRaft reports whether a played plan could send Raft requests that the node's Raft had not made.
func forgesRaft(plan string) bool {
	keepsFrames := []string{"drop", "delay", "repeat", "flood", "stall"}
	return slices.ContainsFunc(raftEpisode.FindAllStringSubmatch(plan, -1), func(e []string) bool {
		direction, operator, streams := e[1], e[2], e[3]
		return streams != "0" || direction != "served" && !slices.Contains(keepsFrames, operator)
	})
}

func seededObserver(in *injection) (_ string, err error) {
	if in.node, err = in.AddObserver(in.ctx); err != nil {
		in.nodes = nil
		return "", err
	}
	in.nodes = []*cluster.Node{in.node}
	in.node.MarkFaulty()
	return seeded(in)
}

func seededRemoved(in *injection) (string, error) {
	if err := os.WriteFile(filepath.Join(in.node.Dir, "stay"), nil, 0o600); err != nil {
		return "", err
	}
	defer func() { in.node.Kill() }() // for good
	if err := in.Remove(in.ctx, in.node); err != nil {
		return "", err
	}
	return seeded(in)
}

// twins assigns each other member to one of the two processes, or to neither, every few seconds.
func twins(in *injection) (string, error) {
	original, others := in.node, in.shuffled()[1:]
	twin, err := in.Twin(original)
	if err != nil {
		return "", err
	}
	defer func() { twin.Kill() }() // for good
	in.nodes = append(in.nodes, twin)
	splits, dropped := 0, 0
	in.repeat(0, func(ctx context.Context) {
		partner := map[int]int{} // the port of the process that each member reaches
		for _, n := range others {
			partner[n.Port] = []int{original.Port, original.Port, twin.Port, twin.Port, 0}[in.random.IntN(5)]
		}
		apart := func(a, b int) bool { return (a == original.Port || a == twin.Port) && partner[b] != a }
		defer in.Switch.Impose(network.Rule{Redirect: twin.Port, Links: func(from, to int) bool { return to == original.Port && partner[from] == twin.Port }})()
		lift := in.Switch.Impose(network.Rule{Loss: 1, Links: func(from, to int) bool { return apart(from, to) || apart(to, from) }})
		cluster.Sleep(ctx, in.millis(1000, 12000))
		splits, dropped = splits+1, dropped+lift()
	})
	return seen(dropped > 0, "%s ran as its twin, in %d partitions", twin.Name, splits), nil
}
