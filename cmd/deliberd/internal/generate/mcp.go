package generate

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

var principalKinds = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}

// toolTable lists the MCP tools by tool set. It asks the server, so the page shows what clients are offered.
func toolTable() (string, error) {
	sets := protocols.Toolsets()
	server := mcp.New(mcp.Config{Toolsets: sets})
	offered, err := offeredTools(server)
	if err != nil {
		return "", fmt.Errorf("list the MCP tools: %w", err)
	}
	// A set without a name is part of every selection, so it must come first.
	table, listed := markdownHead("set", "core tools", "other tools"), map[string]bool{}
	for _, set := range sets {
		var core, others []string
		for _, tool := range slices.Sorted(maps.Keys(offered)) {
			if listed[tool] || !server.Chosen(&mcp.Participant{Toolsets: []string{set.Name}}, tool) {
				continue
			}
			listed[tool] = true
			entry := markdownCode(tool)
			if len(offered[tool]) < len(principalKinds) {
				entry += " (" + strings.Join(offered[tool], " and ") + ")"
			}
			if server.Chosen(&mcp.Participant{Toolsets: []string{mcp.CoreProfile}}, tool) {
				core = append(core, entry)
			} else {
				others = append(others, entry)
			}
		}
		name := markdownCode(set.Name)
		if name == "" {
			name = "always included"
		}
		table += markdownRow(name, strings.Join(core, ", "), strings.Join(others, ", "))
	}
	return table, nil
}

// offeredTools maps each tool to the kinds of principal that are offered it, in the plural.
func offeredTools(server *mcp.Server) (map[string][]string, error) {
	offered := map[string][]string{}
	for _, kind := range principalKinds {
		tools, err := listTools(server, kind)
		if err != nil {
			return nil, err
		}
		for _, tool := range tools {
			offered[tool.Name] = append(offered[tool.Name], string(kind)+"s")
		}
	}
	return offered, nil
}

func listTools(server *mcp.Server, kind machine.PrincipalKind) ([]*sdk.Tool, error) {
	me, err := client.NewIdentity("reader")
	if err != nil {
		return nil, err
	}
	inMemory := client.WithHTTP(&http.Client{Transport: registryOf(kind)})
	node, err := client.New([]string{"http://localhost"}, client.As(me), inMemory)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	serverIn, clientOut := io.Pipe()
	clientIn, serverOut := io.Pipe()
	go func() {
		serverOut.CloseWithError(server.ServeStdio(ctx, &mcp.Participant{Client: node}, serverIn, serverOut))
	}()
	transport := &sdk.IOTransport{Reader: clientIn, Writer: clientOut}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "generate"}, nil).Connect(ctx, transport, nil)
	if err != nil {
		return nil, err
	}
	defer session.Close()
	list, err := session.ListTools(ctx, nil)
	if err != nil {
		return nil, err
	}
	return list.Tools, nil
}

// registryOf stands in for a node whose principals are all of one kind. Its one response serves as node.status and
// as registry.get, which is all that a listing of tools asks for.
type registryOf machine.PrincipalKind

func (kind registryOf) RoundTrip(request *http.Request) (*http.Response, error) {
	var call struct{ ID json.RawMessage }
	if err := json.NewDecoder(request.Body).Decode(&call); err != nil {
		return nil, err
	}
	response := httptest.NewRecorder()
	response.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(response, `{"jsonrpc":"2.0","id":%s,"result":{"cluster_id":"%064d","kind":%q}}`, call.ID, 0, kind)
	return response.Result(), nil
}
