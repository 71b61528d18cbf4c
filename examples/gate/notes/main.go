// Command notes is a small MCP server to try the gate with. It reads, writes and deletes
// files in the folder "notes", and knows nothing of deliberd.
package main

import (
	"context"
	"log"
	"os"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

type note struct {
	Name string `json:"name"`
	Text string `json:"text,omitempty"`
}

func main() {
	if err := os.MkdirAll("notes", 0o755); err != nil {
		log.Fatal(err)
	}
	folder, err := os.OpenRoot("notes")
	if err != nil {
		log.Fatal(err)
	}
	server := mcp.NewServer(&mcp.Implementation{Name: "notes", Version: "1"}, nil)
	tool := func(name string, do func(note) (string, error)) {
		mcp.AddTool(server, &mcp.Tool{Name: name, Annotations: &mcp.ToolAnnotations{ReadOnlyHint: name == "read_note"}}, func(_ context.Context, _ *mcp.CallToolRequest, n note) (*mcp.CallToolResult, any, error) {
			text, err := do(n)
			return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: text}}}, nil, err
		})
	}
	tool("read_note", func(n note) (string, error) {
		text, err := folder.ReadFile(n.Name)
		return string(text), err
	})
	tool("write_note", func(n note) (string, error) {
		return "wrote " + n.Name, folder.WriteFile(n.Name, []byte(n.Text), 0o644)
	})
	tool("delete_note", func(n note) (string, error) { return "deleted " + n.Name, folder.Remove(n.Name) })
	if err := server.Run(context.Background(), &mcp.StdioTransport{}); err != nil {
		log.Fatal(err)
	}
}
