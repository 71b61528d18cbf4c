package catalog

import "encoding/json"

// Version is the version of A2UI that messages carry.
const Version = "v0.9"

// Surface is a tree with the data model that it binds to.
type Surface struct {
	Components json.RawMessage `json:"components"`
	Data       json.RawMessage `json:"data,omitempty"`
}

// Message is an A2UI message from a server. It has one of the three operations.
type Message struct {
	Version          string     `json:"version"`
	CreateSurface    *Operation `json:"createSurface,omitempty"`
	UpdateComponents *Operation `json:"updateComponents,omitempty"`
	UpdateDataModel  *Operation `json:"updateDataModel,omitempty"`
}

// Operation holds the fields of a message's operation.
type Operation struct {
	SurfaceID  string          `json:"surfaceId"`
	CatalogID  string          `json:"catalogId,omitempty"`
	Components json.RawMessage `json:"components,omitempty"`
	Path       string          `json:"path,omitempty"`
	Value      json.RawMessage `json:"value,omitempty"`
}

// Messages sends a surface whole. The first is createSurface, which a renderer
// must get only once: an update of the surface leaves it out.
func (s Surface) Messages(id string) []Message {
	data := s.Data
	if len(data) == 0 {
		data = json.RawMessage("{}")
	}
	return []Message{
		{Version: Version, CreateSurface: &Operation{SurfaceID: id, CatalogID: ID}},
		{Version: Version, UpdateComponents: &Operation{SurfaceID: id, Components: s.Components}},
		{Version: Version, UpdateDataModel: &Operation{SurfaceID: id, Path: "/", Value: data}},
	}
}

// Field is a row of a Card.
type Field struct {
	Label string `json:"label"`
	Value string `json:"value"`
}

// Fallback is the fixed layout, which replaces a tree that fails validation.
// It is valid whatever the fields say.
func Fallback(fields []Field) Surface {
	rows := make([]Field, len(fields))
	for i, f := range fields {
		rows[i] = Field{Plain(f.Label), Plain(f.Value)}
	}
	data, _ := json.Marshal(map[string][]Field{"fields": rows}) // strings always encode
	return Surface{json.RawMessage(`[{"id":"root","component":"Card","fields":{"path":"/fields"}}]`), data}
}

// Plain lets a person's text pass validation. Where it would count as HTML, the
// opening < or & becomes its full-width form, which the renderer turns back.
func Plain(text string) string {
	return markup.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '<' {
			return "＜" + found[1:]
		}
		return "＆" + found[1:]
	})
}
