package pack

import (
	"encoding/json"
	"errors"
	"io"
	"math"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine/schema"
)

// document is a YAML or JSON file as a JSON value, with the line of each part.
type document struct {
	l       *loader
	file    string
	value   any
	lines   map[pointer]int
	order   map[pointer][]string // the keys of each mapping, as written
	faulty  map[pointer]bool     // where a problem was reported: it explains any further one there
	entries int                  // converted so far; aliases count each time
}

// Bounds of a document, which its aliases or references could otherwise multiply.
const (
	maxEntries = 100_000
	maxNesting = 40
)

func (l *loader) newDocument(file string) *document {
	return &document{l: l, file: path.Clean(file), lines: map[pointer]int{}, order: map[pointer][]string{}, faulty: map[pointer]bool{}}
}

func (d *document) report(rule Rule, at pointer, format string, args ...any) {
	line := 0
	for p := at; ; p = p.parent() {
		if d.faulty[p] {
			return
		}
		if line == 0 {
			line = d.lines[p]
		}
		if p == "" {
			break
		}
	}
	message := ucd.Sprintf(format, args...)
	if d.faulty[at] = true; at != "" {
		message = ucd.Sprintf("%.200s: %s", at.dotted(), message)
	}
	d.l.add(rule, d.file, max(line, 1), "%s", message)
}

// open parses the file that a document names at a place; nil if it cannot.
func (l *loader) open(from *document, at pointer, name string, parse func(*document, string) bool) *document {
	text, ok := l.text(from, at, name)
	if d := l.newDocument(name); ok && parse(d, text) {
		return d
	}
	return nil
}

var (
	yamlError = lazyregexp.New(`^yaml: (?:line (\d+): )?`)
	// countsFromZero matches the errors of the library's parser, as opposed to its scanner.
	countsFromZero = lazyregexp.New(`did not find expected (key|node content|'[,-]'|<)`)
)

func (d *document) parseYAML(text string) bool {
	dec := yaml.NewDecoder(strings.NewReader(text))
	var top, more yaml.Node
	err := dec.Decode(&top)
	if err == nil {
		if err = dec.Decode(&more); err == nil && more.Content[0].Tag != "!!null" {
			d.l.add(RuleYAML, d.file, more.Line, "a second document begins; keep one")
			return false
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		prefix := append(yamlError.FindStringSubmatch(err.Error()), "", "")
		line, _ := strconv.Atoi(prefix[1])
		if countsFromZero.MatchString(err.Error()) {
			line++
		}
		d.l.add(RuleYAML, d.file, max(line, 1), "%s", strings.TrimPrefix(err.Error(), prefix[0]))
		return false
	}
	if len(top.Content) == 0 {
		d.l.add(RuleYAML, d.file, 1, "the file is empty")
		return false
	}
	d.lines[""] = top.Content[0].Line
	if d.value = d.convert(top.Content[0], "", 0); d.entries > maxEntries {
		d.l.add(RuleYAML, d.file, 1, "it is nested more than %d deep, an alias contains itself, or aliases expand to too much", maxNesting)
		return false
	}
	return true
}

func (d *document) convert(n *yaml.Node, at pointer, depth int) any {
	if d.entries += 1 + len(n.Value)/16; depth > maxNesting || d.entries > maxEntries {
		d.entries = maxEntries + 1
		return nil
	}
	switch n.Kind {
	case yaml.AliasNode:
		return d.convert(n.Alias, at, depth+1)
	case yaml.MappingNode:
		return d.mapping(n, at, depth)
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, item := range n.Content {
			d.lines[at.item(i)] = item.Line
			list[i] = d.convert(item, at.item(i), depth+1)
		}
		return list
	}
	return d.scalar(n, at)
}

func (d *document) mapping(n *yaml.Node, at pointer, depth int) any {
	out, own := map[string]any{}, map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		d.entries += len(key.Value) / 16
		switch {
		case key.Tag == "!!merge":
			d.merge(out, d.convert(value, at, depth+1), at)
		case key.Kind != yaml.ScalarNode:
			d.l.add(RuleYAML, d.file, key.Line, "a key must be a string or a number")
		case own[key.Value]:
			d.l.add(RuleYAML, d.file, key.Line, "the key %.64q appears twice", key.Value)
		default:
			own[key.Value], d.lines[at.key(key.Value)] = true, key.Line
			if !slices.Contains(d.order[at], key.Value) && len(d.order[at]) < 256 {
				d.order[at] = append(d.order[at], key.Value)
			}
			out[key.Value] = d.convert(value, at.key(key.Value), depth+1)
		}
	}
	return out
}

// merge applies the key <<, whose mappings supply the keys that are missing.
func (d *document) merge(into map[string]any, from any, at pointer) {
	list, isList := from.([]any)
	if !isList {
		list = []any{from}
	}
	for _, item := range list {
		defaults, ok := item.(map[string]any)
		if !ok && d.entries <= maxEntries {
			d.report(RuleYAML, at.key("<<"), "must be a mapping or a list of mappings")
		}
		for key, value := range defaults { // order: each its own entry
			if _, set := into[key]; !set {
				into[key] = value
			}
		}
	}
}

