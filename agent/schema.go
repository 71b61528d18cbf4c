package agent

import (
	"encoding/json"
	"sync"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// shownSchemas are the schemas of bodies as handlers see them. On the wire, the width of
// evidence is named confidence, which models take for certainty: the opposite. Handlers are
// shown width, and the old name as deprecated.
var shownSchemas = sync.OnceValue(func() map[string]json.RawMessage {
	all := map[string]json.RawMessage{}
	for name, kind := range kinds() {
		var schema map[string]any
		all[name] = kind.Schema
		if json.Unmarshal(kind.Schema, &schema) != nil {
			continue
		}
		if item := objectAt(schema, "properties", "evidence", "items", "properties"); item["confidence"] != nil {
			item["width"] = item["confidence"]
			item["confidence"] = map[string]any{"type": "number", "minimum": 0, "maximum": 1, "deprecated": true, "description": "The old name of width. It is not a certainty."}
			all[name] = canon.MustMarshal(schema)
		}
	}
	return all
})

// objectAt is the object at a path in decoded JSON, or nil.
func objectAt(object map[string]any, path ...string) map[string]any {
	for _, name := range path {
		object, _ = object[name].(map[string]any)
	}
	return object
}
