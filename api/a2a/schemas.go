package a2a

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/machine"
)

// The protocol's files have the names that it gives them, so a schema's path is that of its $id.
const (
	schemasPath = "/schemas/coalition/v0"
	catalogPath = "/catalog/coalitionkit-v0_9.json"
)

func (d *Door) listSchemas(w http.ResponseWriter, r *http.Request) {
	var files []string
	for _, name := range coalition.Names() {
		files = append(files, name+".json")
	}
	d.answer(w, r, map[string]any{"schemas": files, "catalog": catalogPath}, nil)
}

func (d *Door) schema(w http.ResponseWriter, r *http.Request) {
	file := r.PathValue("file")
	text, ok := coalition.Schema(strings.TrimSuffix(file, ".json"))
	if !ok {
		d.fail(w, r, machine.Refuse(machine.CodeNotFound, schemasPath+" lists them", "there is no schema %.64q", file))
		return
	}
	d.answer(w, r, json.RawMessage(text), nil)
}

func (d *Door) catalog(w http.ResponseWriter, r *http.Request) {
	var components []catalog.Component
	for _, name := range catalog.Core().Names() {
		component, _ := catalog.Core().Component(name)
		components = append(components, component)
	}
	d.answer(w, r, map[string]any{"id": catalog.ID, "components": components}, nil)
}
