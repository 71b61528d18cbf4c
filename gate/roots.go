package gate

import (
	"encoding/json"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/gate/transport"
)

// rooted is a server that gets the policy's roots instead of the client's.
type rooted struct {
	transport.Conn
	roots    json.RawMessage // the result of roots/list
	withheld bool            // there are none
}

// withRoots applies the policy's `roots`, if it has them.
func (g *Gate) withRoots(server transport.Conn) transport.Conn {
	if g.cfg.Policy.Roots == nil {
		return server
	}
	roots := []map[string]string{}
	for _, dir := range absolute(g.cfg.Policy.Roots) {
		uri := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(dir), "/")}
		roots = append(roots, map[string]string{"uri": uri.String()})
	}
	return rooted{server, encode(map[string]any{"roots": roots}), len(roots) == 0}
}

// Session is that of an HTTP server.
func (c rooted) Session() string { return sessionOf(c.Conn) }

// Read answers the server's requests for roots.
func (c rooted) Read() (jsonrpc.Message, error) {
	for {
		m, err := c.Conn.Read()
		req, ok := m.(*jsonrpc.Request)
		if err != nil || !ok || req.Method != "roots/list" {
			return m, err
		}
		if req.IsCall() { // the server may not read until its own write has ended
			go func() { _ = c.Conn.Write(&jsonrpc.Response{ID: req.ID, Result: c.roots}) }()
		}
	}
}

func (c rooted) Write(m jsonrpc.Message) error {
	req, ok := m.(*jsonrpc.Request)
	switch {
	case !ok:
		return c.Conn.Write(m)
	case req.Method == "notifications/roots/list_changed":
		return nil
	}
	changed := *req
	changed.Params = c.rewrite(req.Method, req.Params)
	return c.Conn.Write(&changed)
}

// rewrite replaces what a request says about the client's roots. Since MCP 2026-07-28,
// every request has the capabilities, and the roots come among the inputResponses.
func (c rooted) rewrite(method string, text json.RawMessage) json.RawMessage {
	params := objectOf(text)
	if len(params) == 0 {
		return text
	}
	if method == methodInitialize {
		capabilities := objectOf(params["capabilities"])
		if capabilities["roots"] = encode(object{}); c.withheld {
			delete(capabilities, "roots")
		}
		params["capabilities"] = encode(capabilities)
	}
	meta := objectOf(params["_meta"])
	if capabilities := objectOf(meta[mcp.MetaKeyClientCapabilities]); c.withheld && capabilities["roots"] != nil {
		delete(capabilities, "roots")
		meta[mcp.MetaKeyClientCapabilities] = encode(capabilities)
		params["_meta"] = encode(meta)
	}
	if responses := objectOf(params["inputResponses"]); len(responses) > 0 {
		for name, response := range responses {
			if objectOf(response)["roots"] != nil {
				responses[name] = c.roots
			}
		}
		params["inputResponses"] = encode(responses)
	}
	return encode(params)
}
