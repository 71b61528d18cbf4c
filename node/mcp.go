package node

import (
	"net/http"
	"sync"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/internal/buildinfo"
)

// openMCP makes the MCP door's handler, for the holders of this node's tokens.
func (n *Node) openMCP() (http.Handler, error) {
	search, err := coalitions.NewProvider(n.cfg.SearchURL)
	if err != nil {
		return nil, err
	}
	toolsets := append(protocols.Toolsets(), coalitions.Toolset(coalitions.Config{
		Account: func(p *mcp.Participant) coalitions.Account { return coalitions.Hosted(p.Hosted) },
		Search:  search, Record: n.coalitions.Load().Record,
	}))
	// Declaring the tools takes much of the CPU time of a start, so the first request does it.
	handler := sync.OnceValue(func() http.Handler {
		return mcp.New(mcp.Config{Version: buildinfo.Read().Version, Toolsets: toolsets, Log: n.log}).Handler(n.ctx, n.tokens)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handler().ServeHTTP(w, r) }), nil
}
