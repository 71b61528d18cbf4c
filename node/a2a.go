// One A2A endpoint serves both rounds and Coalitions. The caller's token decides which.

package node

import (
	"fmt"
	"net/http"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tck"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/outbound"
)

// pushDir holds the active A2A push configurations, in the data folder.
const pushDir = "a2a-push"

// mountA2A adds the A2A server to the routes. A principal's token reaches the skill
// deliberation/v1, and any other token the Coalition host.
func mountA2A(m mount, routes door.Routes, agent tasks.Agent, coalitions *tasks.Extension) error {
	coalitions.Claims = func(header string) bool { return header != "" && !hosted.Recognizes(header) }
	server, err := serveTasks(m, tasks.Config{
		Agent: agent, Extension: coalitions, PushDir: m.cfg.path(pushDir),
		PushPolicy: outbound.Policy{Networks: m.cfg.WebhookNetworks},
	})
	if err != nil {
		return fmt.Errorf("%s: %w", pushDir, err)
	}
	var kit *tasks.Server
	if m.cfg.A2ATestKit {
		cfg := tasks.Config{Agent: new(tck.Agent), MaxEach: 512, PushPolicy: outbound.Policy{Private: true}}
		if kit, err = serveTasks(m, cfg); err != nil {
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

func serveTasks(m mount, cfg tasks.Config) (*tasks.Server, error) {
	cfg.Log, cfg.OnCall = m.log, m.onCall
	server, err := tasks.New(m.life.Context(), cfg)
	if err == nil {
		m.life.Go(server.Wait)
	}
	return server, err
}
