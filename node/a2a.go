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

// serveRounds adds the skill deliberation/v1 to the routes. It shares POST /a2a
// with Coalitions: the bearer token tells which of them a call is for.
func (n *Node) serveRounds(routes door.Routes) error {
	agent := rounds.New(rounds.Config{Cluster: n.cluster, Backend: n, Tokens: n.tokens, Changes: &n.changes, Read: n.readMachine, Attested: n.settled})
	server, err := n.serveTasks(tasks.Config{Agent: agent, PushDir: n.cfg.path(pushDir), PushPolicy: outbound.Policy{Networks: n.cfg.WebhookNetworks}})
	if err != nil {
		return fmt.Errorf("%s: %w", pushDir, err)
	}
	var kit *tasks.Server
	if n.cfg.A2ATestKit {
		if kit, err = n.serveTasks(tasks.Config{Agent: new(tck.Agent), MaxEach: 512, PushPolicy: outbound.Policy{Private: true}}); err != nil {
			return err
		}
	}
	byToken := func(otherwise http.Handler) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			switch header := r.Header.Get("Authorization"); {
			case header == "" && kit != nil:
				kit.ServeHTTP(w, r)
			case header == "" || hosted.Recognizes(header):
				server.ServeHTTP(w, r)
			default:
				otherwise.ServeHTTP(w, r)
			}
		}
	}
	coalitions := routes["POST "+tasks.Path]
	for _, slash := range []string{"", "/{$}"} {
		routes["POST "+tasks.Path+slash] = byToken(coalitions)
		routes["POST "+tasks.LegacyPath+slash] = byToken(server)
	}
	routes[tasks.RESTPath+"/"] = byToken(server)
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

// readMachine is a principal's read of one machine's state.
func (n *Node) readMachine(ctx context.Context, principal, name string, stale bool, f func(machine.Tx, machine.Ctx) error) error {
	return n.read(ctx, principal, stale, func(tx machine.Tx) error {
		own, at, err := n.fsm.View(tx, name)
		if err != nil {
			return err
		}
		return f(own, at)
	})
}
