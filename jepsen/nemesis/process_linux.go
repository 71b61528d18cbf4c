package nemesis

import (
	"context"
	"strings"
	"time"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

var processFaults = []Nemesis{
	{Name: "kill", Summary: "A node is killed with SIGKILL, and restarted.", inject: ended((*cluster.Node).Kill)},
	{Name: "stop", Summary: "A node is stopped with SIGTERM, and restarted.", inject: ended((*cluster.Node).Stop)},
	{Name: "pause", Summary: "A node is frozen with SIGSTOP, and resumed.", inject: pause},
	{Name: "kill-all", Summary: "All nodes are killed, and restart one by one in any order.", traits: everyNode, inject: ended((*cluster.Node).Kill)},
	{Name: "fall-behind", Summary: "A node is down until the others have cut their logs, and catches up by snapshot.", inject: func(in *injection) (string, error) {
		return in.fallBehind(in.node), nil
	}},
}

func ended(end func(*cluster.Node) func()) func(*injection) (string, error) {
	return func(in *injection) (string, error) {
		running, revive := in.takeDown(end)
		revive()
		return seen(len(running) > 0, "ended and restarted %s", strings.Join(running, ", then ")), nil
	}
}

// takeDown ends the fault's nodes, and names those that were running. revive lets the
// fault last, and restarts them evenly over that time.
func (in *injection) takeDown(end func(*cluster.Node) func()) (running []string, revive func()) {
	var restarts []func()
	for _, n := range in.nodes {
		pid := n.PID()
		if restarts = append(restarts, end(n)); pid != 0 && n.PID() == 0 {
			running = append(running, n.Name)
		}
	}
	return running, func() {
		for _, restart := range restarts {
			cluster.Sleep(in.ctx, in.length/time.Duration(len(restarts)))
			restart()
		}
	}
}

func pause(in *injection) (string, error) {
	defer in.node.Pause()()
	answered := false
	in.repeat(100*time.Millisecond, func(ctx context.Context) {
		_, err := in.node.Status(ctx)
		answered = err == nil
	})
	return seen(!answered && in.node.PID() != 0, "its process did not answer"), nil
}
