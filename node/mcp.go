package node

import (
	"net/http"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/protocols"
)

// openMCP makes the MCP door's handler, for the holders of this node's tokens.
func (n *Node) openMCP() http.Handler {
	toolsets := protocols.Toolsets()
	return mcp.New(mcp.Config{Version: Version, Toolsets: toolsets, Log: n.log}).Handler(n.ctx, n.tokens)
}
