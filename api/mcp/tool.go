package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// ToolFunc answers one call. req.Params.Arguments is a JSON object that has passed
// package canon's checks, ready for [machine.Decode]. An [*elicit.Pending] is
// answered with its question, any other error as a [Failure].
type ToolFunc func(ctx context.Context, p *Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error)

// access says who is shown a tool and who may call it.
type access struct {
	toolset  string
	kinds    []machine.PrincipalKind // none: it needs no account
	primary  bool                    // a device or a delegation may not sign its action
	unlisted bool
	core     bool
}

// ToolOption narrows who is offered a tool.
type ToolOption func(*access)

// For offers a tool to registered principals of these kinds only.
func For(kinds ...machine.PrincipalKind) ToolOption { return func(a *access) { a.kinds = kinds } }

// Unlisted leaves a tool out of tools/list. Who knows its name can call it.
func Unlisted() ToolOption { return func(a *access) { a.unlisted = true } }

// CoreProfile is chosen like a tool set, and has the few tools of each set that most work needs.
// "core.acp" has those of one set.
const CoreProfile = "core"

// Core puts a tool into [CoreProfile].
func Core() ToolOption { return func(a *access) { a.core = true } }

// Chosen reports whether a tool is among the tool sets that a participant has chosen.
func (s *Server) Chosen(p *Participant, tool string) bool {
	a, known := s.tools[tool]
	return known && p.chose(a)
}

// AddTool adds a tool, and gives every node of its schemas a type. Only a [Toolset]'s Add may
// call it. It panics on a name that is taken: a mistake in the program.
func (s *Server) AddTool(tool *sdk.Tool, call ToolFunc, options ...ToolOption) {
	if _, taken := s.tools[tool.Name]; taken {
		panic("mcp: two tools are named " + tool.Name)
	}
	a := access{toolset: s.adding}
	for _, o := range options {
		o(&a)
	}
	a.primary = roster.NeedsPrimary(strings.Replace(tool.Name, "_", ".", 1), a.kinds)
	s.tools[tool.Name] = a
	shown := *tool
	shown.InputSchema = typed(tool.InputSchema, anyInput)
	if tool.OutputSchema != nil {
		shown.OutputSchema = typed(orFailure(tool.OutputSchema), anyOutput)
	}
	s.sdk.AddTool(&shown, func(ctx context.Context, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		defer reportProgress(ctx, req, s.progressEvery)()
		result, err := a.call(ctx, req, call)
		if err == nil {
			return result, nil
		}
		if pending, ok := errors.AsType[*elicit.Pending](err); ok {
			return pending.Result, nil
		}
		if why, ok := machine.IsRefusal(context.Cause(ctx)); ok { // says more than what the interruption broke
			err = why
		}
		return Failure(err), nil
	})
}

func (a access) call(ctx context.Context, req *sdk.CallToolRequest, call ToolFunc) (_ *sdk.CallToolResult, err error) {
	p := ParticipantOf(ctx)
	if !p.chose(a) {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "ask the user to add the tool set "+a.toolset+" to this server's settings", "%s is switched off", req.Params.Name)
	}
	if req.Params.Arguments, err = checkArguments(req.Params.Arguments); err != nil {
		return nil, err
	}
	if len(a.kinds) > 0 {
		kind, err := p.Kind(ctx)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(a.kinds, kind) {
			return nil, machine.Refuse(machine.CodeNotAuthorized, "leave it to one of the "+string(a.kinds[0])+"s", "%s is not for %ss, and %s is one", req.Params.Name, kind, p.Client.Me().ID)
		}
		if a.primary && p.secondary.Load() {
			return nil, machine.Refuse(roster.CodeOutOfScope, "leave it to the operator, on the command line", "%s needs the primary key of %s", req.Params.Name, p.Client.Me().ID)
		}
	}
	return call(ctx, p, req)
}

// checkArguments refuses what is no object, or what two parsers could read
// differently. No arguments at all are an empty object.
func checkArguments(text json.RawMessage) (json.RawMessage, error) {
	if len(text) == 0 || string(text) == "null" {
		return json.RawMessage("{}"), nil
	}
	const fix = "send an object as the tool's input schema describes it"
	if err := canon.Check(text); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "the arguments cannot be read: %s", canon.Detail(err))
	}
	if text[0] != '{' {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "the arguments are not an object")
	}
	return text, nil
}

func (a access) offeredTo(p *Participant) bool {
	return !a.unlisted && p.chose(a) && (len(a.kinds) == 0 || p.Client != nil)
}

// listTime is how long a listing waits to learn the participant's kind.
const listTime = 5 * time.Second

// listed leaves out the tools that a participant cannot use. Clients list tools once, at
// their start: where no node answers just then, the tools of every kind are shown.
func (s *Server) listed(ctx context.Context, p *Participant, tools []*sdk.Tool) []*sdk.Tool {
	ctx, cancel := context.WithTimeout(ctx, listTime)
	defer cancel()
	kind, err := p.Kind(ctx)
	return slices.DeleteFunc(tools, func(t *sdk.Tool) bool {
		a := s.tools[t.Name]
		if a.primary && (p.secondary.Load() || err != nil && p.Hosted != nil) { // a token may be an OAuth grant
			return true
		}
		return !a.offeredTo(p) || err == nil && len(a.kinds) > 0 && !slices.Contains(a.kinds, kind)
	})
}

// orFailure widens an output schema without references by the content of a [Failure]:
// some clients hold errors against the schema too.
func orFailure(schema any) map[string]any {
	const failed = `{"required":["error"],"properties":{"error":{"type":"object","required":["code","message","fix"]}}}`
	return map[string]any{"type": "object", "anyOf": []any{schema, json.RawMessage(failed)}}
}
