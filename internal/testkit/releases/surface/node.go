package surface

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// principals are the kinds of principal, each of which is offered its own MCP
// tools. Each is registered under the name of its kind.
var principals = []string{"operator", "agent", "human"}

// addNode adds what needs a running node: methods, tools and routes.
func (s Surface) addNode(ctx context.Context, p Program, url string) error {
	for _, kind := range principals[1:] {
		if _, err := p.output(ctx, "", "agent", "new", kind); err != nil {
			return err
		}
		if _, err := p.output(ctx, "", "agent", "register", kind, "--kind", kind); err != nil {
			return err
		}
	}
	text, err := p.output(ctx, "", "token", "issue", "agent")
	if err != nil {
		return err
	}
	var issued struct{ Token string }
	if err := json.Unmarshal([]byte(text), &issued); err != nil || issued.Token == "" {
		return errors.Join(err, errors.New("deliberd token issue printed no token"))
	}
	return errors.Join(s.addMethods(ctx, url), s.addTools(ctx, p), s.addRoutes(ctx, url, issued.Token))
}

// form is the parameters and the result of a method in rpc.discover.
type form struct {
	Params []struct {
		Name     string
		Required bool
		Schema   *jsonSchema
	}
	Result struct{ Schema *jsonSchema }
}

func (f Facts) addForm(m form) {
	f["params object"] = true
	for _, p := range m.Params {
		f.addSchema("params."+p.Name, p.Schema)
		if p.Required {
			f["params."+p.Name+" "+required] = true
		}
	}
	f.addSchema("result", m.Result.Schema)
}

func (s Surface) addMethods(ctx context.Context, url string) error {
	_, text, err := request(ctx, "POST", url+"/rpc", "", `{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}`)
	if err != nil {
		return err
	}
	var answer struct {
		Result struct {
			Methods []struct {
				form
				Name       string
				Auth       string   `json:"x-auth"`
				By         []string `json:"x-by"`
				Deprecated bool
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &answer); err != nil || len(answer.Result.Methods) == 0 {
		return errors.Join(err, fmt.Errorf("rpc.discover answered %.200q", text))
	}
	for _, m := range answer.Result.Methods {
		if m.Deprecated {
			continue
		}
		facts := s.item("rpc " + m.Name)
		facts.addForm(m.form)
		facts["auth "+m.Auth] = true
		for _, kind := range m.By {
			facts["by "+kind] = true
		}
	}
	return nil
}

const listTools = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"surface","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/list"}
`

func (s Surface) addTools(ctx context.Context, p Program) error {
	for _, kind := range principals {
		text, err := p.output(ctx, listTools, "mcp", "--key", kind)
		if err != nil {
			return err
		}
		var answer struct {
			Result struct {
				Tools []struct {
					Name                      string
					InputSchema, OutputSchema *jsonSchema
				}
			}
		}
		last := text[strings.LastIndexByte(strings.TrimSpace(text), '\n')+1:]
		if err := json.Unmarshal([]byte(last), &answer); err != nil || len(answer.Result.Tools) == 0 {
			return errors.Join(err, fmt.Errorf("tools/list answered %.200q", last))
		}
		for _, tool := range answer.Result.Tools {
			facts := s.item("mcp " + tool.Name)
			facts["by "+kind] = true
			facts.addSchema("params", tool.InputSchema)
			facts.addSchema("result", tool.OutputSchema)
		}
	}
	return nil
}

func request(ctx context.Context, method, url, token, body string) (status int, answer string, err error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	req.Close = true
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("A2A-Version", "1.0")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	return res.StatusCode, string(text), err
}
