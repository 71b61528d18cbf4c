package catalog

import (
	"encoding/json"
	"slices"
)

// Placeholders lists the placeholders that a valid surface draws, in order.
func (s Surface) Placeholders() []string {
	var nodes []map[string]any
	var data any
	_ = json.Unmarshal(s.Components, &nodes) // valid
	_ = json.Unmarshal(s.Data, &data)        // valid, or absent
	var names []string
	for _, n := range nodes {
		name, _ := n["component"].(string)
		names = append(names, name)
		template := n["template"]
		if pointer, ok := binding(template); ok && pointer != "" {
			template = resolve(data, pointer)
		}
		if item, ok := template.(string); ok && name == "List" {
			names = append(names, item)
		}
	}
	return placeholdersAmong(names)
}

// Placeholders lists the placeholders that a pack's orders name, in order.
func (v Views) Placeholders() []string {
	var names []string
	for _, role := range keys(v.Order) {
		for _, device := range keys(v.Order[role]) {
			names = append(names, v.Order[role][device]...)
		}
	}
	return placeholdersAmong(names)
}

func placeholdersAmong(names []string) []string {
	names = slices.DeleteFunc(names, func(name string) bool { return !Core().components[name].Placeholder })
	slices.Sort(names)
	return slices.Compact(names)
}
