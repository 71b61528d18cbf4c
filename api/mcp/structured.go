package mcp

import (
	"encoding/json"
	"slices"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/base/visible"
)

// modelClients name the clients that give their model the structured content in place of
// the text. Any other client may be a program that needs the exact values.
var modelClients = []string{"claude-code", "codex-mcp-client"}

// readByModel reports whether a client's model reads the structured content.
func (p *Participant) readByModel(client *sdk.Implementation) bool {
	return p.EscapeStructured || client != nil && slices.Contains(modelClients, client.Name)
}

// escapeText escapes the text of a result, which a model reads in any client.
func escapeText(result *sdk.CallToolResult) {
	for _, c := range result.Content {
		if text, ok := c.(*sdk.TextContent); ok {
			text.Text = visible.Text(text.Text)
		}
	}
}

// escapeStructured makes the structured content fit for a model. If that exceeds a page, or
// the caller asks for a page, it is left out, and the client falls back on the text.
func escapeStructured(result *sdk.CallToolResult, arguments json.RawMessage) {
	content := result.StructuredContent
	result.StructuredContent = nil
	var paging struct {
		Page int `json:"text_page"`
	}
	_ = json.Unmarshal(arguments, &paging) // the tool has refused anything but a number
	text, err := json.Marshal(content)
	if err != nil || content == nil || paging.Page != 0 || len(text) > pageBytes {
		return
	}
	value, whole := escaped(decodeOutlined(text))
	if text, err = json.Marshal(value); whole && err == nil && len(text) <= pageBytes {
		result.StructuredContent = json.RawMessage(text)
	}
}

// escaped is a decoded JSON value with its strings and field names escaped. whole is false
// if two names of an object have become equal, so that one field would hide the other.
func escaped(v any) (_ any, whole bool) {
	switch v := v.(type) {
	case string:
		return visible.Text(v), true
	case []any:
		for i := range v {
			if v[i], whole = escaped(v[i]); !whole {
				return nil, false
			}
		}
	case map[string]any:
		fields := make(map[string]any, len(v))
		for name, value := range v {
			if fields[visible.Text(name)], whole = escaped(value); !whole {
				return nil, false
			}
		}
		return fields, len(fields) == len(v)
	}
	return v, true
}

// withoutOutputSchemas is for the clients that get [escapeStructured]: with a schema they
// would refuse a result that has only text.
func withoutOutputSchemas(tools []*sdk.Tool) {
	for i, t := range tools {
		bare := *t
		bare.OutputSchema = nil
		tools[i] = &bare
	}
}
