package transport

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

const (
	sessionHeader = "Mcp-Session-Id"
	versionHeader = "Mcp-Protocol-Version"
)

// headers makes the HTTP headers that MCP wants, from the messages that have passed.
type headers struct {
	fixed http.Header

	mu               sync.Mutex
	session, version string              // before 2026-07-28
	tools            map[string]property // input schemas, by tool
}

// property is the part of a schema that says which arguments are repeated in headers.
type property struct {
	Header     string `json:"x-mcp-header"`
	Properties map[string]property
}

// join keeps the first session that the server names.
func (h *headers) join(session string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.session = cmp.Or(h.session, session)
}

// current is the session that requests name.
func (h *headers) current() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.session
}

// replace makes requests name a new session.
func (h *headers) replace(session string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.session = session
}

// learn takes from a result what later requests need.
func (h *headers) learn(method string, result json.RawMessage) {
	if method != "initialize" && method != "tools/list" {
		return
	}
	var r struct {
		ProtocolVersion string
		Tools           []struct {
			Name        string
			InputSchema property
		}
	}
	_ = json.Unmarshal(result, &r) // members of another shape are left out
	h.mu.Lock()
	defer h.mu.Unlock()
	h.version = cmp.Or(r.ProtocolVersion, h.version)
	if h.tools == nil {
		h.tools = map[string]property{}
	}
	for _, t := range r.Tools {
		h.tools[t.Name] = t.InputSchema
	}
}

// of is the header for a request or a notification; with nil, for anything else.
func (h *headers) of(req *jsonrpc.Request) http.Header {
	var p struct {
		Name, URI, TaskID string
		Arguments         any
		Meta              struct {
			Version string `json:"io.modelcontextprotocol/protocolVersion"`
		} `json:"_meta"`
	}
	if req != nil {
		_ = json.Unmarshal(req.Params, &p) // the server says what is wrong with them
	}
	out := http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}}
	maps.Copy(out, h.fixed)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.session != "" {
		out.Set(sessionHeader, h.session)
	}
	if version := cmp.Or(p.Meta.Version, h.version); version != "" {
		out.Set(versionHeader, version)
	}
	if p.Meta.Version != "" { // 2026-07-28 and later
		out.Set("Mcp-Method", req.Method)
		if name := cmp.Or(p.Name, p.URI, p.TaskID); name != "" {
			out.Set("Mcp-Name", headerValue(name))
		}
		if req.Method == "tools/call" {
			h.tools[p.Name].mirror(out, p.Arguments)
		}
	}
	return out
}

// mirror repeats a value, or its members, in the headers that the schema names.
func (p property) mirror(out http.Header, value any) {
	var text string
	switch v := value.(type) {
	case string:
		text = headerValue(v)
	case bool:
		text = strconv.FormatBool(v)
	case float64:
		text = strconv.FormatFloat(v, 'f', -1, 64)
	default:
		members, _ := v.(map[string]any)
		for name, inner := range p.Properties {
			inner.mirror(out, members[name])
		}
		return
	}
	if p.Header != "" {
		out.Set("Mcp-Param-"+p.Header, text)
	}
}

// headerValue encodes a text that a header cannot carry as it is.
func headerValue(text string) string {
	const prefix = "=?base64?"
	if text == strings.TrimSpace(text) && !strings.HasPrefix(text, prefix) && !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' }) {
		return text
	}
	return prefix + base64.StdEncoding.EncodeToString([]byte(text)) + "?="
}
