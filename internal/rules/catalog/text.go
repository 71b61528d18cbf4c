package catalog

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// The sizes of a surface as text. A last line says if something did not fit.
const (
	maxTextBytes = 16 << 10
	lensLines    = 6
	lensWidth    = 80
)

var (
	// leading are the props and keys that name a thing, and are written without their own name.
	leading = []string{"title", "label", "name", "text", "summary", "what", "goal", "question", "message", "script", "markdown", "alt", "ariaLabel", "body", "description", "caption"}
	// silent are the props that only say how a screen draws a component, or what it sends.
	silent = ucd.Fields(`action align allow anchor busy columns dashed decorations dismissible display earcon format gap glyph holdMs icon lines maxLength
		page pageSize placeholder poster presentation reserves ring selectable selection shape show_schema side size sortable spacing src step subject submit_event
		submit_label acceptLabel template tone trailingIcon variant waveform width zoom`)
	// offered are the props whose items a person chooses from.
	offered   = []string{"options", "choices", "plans"}
	wordStart = lazyregexp.New(`([a-z])([A-Z])`)
)

// Text renders a surface for a device without a screen: lines for "message",
// sentences in one line for "voice", and a few short lines for "lens". Any other
// device gets the lines of "message". An invalid tree gives its problems instead.
func (c *Catalog) Text(s Surface, device string) (string, []Problem) {
	if problems := c.Validate(s.Components, s.Data); len(problems) > 0 {
		return "", problems
	}
	w := writer{catalog: c, device: device, nodes: map[string]map[string]any{}, left: maxTextBytes}
	var nodes []map[string]any
	_ = json.Unmarshal(s.Components, &nodes) // validated
	_ = json.Unmarshal(s.Data, &w.data)      // validated, or absent
	for _, n := range nodes {
		id, _ := n["id"].(string)
		w.nodes[id] = n
	}
	w.component(Root)
	return w.String(), nil
}

type writer struct {
	catalog *Catalog
	device  string
	nodes   map[string]map[string]any
	data    any
	lines   []string
	left    int // bytes; it also bounds the work, since every component may bind to all the data
	cut     bool
}

// line adds a line. A value cannot start another one, nor hold control or direction-changing characters.
func (w *writer) line(text string) {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return r == ' ' || !ucd.IsPrint(r) && r != '\u200c' && r != '\u200d' // emoji and some scripts need the joiners
	}), " ")
	if text == "" || w.cut {
		return
	}
	if w.cut = len(text) > w.left; w.cut {
		text = strings.ToValidUTF8(text[:w.left], "")
	}
	w.left -= len(text)
	w.lines = append(w.lines, text)
}

func (w *writer) String() string {
	lines := w.lines
	if w.device == "lens" {
		if len(lines) > lensLines {
			lines, w.cut = lines[:lensLines-1], true
		}
		for i, line := range lines {
			if utf8.RuneCountInString(line) > lensWidth {
				lines[i] = string([]rune(line)[:lensWidth-1]) + "…"
			}
		}
	}
	if w.cut {
		lines = append(lines, "There is more on your screen.")
	}
	if w.device != "voice" {
		return strings.Join(lines, "\n")
	}
	for i, line := range lines {
		if last, _ := utf8.DecodeLastRuneInString(line); !strings.ContainsRune(".!?:…。؟", last) {
			lines[i] += "."
		}
	}
	return strings.Join(lines, " ")
}

func (w *writer) component(id string) {
	if w.cut {
		return
	}
	n := w.nodes[id]
	name, _ := n["component"].(string)
	c, _ := w.catalog.Component(name)
	values := map[string]any{}
	var children []string
	for _, p := range c.Props {
		switch value := n[p.Name]; {
		case p.Type == Child || p.Type == Children:
			ids, _ := stringsOf(value)
			if one, ok := value.(string); ok {
				ids = []string{one}
			}
			children = append(children, ids...)
		case c.Family == "pack" || !slices.Contains(silent, p.Name) && !strings.HasSuffix(p.Name, "_id"):
			if value = w.bind(value); p.Type != Boolean || value == true { // a flag that is not set says nothing
				values[p.Name] = value
			}
		}
	}
	if name == "Icon" {
		delete(values, "name")
	}
	w.props(values)
	for _, child := range children {
		w.component(child)
	}
	if asksConsent(c) {
		w.line("Only you can answer this, in your own session.")
	}
}

func asksConsent(c Component) bool {
	return slices.ContainsFunc(c.Events, func(e Event) bool {
		return slices.Contains([]string{"decide", "approve", "charter.accept", "tension.choose", "plan.decide", "commit.approve", "sign.confirm", "elicitation.accept"}, e.Name)
	})
}