func (d *document) scalar(n *yaml.Node, at pointer) any {
	var number float64
	switch n.ShortTag() {
	case "!!null":
		return nil
	case "!!str", "!!timestamp":
		return n.Value
	case "!!bool":
		return ucd.ToLower(n.Value) == "true"
	case "!!int", "!!float":
		if n.Decode(&number) == nil && math.Abs(number) <= canon.MaxInteger {
			return json.Number(strconv.FormatFloat(number, 'f', -1, 64))
		}
		d.report(RuleYAML, at, "the number is out of range; if it is text, put it in quotes")
	default:
		d.report(RuleYAML, at, "the tag %.40s is not supported; if it is text, put it in quotes", n.Tag)
	}
	return nil
}

func (d *document) parseJSON(text string) bool {
	canonical, err := canon.CanonicalizeIntegers([]byte(text))
	if err != nil {
		at := &canon.Error{}
		errors.As(err, &at)
		d.l.add(RuleJSON, d.file, lineAt(text, at.Offset), "%s", canon.Detail(err))
		return false
	}
	d.value, _ = jsonschema.UnmarshalJSON(strings.NewReader(string(canonical))) // it has just been checked
	dec := json.NewDecoder(strings.NewReader(text))
	line, counted := 1, int64(0)
	var locate func(pointer)
	locate = func(at pointer) {
		token, _ := dec.Token()
		line += strings.Count(text[counted:dec.InputOffset()], "\n")
		counted, d.lines[at] = dec.InputOffset(), line
		if _, nested := token.(json.Delim); !nested {
			return
		}
		for i := 0; dec.More(); i++ {
			var name json.Token = strconv.Itoa(i)
			if token == json.Delim('{') {
				name, _ = dec.Token()
			}
			locate(at.key(name.(string)))
		}
		_, _ = dec.Token()
	}
	locate("")
	return true
}

// toJSON is a part of a document in canonical form.
func toJSON(value any) json.RawMessage {
	text, _ := canon.Marshal(value) // only what exceeds 1 MiB fails, and is then reported as missing
	return text
}

// decode fills v with as much of the document as fits, and reports every place that
// does not fit the tags of v's type. It returns false if the document is not a mapping.
func (d *document) decode(rule Rule, v any) bool {
	if _, ok := d.value.(map[string]any); !ok {
		d.report(rule, "", "the file must contain a mapping of keys to values")
		return false
	}
	shape := shapeOf(reflect.TypeOf(v).Elem())
	d.value = relax(d.value, shape.tree)
	for _, wrong := range violations(shape.compiled.Validate(d.value)) {
		if wrong.unknown {
			wrong.message += shape.hint(wrong.at)
		}
		d.report(rule, wrong.at, "%s", wrong.message)
	}
	text, _ := json.Marshal(d.value) // it holds JSON values only
	if err := json.Unmarshal(text, v); err != nil && len(d.faulty) == 0 {
		d.report(rule, "", "%v", err)
	}
	return true
}

// shape is the JSON Schema of a type that a file is decoded into.
type shape struct {
	tree     any
	compiled *jsonschema.Schema
}

var shapes sync.Map // of *shape, by type

func shapeOf(t reflect.Type) *shape {
	if s, ok := shapes.Load(t); ok {
		return s.(*shape)
	}
	var s shape
	tree, err := jsonschema.UnmarshalJSON(strings.NewReader(string(schemaOf(t).Text())))
	if s.tree = tree; err == nil {
		s.compiled, err = compileSchema(tree, nil, true)
	}
	if err != nil {
		panic(err) // a mistake in the tags of this package
	}
	shapes.Store(t, &s)
	return &s
}

// below is the schema of a key or an item, in a schema of package machine/schema.
func below(s any, name string) any {
	node, _ := s.(map[string]any)
	if named, ok := node["properties"].(map[string]any); ok {
		return named[name]
	}
	if node["items"] != nil {
		return node["items"]
	}
	return node["additionalProperties"]
}

// hint names the key that an unknown one resembles, or all that are allowed there.
func (s *shape) hint(at pointer) string {
	names, node := strings.Split(string(at), "/")[1:], s.tree
	for _, name := range names[:len(names)-1] {
		node = below(node, name)
	}
	object, _ := node.(map[string]any)
	named, _ := object["properties"].(map[string]any)
	for _, known := range sortedKeys(named) {
		if name := names[len(names)-1]; len(name) > 3 && len(name) < 64 && schema.NameDistance(name, known) <= 2 {
			return "; did you mean " + known + "?"
		}
	}
	return "; the keys here are: " + strings.Join(sortedKeys(named), ", ")
}

var yaml11Booleans = map[string]bool{"yes": true, "on": true, "no": false, "off": false}

// relax accepts two habits of YAML: a known key without a value is absent, and yes, no,
// on and off are booleans where one is expected.
func relax(value, s any) any {
	node, _ := s.(map[string]any)
	switch v := value.(type) {
	case string:
		if b, ok := yaml11Booleans[ucd.ToLower(v)]; ok && node["type"] == "boolean" {
			return b
		}
	case []any:
		for i := range v {
			v[i] = relax(v[i], node["items"])
		}
	case map[string]any:
		named, _ := node["properties"].(map[string]any)
		for _, key := range sortedKeys(v) {
			if v[key] = relax(v[key], below(s, key)); v[key] == nil && named[key] != nil {
				delete(v, key)
			}
		}
	}
	return value
}
