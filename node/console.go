// The console is a client in the browser. The node only serves its files and tells it where the members are.

package node

import (
	"maps"
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/console"
)

// nodesPath tells the console where it can fail over to.
const nodesPath = "/.well-known/deliberd-nodes.json"

// consoleSite describes the cluster to the console.
type consoleSite struct {
	mount
	origins *originBook
	genesis membership.Genesis
}

func mountConsole(m mount, routes door.Routes, origins *originBook, genesis membership.Genesis) {
	c := &consoleSite{mount: m, origins: origins, genesis: genesis}
	maps.Copy(routes, console.Routes(c.consoleOrigins))
	routes["GET "+nodesPath] = http.HandlerFunc(c.serveNodes)
}

// consoleOrigins are the members' origins, and that of the single sign-on service.
func (c *consoleSite) consoleOrigins() []string {
	if c.cfg.SSOURL == "" {
		return c.origins.memberOrigins()
	}
	return append(c.origins.memberOrigins(), c.ssoOrigin())
}

func (c *consoleSite) ssoOrigin() string { return strings.TrimSuffix(c.cfg.SSOURL, "/") }

func (c *consoleSite) serveNodes(w http.ResponseWriter, _ *http.Request) {
	directory := map[string]any{"cluster_id": c.cluster, "node_id": c.self, "nodes": c.origins.originsByNode()}
	var earlier []string // a browser looks for its key under these ids
	for _, r := range c.genesis.Restores {
		earlier = append(earlier, r.Cluster)
	}
	if earlier != nil {
		directory["restored_from"] = earlier
	}
	if c.cfg.SSOURL != "" {
		directory["sso_url"] = c.ssoOrigin()
	}
	api.WriteJSON(w, http.StatusOK, directory)
}
