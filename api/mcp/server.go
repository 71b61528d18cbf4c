package mcp

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

// Toolset is a group of tools that users choose by its name.
type Toolset struct {
	Name         string                   // one word, such as "agora"; a set without a name is always there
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
	sdk           *sdk.Server
	log           *slog.Logger
	toolsets      []Toolset
	tools         map[string]access
	progressEvery time.Duration
	adding        string // the tool set whose Add is running
}

// New makes a server of tool sets.
func New(cfg Config) *Server {
	options := &sdk.ServerOptions{
		Capabilities: &sdk.ServerCapabilities{Tools: &sdk.ToolCapabilities{}},
		// What a participant is shown must not reach others through a shared cache.
		SetCacheable: func(_ context.Context, _ sdk.Request, c *sdk.Cacheable) { c.CacheScope = "private" },
	}
	for _, set := range cfg.Toolsets {
		if set.Options != nil {
			set.Options(options)
		}
	}
	s := &Server{
		sdk: sdk.NewServer(&sdk.Implementation{Name: "deliberd", Version: cfg.Version}, options),
		log: cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)), toolsets: cfg.Toolsets, tools: map[string]access{}, progressEvery: progressEvery,
	}
	for _, set := range cfg.Toolsets {
		s.adding = set.Name
		set.Add(s)
	}
	s.sdk.AddReceivingMiddleware(s.recoverPanics, bindToRequest, s.personalize)
	return s
}

// SDK is the server underneath, to which a [Toolset] adds resources and prompts.
// Their handlers learn who calls from [ParticipantOf].
func (s *Server) SDK() *sdk.Server { return s.sdk }

// checkToolsets refuses with not_found a name that no tool set has.
func (s *Server) checkToolsets(chosen []string) error {
	if len(chosen) == 0 {
		return nil
	}
	var names []string
	for _, set := range s.toolsets {
		if set.Name != "" {
			names = append(names, set.Name)
		}
	}
	tools := slices.Collect(maps.Values(s.tools))
	hasTools := func(name string) bool {
		return name != "" && slices.ContainsFunc(tools, func(a access) bool { return a.chosenBy(name) })
	}
	if hasTools(CoreProfile) {
		names = append(names, CoreProfile)
	}
	for _, name := range chosen {
		if !slices.Contains(names, name) && !hasTools(name) {
			return machine.Refuse(machine.CodeNotFound, "choose among "+strings.Join(names, ", "), "there is no tool set %.64q", name)
		}
	}
	return nil
}

// recoverPanics lets a handler's panic cost one call. The SDK runs handlers in
// goroutines of their own, where it would end the node.
func (s *Server) recoverPanics(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, req sdk.Request) (result sdk.Result, err error) {
		defer func() {
			if v := recover(); v != nil {
				s.log.Error("an MCP handler panicked", "method", method, "panic", v, "stack", string(debug.Stack()))
				result, err = nil, protocolError(jsonrpc.CodeInternalError, machine.Refuse(api.CodeInternal, "look into the server's log", "the server failed"))
			}
		}()
		return next(ctx, method, req)
	}
}

// personalize shows each participant the tools and instructions that are of use to it, and
// escapes what its model reads of a result.
func (s *Server) personalize(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, req sdk.Request) (sdk.Result, error) {
		result, err := next(ctx, method, req)
		if err != nil {
			return nil, err
		}
		p := ParticipantOf(ctx)
		switch r := result.(type) {
		case *sdk.InitializeResult:
			r.Instructions = s.instructions(p)
		case *sdk.DiscoverResult:
			r.Instructions = s.instructions(p)
		case *sdk.ListToolsResult:
			r.Tools = s.listed(ctx, p, r.Tools)
			if list, ok := req.(*sdk.ListToolsRequest); ok && p.readByModel(list.ClientInfo()) {
				withoutOutputSchemas(r.Tools)
			}
		case *sdk.CallToolResult:
			escapeText(r)
			if call, ok := req.(*sdk.CallToolRequest); ok && p.readByModel(call.ClientInfo()) {
				escapeStructured(r, call.Params.Arguments)
			}
		}
		return result, nil
	}
}

func (s *Server) instructions(p *Participant) string {
	var paragraphs []string
	for _, set := range s.toolsets {
		if set.Instructions != "" && s.offersAny(p, set.Name) {
			paragraphs = append(paragraphs, set.Instructions)
		}
	}
	return strings.Join(paragraphs, "\n\n")
}

func (s *Server) offersAny(p *Participant, toolset string) bool {
	for _, a := range s.tools {
		if a.toolset == toolset && a.offeredTo(p) {
			return true
		}
	}
	return false
}
