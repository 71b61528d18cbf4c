package mcp

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/machine"
)

// Toolset is a group of tools that users choose by its name.
type Toolset struct {
	Name         string                   // one word, such as "agora"
	Instructions string                   // a paragraph that tells a model how the tools go together
	Options      func(*sdk.ServerOptions) // sets what the SDK must know beforehand; may be nil
	Add          func(*Server)            // adds tools, resources and prompts; called once
}

// Config makes a [Server].
type Config struct {
	Version  string // of the program, as clients are told
	Toolsets []Toolset
	Log      *slog.Logger // nil: nothing is logged
}

// Server offers tool sets to any number of participants at once.
type Server struct {
	sdk *sdk.Server
	log *slog.Logger
}

// New makes a server of tool sets.
func New(cfg Config) *Server {
	options := &sdk.ServerOptions{
		Capabilities: &sdk.ServerCapabilities{Tools: &sdk.ToolCapabilities{}},
		// What a participant is shown must not reach others through a shared cache.
		SetCacheable: func(_ context.Context, _ sdk.Request, c *sdk.Cacheable) { c.CacheScope = "private" },
	}
	for _, set := range cfg.Toolsets {
		options.Instructions = strings.TrimSpace(options.Instructions + "\n\n" + set.Instructions)
		if set.Options != nil {
			set.Options(options)
		}
	}
	s := &Server{
		sdk: sdk.NewServer(&sdk.Implementation{Name: "deliberd", Version: cfg.Version}, options),
		log: cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)),
	}
	for _, set := range cfg.Toolsets {
		set.Add(s)
	}
	return s
}

// SDK is the server underneath, to which a [Toolset] adds resources and prompts.
// Their handlers learn who calls from [ParticipantOf].
func (s *Server) SDK() *sdk.Server { return s.sdk }

// ToolFunc answers one call. req.Params.Arguments is a JSON object that has passed
// package canon's checks, ready for [machine.Decode]. An error is answered as a
// [Failure]. A result with InputRequests works for clients of every version.
type ToolFunc func(ctx context.Context, p *Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error)

// AddTool adds a tool. Only a [Toolset]'s Add may call it.
func (s *Server) AddTool(tool *sdk.Tool, call ToolFunc) {
	s.sdk.AddTool(tool, func(ctx context.Context, req *sdk.CallToolRequest) (result *sdk.CallToolResult, err error) {
		if req.Params.Arguments, err = checkArguments(req.Params.Arguments); err == nil {
			result, err = call(ctx, ParticipantOf(ctx), req)
		}
		if err != nil {
			return Failure(err), nil
		}
		return result, nil
	})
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
