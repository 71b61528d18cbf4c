package mcp_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

//lint:file-ignore SA1019 The suite tests logging and sampling, which MCP 2026-07-28 deprecates.

// The suite runs against the handler and the door of a node, with the tools that it names.
// It sends no token, so the test adds one.
func TestTheJavaScriptConformanceSuitePasses(t *testing.T) {
	testmode.E2E(t)
	prefix := os.Getenv("NPM_PREFIX")
	if prefix == "" {
		t.Skip("NPM_PREFIX names no folder with @modelcontextprotocol/conformance in it")
	}
	l := mcptest.Start(t)
	token := l.Token("ada").Token
	h := mcp.New(mcp.Config{Version: "1", Toolsets: []mcp.Toolset{{Options: suiteOptions, Add: suiteTools}, {Add: suiteResources}}}).Handler(t.Context(), l.Node(0).Tokens())
	routes := door.Routes{mcp.Path: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", "Bearer "+token)
		h.ServeHTTP(w, r)
	})}
	port, err := door.Listen(door.Config{Addr: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)})
	must(t, err)
	ended := make(chan error)
	go func() { ended <- door.Serve(t.Context(), port, l.Node(0), l.Operator().Cluster, routes) }()
	t.Cleanup(func() { must(t, <-ended) })

	suite := filepath.Join(prefix, "node_modules/@modelcontextprotocol/conformance/dist/index.js")
	out, err := exec.CommandContext(t.Context(), "node", "--import", "./testdata/node20.mjs", suite, "server", "--suite", "active", "--url", mcptest.Buffered(t, port.URL())+mcp.Path).CombinedOutput()
	_, summary, _ := strings.Cut(string(out), "SUMMARY")
	if err != nil || strings.Count(summary, "✓") < 30 || strings.Contains(summary, "✗") || strings.Contains(summary, " 0 passed") {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Log(summary)
}

var image = &sdk.ImageContent{MIMEType: "image/png", Data: []byte("\x89PNG\r\n\x1a\n")}

func text(v ...any) sdk.Content { return &sdk.TextContent{Text: fmt.Sprint(v...)} }

func embed(uri string) sdk.Content {
	return &sdk.EmbeddedResource{Resource: &sdk.ResourceContents{URI: uri, MIMEType: "text/plain", Text: "embedded"}}
}

func suiteOptions(o *sdk.ServerOptions) {
	o.Capabilities.Logging = &sdk.LoggingCapabilities{}
	o.SubscribeHandler = func(context.Context, *sdk.SubscribeRequest) error { return nil }
	o.UnsubscribeHandler = func(context.Context, *sdk.UnsubscribeRequest) error { return nil }
	o.CompletionHandler = func(_ context.Context, req *sdk.CompleteRequest) (*sdk.CompleteResult, error) {
		return &sdk.CompleteResult{Completion: sdk.CompletionResultDetails{Values: []string{req.Params.Argument.Value}}}, nil
	}
}

// suiteForms are the fields that the suite wants to be asked for, by tool.
var suiteForms = map[string]string{
	"test_elicitation": `{"username":{"type":"string"},"email":{"type":"string"}}`,
	"test_elicitation_sep1034_defaults": `{"name":{"type":"string","default":"John Doe"},"age":{"type":"integer","default":30},"score":{"type":"number","default":95.5},
		"status":{"type":"string","enum":["active","inactive","pending"],"default":"active"},"verified":{"type":"boolean","default":true}}`,
	"test_elicitation_sep1330_enums": `{"untitledSingle":{"type":"string","enum":["option1","option2"]},"titledSingle":{"type":"string","oneOf":[{"const":"value1","title":"One"}]},
		"legacyEnum":{"type":"string","enum":["opt1"],"enumNames":["One"]},"untitledMulti":{"type":"array","items":{"type":"string","enum":["option1","option2"]}},
		"titledMulti":{"type":"array","items":{"anyOf":[{"const":"value1","title":"One"},{"const":"value2","title":"Two"}]}}}`,
}

