// Package catalog holds the closed set of components that a Coalition's surfaces
// are made of, reads the components and orders that a Discipline Pack adds, and
// validates component trees. It is pure.
//
// # Items of arrays
//
// The catalog does not say what the items of an array hold. The renderer takes an item's name from label, title,
// name, text or summary, and knows id, status, detail, start, end, value and url. It shows other fields with their
// names. samples.ts has the shapes of plans, places and masks. A List whose template names a component draws each
// item as that component, with the item's fields as props.
package catalog

import (
	_ "embed"
	"maps"
	"slices"
	"strings"
	"sync"
)

// ID names the catalog in A2UI messages. Renderers refuse any other.
const ID = "coalitionkit/v0_9"

// Type is the type of a prop.
type Type string

// The types of props. Except for Child and Children, a prop may also be given as
// a data binding; Binding takes nothing else.
const (
	String   Type = "string"
	Number   Type = "number"
	Integer  Type = "integer"
	Boolean  Type = "boolean"
	Datetime Type = "datetime"
	Ident    Type = "id"
	Enum     Type = "enum"
	Binding  Type = "binding"
	Subject  Type = "subject"
	Scope    Type = "scope"
	Child    Type = "child"
	Children Type = "children"
	Array    Type = "array"
	Object   Type = "object"
	Any      Type = "any"
)

var types = []Type{String, Number, Integer, Boolean, Datetime, Ident, Enum, Binding, Subject, Scope, Child, Children, Array, Object, Any}

// Devices lists what a surface can be rendered on. The protocol calls them doors.
func Devices() []string { return []string{"wide", "compact", "message", "voice", "lens", "mcp-app"} }

// Prop is a property of a component.
type Prop struct {
	Name     string   `json:"name"`
	Type     Type     `json:"type"`
	Required bool     `json:"required,omitempty"`
	Values   []string `json:"values,omitempty"` // of an enum; without them it takes any string
}

// Event is something that a component reports when a person uses it.
type Event struct {
	Name string   `json:"name"`
	Args []string `json:"args,omitempty"`
}

// Component describes one component. Its slices are shared: do not change them.
type Component struct {
	Name    string   `json:"name"`
	Family  string   `json:"family"` // "pack" for one that a pack adds
	Devices []string `json:"devices"`
	Props   []Prop   `json:"props"` // sorted by name
	Events  []Event  `json:"events,omitempty"`
	// Placeholder says that the renderer shows the props, but may not do what the name says.
	// Validation must ignore it: validation is a replicated rule, and this changes between releases.
	Placeholder bool `json:"placeholder,omitempty"`
}

// Prop finds a prop by its name.
func (c Component) Prop(name string) (Prop, bool) {
	i := slices.IndexFunc(c.Props, func(p Prop) bool { return p.Name == name })
	if i < 0 {
		return Prop{}, false
	}
	return c.Props[i], true
}

// Catalog is a set of components. It never changes, and is safe for concurrent use.
type Catalog struct{ components map[string]Component }

// Component finds a component by its name.
func (c *Catalog) Component(name string) (Component, bool) {
	found, ok := c.components[name]
	return found, ok
}

// Names lists the components in order.
func (c *Catalog) Names() []string { return slices.Sorted(maps.Keys(c.components)) }

//go:embed components.txt
var table string

var core = sync.OnceValue(func() *Catalog {
	c := &Catalog{components: map[string]Component{}}
	family := ""
	for line := range strings.SplitSeq(table, "\n") {
		switch line = strings.TrimSuffix(line, "\r"); {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			family = strings.Trim(line, "[]")
		default:
			component := parseRow(line, family)
			c.components[component.Name] = component
		}
	}
	return c
})

// Core is the catalog without extensions.
func Core() *Catalog { return core() }

// parseRow reads a line of components.txt, whose head describes the format.
func parseRow(line, family string) Component {
	columns := strings.Split(line, ";")
	name, letters, _ := strings.Cut(columns[0], " ")
	name, implemented := strings.CutSuffix(name, "*")
	c := Component{Name: name, Family: family, Placeholder: !implemented}
	devices := append(Devices(), "push")
	for _, letter := range letters {
		c.Devices = append(c.Devices, devices[strings.IndexRune("wcmvlap", letter)])
	}
	for _, text := range split(columns[1], ",") {
		name, kind, typed := strings.Cut(text, ":")
		p := Prop{Type: Type(kind)}
		p.Name, p.Required = strings.CutSuffix(name, "!")
		if !typed {
			p.Type = String
		} else if kind[0] == '(' {
			p.Type, p.Values = Enum, split(strings.Trim(kind, "()"), "|")
		}
		c.Props = append(c.Props, p)
	}
	for _, text := range split(columns[2], ",") {
		name, args, _ := strings.Cut(strings.TrimSuffix(text, ")"), "(")
		c.Events = append(c.Events, Event{name, split(args, " ")})
	}
	return c
}

func split(text, separator string) (parts []string) {
	for part := range strings.SplitSeq(text, separator) {
		if part = strings.Trim(part, " "); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}
