package decidecmd

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

const (
	shownChanges = 20
	changeDepth  = 4   // levels of objects that are compared field by field
	changeLength = 100 // characters of a name or a value
)

// changeLines say how the arguments of two calls differ, apart from $earlier. Both are canonical JSON.
func changeLines(before, after json.RawMessage) []string {
	lines := changedFields("", before, after, changeDepth)
	if more := len(lines) - shownChanges; more > 0 {
		return append(lines[:shownChanges], "and "+cli.Counted(more, "more change"))
	}
	if len(lines) == 0 {
		return []string{"no argument has changed since"}
	}
	return lines
}

func changedFields(path string, before, after json.RawMessage, depth int) (lines []string) {
	var old, now map[string]json.RawMessage
	_, _ = json.Unmarshal(before, &old), json.Unmarshal(after, &now) // both are objects
	oldShown, nowShown := shownValues(before), shownValues(after)
	names := slices.AppendSeq(slices.Collect(maps.Keys(old)), maps.Keys(now))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		label := path + toolcall.Name(toolcall.Cut(name, changeLength))
		switch a, b := old[name], now[name]; {
		case bytes.Equal(a, b), label == toolcall.EarlierField:
		case depth > 1 && bytes.HasPrefix(a, []byte("{")) && bytes.HasPrefix(b, []byte("{")):
			lines = append(lines, changedFields(label+".", a, b, depth-1)...)
		default:
			lines = append(lines, "changed "+label+": "+contrast(oldShown[name], nowShown[name]))
		}
	}
	return lines
}

// shownValues are the fields of an object, with their secrets marked.
func shownValues(object json.RawMessage) map[string]string {
	values := map[string]string{}
	for _, f := range (toolcall.Call{Arguments: object}).Fields() {
		values[f.Name] = string(f.Value)
	}
	return values
}

// contrast writes an old and a new value. Long ones begin shortly before their first difference.
func contrast(before, after string) string {
	old, now := []rune(before), []rune(after)
	same := 0
	for same < min(len(old), len(now)) && old[same] == now[same] {
		same++
	}
	excerpt := func(value []rune) string {
		text := string(value)
		if len(value) == 0 {
			return "(absent)"
		}
		if max(len(old), len(now)) > changeLength && same > changeLength/2 {
			text = "…" + string(value[same-changeLength/4:])
		}
		return toolcall.Escape(toolcall.Cut(text, changeLength))
	}
	return excerpt(old) + " → " + excerpt(now)
}
