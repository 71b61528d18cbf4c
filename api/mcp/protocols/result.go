package protocols

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// merge joins the members of values that encode as JSON objects.
func merge(parts ...any) (object, error) {
	all := object{}
	for _, part := range parts {
		text, err := json.Marshal(part)
		if err == nil {
			err = json.Unmarshal(text, &all)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// show answers with the members of all parts.
func show(parts ...any) (*sdk.CallToolResult, error) {
	content, err := merge(parts...)
	if err != nil {
		return nil, err
	}
	return present(content, func(rest []byte) (string, error) {
		outline, _ := mcp.ShortOutline(rest)
		return outline, nil
	})
}

// present makes a result. Its text begins with the member summary, where there is one, and
// outlines the others.
func present(content object, outlineOf func(rest []byte) (string, error)) (*sdk.CallToolResult, error) {
	if note := content.text("note"); note != "" { // at the top of an answer it is the machine's advice
		content["note"] = canon.MustMarshal(inToolNames(note))
	}
	structured, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	summary := content.text("summary")
	delete(content, "summary")
	rest, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	outline, err := outlineOf(rest)
	return mcp.Result(strings.TrimSpace(summary+"\n\n"+outline), json.RawMessage(structured)), err
}

// advising makes the errors of a tool name tools that the caller has.
func advising(s *mcp.Server, call mcp.ToolFunc) mcp.ToolFunc {
	return func(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		result, err := call(ctx, p, req)
		if r, ok := machine.IsRefusal(err); ok {
			err = &client.Error{Code: r.Code, Message: r.Message, Fix: r.Fix, Data: r.Data}
		}
		if e, ok := errors.AsType[*client.Error](err); ok {
			if e.Fix = withinReach(s, p, inToolNames(e.Fix)); e.Fix == "" {
				e.Fix = "call agent_inbox to see what you are asked now"
			}
		}
		return result, err
	}
}

var toolName = lazyregexp.New(`\b[a-z]+_[a-z_]+\b`)

// withinReach replaces each clause of an advice that names a tool which is switched off.
func withinReach(s *mcp.Server, p *mcp.Participant, advice string) string {
	tools := slices.Collect(maps.Values(toolOf()))
	clauses := strings.Split(advice, "; ")
	for i, clause := range clauses {
		for _, name := range toolName.FindAllString(clause, -1) {
			if set, _, _ := strings.Cut(name, "_"); slices.Contains(tools, name) && !s.Chosen(p, name) {
				clauses[i] = "check the arguments against agent_inbox, or ask the user to add the tool set " + set + " to this server's settings"
			}
		}
	}
	return strings.Join(slices.Compact(clauses), "; ")
}