// bind replaces the bindings in a prop, at any depth, by their values.
func (w *writer) bind(value any) any {
	if pointer, ok := binding(value); ok && strings.HasPrefix(pointer, "/") {
		return resolve(w.data, pointer)
	}
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			value[i] = w.bind(item)
		}
	case map[string]any:
		for _, key := range keys(value) {
			value[key] = w.bind(value[key])
		}
	}
	return value
}

func (w *writer) props(values map[string]any) {
	if label, ok := values["label"].(string); ok && values["value"] != nil {
		values["label"] = label + ": " + w.measure(values)
		for _, key := range []string{"value", "min", "max", "unit"} {
			delete(values, key)
		}
	}
	for _, key := range ordered(values) {
		items, isList := values[key].([]any)
		switch {
		case isList && len(items) > 0:
			w.items(key, items)
		case slices.Contains(leading, key):
			w.line(w.phrase(values[key]))
		default:
			w.line(named(words(key), w.phrase(values[key])))
		}
	}
}

// measure is a value with its maximum and unit, such as "3 of 5 tasks".
func (w *writer) measure(values map[string]any) string {
	text := w.phrase(values["value"])
	if most := w.phrase(values["max"]); most != "" {
		text += " of " + most
	}
	return ucd.TrimSpace(text + " " + w.phrase(values["unit"]))
}

func (w *writer) items(key string, items []any) {
	bare := slices.Contains([]string{"fields", "pairs", "items", "rows", "entries"}, key)
	if !bare {
		w.line(words(key) + ":")
	}
	for i := 0; i < len(items) && !w.cut; i++ {
		switch text := w.phrase(items[i]); {
		case text == "":
		case slices.Contains(offered, key):
			w.line(strconv.Itoa(i+1) + ". " + text)
		case w.device == "voice" || key == "fields" || key == "pairs":
			w.line(text)
		default:
			w.line("- " + text)
		}
	}
}

// phrase is any value within a line.
func (w *writer) phrase(value any) string {
	switch value := value.(type) {
	case string:
		if at, err := time.Parse(time.RFC3339, value); err == nil {
			return at.UTC().Format("Mon 2 Jan 2006 15:04 UTC")
		}
		return value
	case bool:
		return map[bool]string{true: "yes", false: "no"}[value]
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case []any:
		return w.join(len(value), "; ", func(i int) string { return w.phrase(value[i]) })
	case map[string]any:
		return w.record(value)
	}
	return ""
}

func (w *writer) record(fields map[string]any) string {
	if number, ok := boundNumber(fields); ok {
		return w.phrase(number)
	}
	if label, ok := cmp.Or(fields["label"], fields["key"]).(string); ok && len(fields) == 2 && fields["value"] != nil {
		if value := w.phrase(fields["value"]); ucd.ToLower(value) != ucd.ToLower(label) {
			return named(label, value)
		}
		return label
	}
	names := ordered(fields)
	return w.join(len(names), ", ", func(i int) string {
		key, text := names[i], w.phrase(fields[names[i]])
		switch {
		case slices.Contains(leading, key):
			return text
		case slices.Contains(leading, names[0]) && (key == "id" || key == "subject" || strings.HasSuffix(key, "_id")):
			return ""
		}
		return named(ucd.ToLower(words(key)), text)
	})
}

// join joins the parts that are not empty, and stops once they cannot fit.
func (w *writer) join(n int, separator string, part func(int) string) string {
	var parts []string
	for i, size := 0, 0; i < n && size <= w.left; i++ {
		if text := part(i); text != "" {
			parts, size = append(parts, text), size+len(text)
		}
	}
	return strings.Join(parts, separator)
}

// ordered lists the keys that have values: those that name a thing, then the others by alphabet, with a start before its end.
func ordered(fields map[string]any) []string {
	first := append(slices.Clip(leading), "start", "end")
	rank := func(key string) uint { return uint(slices.Index(first, key)) } // -1 sorts last
	names := slices.DeleteFunc(keys(fields), func(key string) bool { return fields[key] == nil })
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return names
}

func named(name, value string) string {
	if value == "" {
		return ""
	}
	return name + ": " + value
}

// words turns a key such as decision_deadline or yourPart into a label.
func words(key string) string {
	text := ucd.ToLower(strings.ReplaceAll(wordStart.ReplaceAllString(key, "$1 $2"), "_", " "))
	_, first := utf8.DecodeRuneInString(text)
	return ucd.ToUpper(text[:first]) + text[first:]
}
