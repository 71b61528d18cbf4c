package mint

import (
	"context"
	"encoding/json"
	"reflect"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

const (
	// refusedCode is the JSON-RPC error of a refused call. Its data is the refusal.
	refusedCode  = -32001
	maxArguments = 16 << 10
)

type tool struct {
	*sdk.Tool
	run func(s *State, arguments []byte) (any, error)
}

// newTool declares a tool whose arguments are exactly those of A.
func newTool[A, R any](name, description string, readOnly bool, run func(*State, A) (R, error)) tool {
	shape, err := schema.In(reflect.TypeFor[A]())
	if err != nil {
		panic(err) // a mistake in the tags of this package
	}
	return tool{
		&sdk.Tool{Name: name, Description: description, InputSchema: json.RawMessage(shape.Text()), Annotations: &sdk.ToolAnnotations{ReadOnlyHint: readOnly}},
		func(s *State, text []byte) (any, error) {
			if len(text) > maxArguments {
				return nil, machine.Malformed("the arguments exceed %d bytes", maxArguments)
			}
			if len(text) == 0 || string(text) == "null" {
				text = []byte("{}")
			}
			text, err := canon.CanonicalizeIntegers(text)
			if err != nil {
				return nil, machine.Malformed("the arguments: %s", canon.Detail(err))
			}
			if wrong := shape.Check(text); wrong != nil {
				return nil, machine.Refuse(machine.CodeMalformed, wrong.Fix, "%s", wrong.Message)
			}
			var arguments A
			if err := json.Unmarshal(text, &arguments); err != nil {
				return nil, machine.Malformed("the arguments: %v", err)
			}
			return run(s, arguments)
		},
	}
}

func (t *Thing) tools() []tool {
	if t.Config.Template == mintconfig.Resource {
		return t.resourceTools()
	}
	return t.deviceTools()
}

// NewServer makes a thing's MCP server, for any transport.
func NewServer(t *Thing) *sdk.Server {
	server := sdk.NewServer(&sdk.Implementation{Name: "deliberd-mint-" + t.Config.Template, Title: t.Config.Name, Version: t.Manifest.Version}, nil)
	for _, tool := range t.tools() {
		server.AddTool(tool.Tool, func(_ context.Context, r *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			result, err := t.call(tool, r.Params.Arguments)
			if refusal, ok := machine.IsRefusal(err); ok {
				return nil, &jsonrpc.Error{Code: refusedCode, Message: refusal.Code + ": " + refusal.Message, Data: canon.MustMarshal(refusal)}
			} else if err != nil {
				return nil, err
			}
			return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: string(result)}}, StructuredContent: result}, nil
		})
	}
	return server
}

func (t *Thing) call(tool tool, arguments []byte) (result json.RawMessage, err error) {
	err = t.store.update(func(s *State) error {
		if err := t.checkApproved(*s); err != nil {
			return err
		}
		value, err := tool.run(s, arguments)
		if err == nil {
			result, err = json.Marshal(value)
		}
		return err
	})
	return result, err
}
