package input

import (
	"cmp"
	"encoding"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"
)

// yamlWalk checks a document against the Go type that it will be decoded into,
// and rewrites its scalars in the form that the YAML library reads correctly.
type yamlWalk struct {
	file File
	seen map[yamlVisit]bool // aliases can repeat a node exponentially often
}

type yamlVisit struct {
	node *yaml.Node
	as   reflect.Type
}

var durationType = reflect.TypeFor[time.Duration]()

// value checks one value. An item, which is anything inside a list or a map, has no default that a null could keep.
func (w *yamlWalk) value(at **yaml.Node, t reflect.Type, name string, item bool) error {
	n := *at
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if n.Tag == "!!null" && needsValue(t) && item {
		return w.file.AtNode(n, fillNull, name+" must be "+kindOf(t)+", not empty or null")
	}
	if n.Tag == "!!null" || decodesItself(t) || w.seen[yamlVisit{n, t}] {
		return nil
	}
	want := yaml.ScalarNode
	switch t.Kind() {
	case reflect.Struct, reflect.Map:
		want = yaml.MappingNode
	case reflect.Slice, reflect.Array:
		want = yaml.SequenceNode
	}
	if n.Kind != want {
		return w.file.AtNode(n, correctYAML, name+" must be "+kindOf(t))
	}
	if want == yaml.ScalarNode {
		text, tag, err := scalar(n.Value, t)
		if err != nil {
			return w.file.AtNode(n, correctYAML, fmt.Sprintf("%s is %q: %v", name, n.Value, err))
		}
		if tag != "" {
			*at = &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: text, Line: n.Line, Column: n.Column}
		}
		return nil
	}
	w.seen[yamlVisit{n, t}] = true
	if want == yaml.MappingNode {
		return w.mapping(n, t, item || t.Kind() == reflect.Map)
	}
	for i := range n.Content {
		if err := w.value(&n.Content[i], t.Elem(), "an item of "+name, true); err != nil {
			return err
		}
	}
	return nil
}

func (w *yamlWalk) mapping(n *yaml.Node, t reflect.Type, item bool) error {
	fields, rest := yamlFields(t)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		field, known := fields[key.Value]
		switch {
		case key.Tag == "!!merge" && n.Content[i+1].Kind == yaml.SequenceNode:
			field = reflect.SliceOf(t)
		case key.Tag == "!!merge":
			field = t
		case !known && rest == nil:
			return w.file.AtNode(key, "use one of: "+strings.Join(slices.Sorted(maps.Keys(fields)), ", "), fmt.Sprintf("unknown key %q", key.Value))
		case !known:
			field = rest
		}
		if err := w.value(&n.Content[i+1], field, key.Value, item); err != nil {
			return err
		}
	}
	return nil
}

// yamlFields returns the types of a mapping's keys, and that of all other keys if it takes any.
func yamlFields(t reflect.Type) (fields map[string]reflect.Type, rest reflect.Type) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Map {
		return nil, t.Elem()
	}
	fields = map[string]reflect.Type{}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		switch {
		case name == "-" || !f.IsExported() && !f.Anonymous:
		case strings.Contains(options, "inline"):
			inner, other := yamlFields(f.Type)
			maps.Copy(fields, inner)
			rest = cmp.Or(other, rest)
		default:
			fields[cmp.Or(name, strings.ToLower(f.Name))] = f.Type
		}
	}
	return fields, rest
}

func decodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	_, unmarshals := p.MethodByName("UnmarshalYAML")
	return unmarshals || t.Kind() == reflect.Interface || t == reflect.TypeFor[yaml.Node]() || p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// YAMLScalar decodes one scalar into the variable that v points to, as [File.YAML] does a field.
func YAMLScalar(n *yaml.Node, v any) error {
	text, tag, err := scalar(n.Value, reflect.TypeOf(v).Elem())
	if err != nil {
		return err
	}
	return (&yaml.Node{Kind: yaml.ScalarNode, Tag: cmp.Or(tag, "!!str"), Value: text}).Decode(v)
}

// scalar returns the plain form of a value and its YAML tag; no tag for text.
func scalar(text string, t reflect.Type) (plain, tag string, err error) {
	switch zero := reflect.Zero(t); {
	case t == durationType:
		d, err := Duration(text)
		return d.String(), "!!str", err
	case zero.CanInt():
		n, err := Int(text, t.Bits())
		return strconv.FormatInt(n, 10), "!!int", err
	case zero.CanUint():
		n, err := Uint(text, t.Bits())
		return strconv.FormatUint(n, 10), "!!int", err
	case zero.CanFloat():
		x, err := Number(text)
		return strconv.FormatFloat(x, 'e', -1, 64), "!!float", err
	case t.Kind() == reflect.Bool:
		b, err := Bool(text)
		return strconv.FormatBool(b), "!!bool", err
	}
	return text, "", nil
}

// kindOf names a Go type in a file's terms.
func kindOf(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t == durationType:
		return "a duration"
	case zero.CanInt(), zero.CanUint():
		return "a whole number"
	case zero.CanFloat():
		return "a number"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		return "a list, such as [a, b]"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Map:
		return "a mapping of keys to values"
	}
	return "a string"
}
