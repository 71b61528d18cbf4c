package gate

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxToolPages  = 1000
	maxToolsTTLMs = 24 * 60 * 60 * 1000
)

// catalog is the server's tools. Only these can be called: under another spelling a
// lenient server might run a tool that the policy guards.
type catalog struct {
	known   atomic.Pointer[toolList]
	changes atomic.Uint64                 // counts the signs that the tools have changed
	fits    atomic.Pointer[policy.Policy] // the last that has passed its check; tools may come and go afterwards
}

// toolList is one listing of all tools, and what it is valid for.
type toolList struct {
	tools   []policy.Tool
	changes uint64    // the catalog's, when the listing began
	session string    // of an HTTP server
	expires time.Time // by ttlMs; zero: never
}

// forget has the next call list the tools again, even if a listing is under way.
func (c *catalog) forget() { c.changes.Add(1) }

// knownTools is nil if the tools have to be listed.
func (s *session) knownTools() []policy.Tool {
	l := s.tools.known.Load()
	if l == nil || l.changes != s.tools.changes.Load() || l.session != sessionOf(s.server) || !l.expires.IsZero() && !time.Now().Before(l.expires) {
		return nil
	}
	return l.tools
}

// sessionOf changes when an HTTP server has restarted.
func sessionOf(conn transport.Conn) string {
	if server, ok := conn.(interface{ Session() string }); ok {
		return server.Session()
	}
	return ""
}

// listTools passes tools/list on, unless the policy does not fit the server.
func (s *session) listTools(ctx context.Context, params json.RawMessage) (json.RawMessage, error) {
	if book, _ := s.rulebook(ctx); s.tools.fits.Load() != book.Policy { // without a usable policy, each call says why
		if _, err := s.loadTools(ctx, book.Policy, objectOf(params)); err != nil {
			return nil, err
		}
	}
	defer s.tools.forget() // the client may now see other tools than the gate has
	res, err := s.ask(ctx, methodList, params)
	if err != nil {
		return nil, err
	}
	return res.Result, res.Error
}

// match finds a call's rule, and its arguments as they were judged. It refuses a tool or
// arguments, and relies on readOnlyHint, only by a list that it has just read.
func (s *session) match(ctx context.Context, c *call) (*policy.Rule, json.RawMessage, error) {
	checked := s.tools.fits.Load() == c.book.Policy
	if rule, arguments, err := s.matchAmong(s.knownTools(), c); checked && err == nil && !rule.ReadOnly {
		return rule, arguments, nil
	}
	tools, err := s.loadTools(ctx, c.book.Policy, c.params)
	if err != nil {
		return nil, c.real, serverError(err)
	}
	return s.matchAmong(tools, c)
}

func (s *session) matchAmong(tools []policy.Tool, c *call) (*policy.Rule, json.RawMessage, error) {
	i := slices.IndexFunc(tools, func(t policy.Tool) bool { return t.Name == c.Tool })
	if i < 0 {
		return nil, c.real, machine.Refuse(policy.CodeUnknownTool, "call one that tools/list names", "the server has no tool %.128q", c.Tool)
	}
	return c.book.Match(tools[i], c.real)
}

// loadTools lists the tools in the protocol version of the client's request, and checks
// the policy against them until it has passed once.
func (s *session) loadTools(ctx context.Context, p *policy.Policy, request object) ([]policy.Tool, error) {
	meta := objectOf(request["_meta"])
	maps.DeleteFunc(meta, func(name string, _ json.RawMessage) bool { return !protocolMeta(name) })
	params := object{"_meta": encode(meta)}
	list := toolList{changes: s.tools.changes.Load(), session: sessionOf(s.server)}
	for pages := 0; pages == 0 || params.text("cursor") != ""; pages++ {
		res, err := s.ask(ctx, methodList, encode(params))
		if err != nil {
			return nil, err
		}
		if res.Error != nil {
			return nil, res.Error
		}
		var page struct {
			Tools      []policy.Tool
			NextCursor string
		}
		if json.Unmarshal(res.Result, &page) != nil || pages == maxToolPages {
			return nil, fmt.Errorf("the server's tools are no list of at most %d pages", maxToolPages)
		}
		list.tools, params["cursor"] = append(list.tools, page.Tools...), encode(page.NextCursor)
		list.expireBy(objectOf(res.Result)["ttlMs"])
	}
	if s.tools.fits.Load() != p {
		if err := p.Check(list.tools); err != nil {
			s.cfg.Log.Error("no tool can be called", "error", err)
			return nil, err
		}
		s.tools.fits.Store(p)
	}
	s.tools.known.Store(&list)
	return list.tools, nil
}

// expireBy applies a page's ttlMs (MCP 2026-07-28). The page that expires first decides.
func (l *toolList) expireBy(ttlMs json.RawMessage) {
	var ms float64
	if json.Unmarshal(ttlMs, &ms) != nil {
		return
	}
	ttl := time.Duration(min(max(ms, 0), maxToolsTTLMs)) * time.Millisecond
	if at := time.Now().Add(ttl); l.expires.IsZero() || at.Before(l.expires) {
		l.expires = at
	}
}