func suiteTools(s *mcp.Server) {
	for name, content := range map[string][]sdk.Content{
		"test_simple_text": {text("simple")}, "test_image_content": {image}, "test_audio_content": {&sdk.AudioContent{MIMEType: "audio/wav", Data: []byte("RIFF")}},
		"test_embedded_resource": {embed("test://embedded-resource")}, "test_multiple_content_types": {text("mixed"), image, embed("test://mixed-content-resource")},
	} {
		s.AddTool(plainTool(name), func(context.Context, *mcp.Participant, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			return &sdk.CallToolResult{Content: content}, nil
		})
	}
	add := func(name string, do func(context.Context, *sdk.CallToolRequest) (any, error)) {
		s.AddTool(plainTool(name), func(ctx context.Context, _ *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			v, err := do(ctx, req)
			return mcp.Result(fmt.Sprint(v), struct{}{}), err
		})
	}
	add("test_error_handling", func(context.Context, *sdk.CallToolRequest) (any, error) { return nil, errors.New("on purpose") })
	add("test_sampling", func(ctx context.Context, req *sdk.CallToolRequest) (any, error) {
		return req.Session.CreateMessage(ctx, &sdk.CreateMessageParams{MaxTokens: 100, Messages: []*sdk.SamplingMessage{{Role: "user", Content: text(string(req.Params.Arguments))}}})
	})
	for name, fields := range suiteForms {
		add(name, func(ctx context.Context, req *sdk.CallToolRequest) (any, error) {
			return req.Session.Elicit(ctx, &sdk.ElicitParams{Message: name, RequestedSchema: json.RawMessage(`{"type":"object","properties":` + fields + `}`)})
		})
	}
	add("test_tool_with_logging", notifyThrice)
	add("test_tool_with_progress", notifyThrice)
}

func notifyThrice(ctx context.Context, req *sdk.CallToolRequest) (_ any, err error) {
	for _, percent := range []float64{0, 50, 100} {
		err = errors.Join(err, req.Session.Log(ctx, &sdk.LoggingMessageParams{Level: "info", Data: fmt.Sprint(percent)}))
		if token := req.Params.GetProgressToken(); token != nil {
			err = errors.Join(err, req.Session.NotifyProgress(ctx, &sdk.ProgressNotificationParams{ProgressToken: token, Progress: percent, Total: 100}))
		}
	}
	return "done", errors.Join(err, req.Session.Ping(ctx, nil)) // its answer shows that the client has read all before
}

func suiteResources(s *mcp.Server) {
	read := func(ctx context.Context, req *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
		c := &sdk.ResourceContents{URI: req.Params.URI, MIMEType: "text/plain", Text: mcp.ParticipantOf(ctx).Client.Me().ID + " reads " + req.Params.URI}
		if c.URI == "test://static-binary" {
			c.MIMEType, c.Text, c.Blob = image.MIMEType, "", image.Data
		}
		return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{c}}, nil
	}
	for _, name := range []string{"static-text", "static-binary", "watched-resource"} {
		s.SDK().AddResource(&sdk.Resource{URI: "test://" + name, Name: name, Description: name}, read)
	}
	s.SDK().AddResourceTemplate(&sdk.ResourceTemplate{URITemplate: "test://template/{id}/data", Name: "template"}, read)
	for name, content := range map[string]func(map[string]string) sdk.Content{
		"test_simple_prompt":                 func(map[string]string) sdk.Content { return text("simple") },
		"test_prompt_with_image":             func(map[string]string) sdk.Content { return image },
		"test_prompt_with_arguments":         func(arguments map[string]string) sdk.Content { return text(arguments) },
		"test_prompt_with_embedded_resource": func(arguments map[string]string) sdk.Content { return embed(arguments["resourceUri"]) },
	} {
		s.SDK().AddPrompt(&sdk.Prompt{Name: name, Description: name}, func(_ context.Context, req *sdk.GetPromptRequest) (*sdk.GetPromptResult, error) {
			return &sdk.GetPromptResult{Messages: []*sdk.PromptMessage{{Role: "user", Content: content(req.Params.Arguments)}}}, nil
		})
	}
}
