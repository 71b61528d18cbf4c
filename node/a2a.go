package node

import (
	"context"
	"fmt"
	"net/http"

	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tck"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/machine"
)

// pushDir holds the active A2A push configurations, in the data folder.
const pushDir = "a2a-push"

// serveA2A adds the A2A server to the routes. A principal's token reaches the skill
// deliberation/v1, and any other token the Coalition host.
func (n *Node) serveA2A(routes door.Routes, coalitions *tasks.Extension) error {
	coalitions.Claims = func(header string) bool { return header != "" && !hosted.Recognizes(header) }
	agent := rounds.New(rounds.Config{Cluster: n.cluster, Backend: n, Tokens: n.tokens, Changes: &n.changes, Read: n.readMachine, Attested: n.attestation.settled})
	server, err := n.serveTasks(tasks.Config{Agent: agent, Extension: coalitions, PushDir: n.cfg.path(pushDir), PushPolicy: outbound.Policy{Networks: n.cfg.WebhookNetworks}})
	if err != nil {
		return fmt.Errorf("%s: %w", pushDir, err)
	}
	var kit *tasks.Server
	if n.cfg.A2ATestKit {
		if kit, err = n.serveTasks(tasks.Config{Agent: new(tck.Agent), MaxEach: 512, PushPolicy: outbound.Policy{Private: true}}); err != nil {
			return err
		}
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if kit != nil && r.Header.Get("Authorization") == "" {
			kit.ServeHTTP(w, r)
			return
		}
		server.ServeHTTP(w, r)
	})
	for _, slash := range []string{"", "/{$}"} {
		routes["POST "+tasks.Path+slash] = handler
		routes["POST "+tasks.LegacyPath+slash] = handler
	}
	routes[tasks.RESTPath+"/"] = handler
	return nil
}

func (n *Node) serveTasks(cfg tasks.Config) (*tasks.Server, error) {
	cfg.Log, cfg.OnCall = n.log, n.metrics.Call
	server, err := tasks.New(n.ctx, cfg)
	if err == nil {
		n.wg.Go(server.Wait)
	}
	return server, err
}

// readMachine is a principal's read of one machine's attested state. A stale read
// includes all that this node has applied: watchers are woken when an entry is applied.
func (n *Node) readMachine(ctx context.Context, principal, name string, stale bool, f func(machine.Tx, machine.Ctx) error) error {
	if stale {
		if err := n.settle(ctx); err != nil {
			return err
		}
	}
	return n.reads.read(ctx, principal, stale, func(tx machine.Tx) error {
		own, at, err := n.fsm.View(tx, name)
		if err != nil {
			return err
		}
		return f(own, at)
	})
}
