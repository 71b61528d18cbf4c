package protocols

import (
	"context"
	"encoding/json"
	"fmt"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// paging is what every tool that reads takes besides its parameters. A result's text is
// shortened to what clients pass to a model.
type paging struct {
	Page int `json:"text_page,omitempty" minimum:"1" doc:"If the result's text was shortened: which page of the full text to show."`
}

// readFunc answers a call with the members of its structured content.
type readFunc func(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error)

// paged makes a tool of a read.
func paged(read readFunc) mcp.ToolFunc {
	return func(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		want, arguments, err := cut[paging](req.Params.Arguments, "text_page")
		if err != nil {
			return nil, err
		}
		content, err := read(ctx, p, arguments)
		if err != nil {
			return nil, err
		}
		return present(content, func(rest []byte) (string, error) { return want.text(rest) })
	}
}

func (p paging) text(content []byte) (string, error) {
	if outline, whole := mcp.ShortOutline(content); whole && p.Page <= 1 {
		return outline, nil
	} else if p.Page == 0 {
		_, pages := mcp.OutlinePage(content, 1)
		return fmt.Sprintf("This text is shortened. To read all of it, repeat the call with \"text_page\": 1 to %d.\n\n%s", pages, outline), nil
	}
	page, pages := mcp.OutlinePage(content, p.Page)
	if p.Page > pages {
		return "", machine.Refuse(machine.CodeNotFound, fmt.Sprintf("give a text_page from 1 to %d", pages), "the text has no page %d", p.Page)
	}
	sum := canon.Hash(content)
	return fmt.Sprintf("Page %d of %d of text %x. If another page names another text, the result has changed: start again. A + joins the parts of a long string.\n\n%s", p.Page, pages, sum[:4], page), nil
}

// cut takes one member out of the arguments, and decodes it as the T that has only this member.
func cut[T any](arguments json.RawMessage, name string) (member T, rest json.RawMessage, err error) {
	all, err := merge(arguments)
	if err != nil || all[name] == nil {
		return member, arguments, err
	}
	if member, err = machine.Decode[T](fmt.Appendf(nil, "{%q:%s}", name, all[name])); err != nil {
		return member, nil, err
	}
	delete(all, name)
	rest, err = json.Marshal(all)
	return member, rest, err
}
