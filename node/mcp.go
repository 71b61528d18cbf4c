// The MCP tools act as clients of the node, so they need nothing of the core.

package node

import (
	"net/http"
	"sync"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/internal/buildinfo"
)

// mountMCP makes the MCP door's handler, for the holders of this node's tokens.
func mountMCP(m mount, tokens *hosted.Store, members *coalitions.Node) http.Handler {
	toolsets := append(protocols.Toolsets(), members.Toolset())
	// Declaring the tools takes much of the CPU time of a start, so the first request does it.
	handler := sync.OnceValue(func() http.Handler {
		return mcp.New(mcp.Config{
			Version: buildinfo.Read().Version, Toolsets: toolsets, Log: m.log,
		}).Handler(m.life.Context(), tokens)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handler().ServeHTTP(w, r) })
}
