package surface

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/canon"
)

// Change is one operation of a JSON Patch (RFC 6902).
type Change struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	Value json.RawMessage `json:"value,omitempty"`
}

var pointerStep = strings.NewReplacer("~", "~0", "/", "~1")

// Diff appends the changes that turn the fields of the object at path into others. All are valid JSON.
func Diff(patch []Change, path string, from, to map[string]json.RawMessage) []Change {
	for _, key := range slices.Sorted(maps.Keys(from)) {
		if _, kept := to[key]; !kept {
			patch = append(patch, Change{"remove", path + "/" + pointerStep.Replace(key), nil})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(to)) {
		at := path + "/" + pointerStep.Replace(key)
		if old, known := from[key]; known {
			patch = diffValue(patch, at, old, to[key])
		} else {
			patch = append(patch, Change{"add", at, to[key]})
		}
	}
	return patch
}

func diffValue(patch []Change, path string, from, to json.RawMessage) []Change {
	if bytes.Equal(from, to) {
		return patch
	}
	both := func(bracket string) bool {
		return bytes.HasPrefix(from, []byte(bracket)) && bytes.HasPrefix(to, []byte(bracket))
	}
	if both("{") {
		return Diff(patch, path, fields(from), fields(to))
	}
	var a, b []json.RawMessage
	if both("[") {
		a, b = items(from), items(to)
	}
	if !both("[") || len(b) < len(a) {
		return append(patch, Change{"replace", path, to})
	}
	for i, item := range b {
		if at := path + "/" + strconv.Itoa(i); i < len(a) {
			patch = diffValue(patch, at, a[i], item)
		} else {
			patch = append(patch, Change{"add", at, item})
		}
	}
	return patch
}

// fields and items split valid JSON without decoding it, which is most of the cost of a diff.
func fields(text []byte) map[string]json.RawMessage {
	all := map[string]json.RawMessage{}
	for w := canon.Walk(text); w.Next('}'); {
		name := string(w.Name())
		all[name] = w.Value()
	}
	return all
}

func items(text []byte) (all []json.RawMessage) {
	for w := canon.Walk(text); w.Next(']'); {
		all = append(all, w.Value())
	}
	return all
}
