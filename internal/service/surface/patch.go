package surface

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Change is one operation of a JSON Patch (RFC 6902).
type Change struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	Value json.RawMessage `json:"value,omitempty"`
}

// Fields are the members of a JSON object. Each is valid JSON on one line.
type Fields = map[string]json.RawMessage

// AppendFields appends an object's members, each after a comma.
func AppendFields(out []byte, all Fields) []byte {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		out = append(append(canon.AppendText(append(out, ','), key), ':'), all[key]...)
	}
	return out
}

// Join is the opposite of [Split].
func Join(all Fields) json.RawMessage {
	return slices.Concat([]byte("{"), bytes.TrimPrefix(AppendFields(nil, all), []byte(",")), []byte("}"))
}

// AppendPatch appends a patch as JSON, without reading its values again.
func AppendPatch(out []byte, patch []Change) []byte {
	out = append(out, '[')
	for i, c := range patch {
		if i > 0 {
			out = append(out, ',')
		}
		out = canon.AppendText(append(canon.AppendText(append(out, `{"op":`...), c.Op), `,"path":`...), c.Path)
		if c.Value != nil {
			out = append(append(out, `,"value":`...), c.Value...)
		}
		out = append(out, '}')
	}
	return append(out, ']')
}

var pointerStep = strings.NewReplacer("~", "~0", "/", "~1")

// Diff appends the changes that turn the fields of the object at path into others. nil stands for no object.
func Diff(patch []Change, path string, from, to Fields) []Change {
	switch {
	case from == nil && to != nil:
		return append(patch, Change{"add", path, Join(to)})
	case from != nil && to == nil:
		return append(patch, Change{"remove", path, nil})
	}
	var changed []string
	for key := range from {
		if _, kept := to[key]; !kept {
			changed = append(changed, key)
		}
	}
	for key, value := range to {
		if !bytes.Equal(from[key], value) {
			changed = append(changed, key)
		}
	}
	slices.Sort(changed)
	for _, key := range changed {
		switch at := path + "/" + pointerStep.Replace(key); {
		case to[key] == nil:
			patch = append(patch, Change{"remove", at, nil})
		case from[key] == nil:
			patch = append(patch, Change{"add", at, to[key]})
		default:
			patch = diffValue(patch, at, from[key], to[key])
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
		return Diff(patch, path, Split(from), Split(to))
	}
	if end := len(from) - 1; both("[") && len(to) > end && to[end] == ',' && bytes.HasPrefix(to, from[:end]) { // it has only grown
		n := 0
		for w := canon.Walk(from); w.Next(']'); w.Value() {
			n++
		}
		for i, item := range items(slices.Concat([]byte("["), to[end+1:])) {
			patch = append(patch, Change{"add", path + "/" + strconv.Itoa(n+i), item})
		}
		return patch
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

// Split takes a valid JSON object apart without decoding it, which would be most of the cost of a diff.
func Split(text []byte) Fields {
	all := Fields{}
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
