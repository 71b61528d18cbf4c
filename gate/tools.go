package gate

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/machine"
)

const maxToolPages = 1000

// catalog is the server's tools. Only these can be called: under another spelling a
// lenient server might run a tool that the policy guards.
type catalog struct {
	known atomic.Pointer[[]policy.Tool] // nil: to be listed
	fits  atomic.Bool                   // the policy has passed its check; tools may come and go afterwards
}

// listTools passes tools/list on, unless the policy does not fit the server.
func (s *session) listTools(ctx context.Context, params json.RawMessage) (json.RawMessage, error) {
	if !s.tools.fits.Load() {
		if _, err := s.loadTools(ctx, objectOf(params)); err != nil {
			return nil, err
		}
	}
	res, err := s.ask(ctx, methodList, params)
	if err != nil {
		return nil, err
	}
	return res.Result, res.Error
}

// tool finds the tool of a call.
func (s *session) tool(ctx context.Context, c *call) (policy.Tool, error) {
	named := func(t policy.Tool) bool { return t.Name == c.Tool }
	if known := s.tools.known.Load(); known != nil {
		if i := slices.IndexFunc(*known, named); i >= 0 {
			return (*known)[i], nil
		}
	}
	tools, err := s.loadTools(ctx, c.params)
	if err != nil {
		return policy.Tool{}, err
	}
	if i := slices.IndexFunc(tools, named); i >= 0 {
		return tools[i], nil
	}
	return policy.Tool{}, machine.Refuse(policy.CodeUnknownTool, "call one that tools/list names", "the server has no tool %.128q", c.Tool)
}

// loadTools lists the tools in the protocol version of the client's request, and checks
// the policy against them until it has passed once.
func (s *session) loadTools(ctx context.Context, request object) ([]policy.Tool, error) {
	meta := objectOf(request["_meta"])
	maps.DeleteFunc(meta, func(name string, _ json.RawMessage) bool { return !protocolMeta(name) })
	params := object{"_meta": encode(meta)}
	var tools []policy.Tool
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
		tools, params["cursor"] = append(tools, page.Tools...), encode(page.NextCursor)
	}
	if !s.tools.fits.Load() {
		if err := s.cfg.Policy.Check(tools); err != nil {
			s.cfg.Log.Error("no tool can be called", "error", err)
			return nil, err
		}
		s.tools.fits.Store(true)
	}
	s.tools.known.Store(&tools)
	return tools, nil
}
