package node

import (
	"maps"
	"net/http"
	"sync"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/node/internal/oauth"
)

// oauthKeyFile holds the key that encrypts OAuth tokens, in the data directory.
const oauthKeyFile = "oauth.key"

// routeMCP adds the MCP endpoint and its OAuth server.
func (n *Node) routeMCP(routes map[string]http.Handler) {
	authorizer := oauth.New(oauth.Config{
		Cluster: n.cluster, Backend: n, Tokens: n.tokens, KeyFile: n.cfg.path(oauthKeyFile),
		PublicURL: n.cfg.PublicURL, Log: n.log,
		Coalitions: oauth.Coalitions{
			Host: n.coalitions.Load(), Seats: n.seats, Rooms: n.rooms.Load(), Join: n.hosted.TakeSeat,
			Read: n.readCoalitions, CatchUp: n.catchUpAttested, Replicates: n.replicatesSeats,
		},
	})
	maps.Copy(routes, authorizer.Routes())
	routes[mcp.Path] = authorizer.Protect(n.openMCP())
}

// openMCP makes the MCP door's handler, for the holders of this node's tokens.
func (n *Node) openMCP() http.Handler {
	toolsets := append(protocols.Toolsets(), n.hosted.Toolset())
	// Declaring the tools takes much of the CPU time of a start, so the first request does it.
	handler := sync.OnceValue(func() http.Handler {
		return mcp.New(mcp.Config{Version: buildinfo.Read().Version, Toolsets: toolsets, Log: n.log}).Handler(n.ctx, n.tokens)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handler().ServeHTTP(w, r) })
}
