package generate

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/api/rpc"
	"github.com/deliberd/deliberd/fsm/standard"
)

// method is an entry of the response to rpc.discover.
type method struct {
	Name, Summary string
	Auth          string   `json:"x-auth"`
	By            []string `json:"x-by"`
	Params        []parameter
	Result        parameter
}

type parameter struct {
	Name     string
	Required bool
	Schema   *schema
}

func (m method) isAction() bool { return m.Auth == "signature" }

// typeCell says whether a method is an action or a query, and names its callers unless they are the usual ones.
func (m method) typeCell() string {
	switch signers := strings.Join(m.By, ", "); {
	case m.Auth == "none":
		return "query (no token)"
	case !m.isAction():
		return "query"
	case signers == "agent, human, operator":
		return "action"
	default:
		return "action (" + signers + ")"
	}
}

// discover asks the JSON-RPC handler, which adds its own methods to those of the machines.
func discover() ([]method, error) {
	machines, err := standard.New(nil, nil, 0)
	if err != nil {
		return nil, err
	}
	backend := apitest.New()
	backend.Actions, backend.Reads = machines.Kinds(), machines.Queries()
	handler, err := rpc.New(rpc.Config{Backend: backend, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	const call = `{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}`
	request := httptest.NewRequest(http.MethodPost, "/rpc", strings.NewReader(call))
	request.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)

	var document struct {
		Result struct{ Methods []method }
	}
	if err := json.Unmarshal(response.Body.Bytes(), &document); err != nil {
		return nil, fmt.Errorf("read the response to rpc.discover: %w", err)
	}
	if len(document.Result.Methods) == 0 {
		return nil, fmt.Errorf("rpc.discover responded with %.200s", response.Body)
	}
	return document.Result.Methods, nil
}

// methodTables lists the JSON-RPC methods, one table for each prefix.
func methodTables(methods []method, commands map[string]string) string {
	var out strings.Builder
	last := ""
	for _, m := range methods {
		if prefix, _, _ := strings.Cut(m.Name, "."); prefix != last {
			fmt.Fprintf(&out, "\n## %s\n\n%s", prefix, markdownHead("method", "type", "command", "summary"))
			last = prefix
		}
		command := markdownCode(strings.TrimPrefix(commands[m.Name], "deliberd "))
		out.WriteString(markdownRow(markdownCode(m.Name), m.typeCell(), command, markdownText(m.Summary)))
	}
	return strings.TrimPrefix(out.String(), "\n")
}
