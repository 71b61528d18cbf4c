package catalog

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Views is what a pack's views file declares.
type Views struct {
	// Catalog is the core catalog and the pack's own components.
	Catalog *Catalog
	// Order lists component names by role, then by device.
	Order map[string]map[string][]string
}

var (
	componentName = lazyregexp.New(`^[A-Z][A-Za-z0-9]{0,63}$`)
	propName      = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_]{0,63}$`)
)

// ParseViews reads a pack's views, converted to JSON, and reports all problems at
// once. Roles are those that the pack declares.
//
//	components:
//	  Note: {props: [title, body], required: [title]}
//	  Gauge: {props: {level: number, unit: {type: enum, values: [l, ml], required: true}}, doors: [wide]}
//	order:
//	  keeper: {wide: [Card, Note]}
//
// A prop that is only named has the type any.
func ParseViews(text []byte, roles []string) (Views, []Problem) {
	var r report
	document, _ := r.decode(text, nil)
	top := r.object(document, nil, "components", "order")
	views := Views{Catalog: r.extension(top["components"], path{"components"}), Order: map[string]map[string][]string{}}
	order := r.object(top["order"], path{"order"})
	for _, role := range keys(order) {
		at := path{"order", role}
		if !slices.Contains(roles, role) {
			r.add(RuleUnknownRole, at, "the pack declares no role %q", role)
		}
		views.Order[role] = r.order(views.Catalog, order[role], at)
	}
	return views, r
}

func (r *report) order(c *Catalog, value any, at path) map[string][]string {
	order := map[string][]string{}
	devices := r.object(value, at)
	for _, device := range keys(devices) {
		at := at.key(device)
		r.device(device, at)
		order[device] = r.list(devices[device], at)
		for i, name := range order[device] {
			if _, ok := c.Component(name); !ok {
				r.add(RuleUnknownComponent, at.index(i), "%q is not in the catalog; use a core component or declare it under components", name)
			}
		}
	}
	return order
}

func (r *report) device(name string, at path) {
	if !slices.Contains(Devices(), name) {
		r.add(RuleUnknownDevice, at, "unknown device %q; the devices are %s", name, strings.Join(Devices(), ", "))
	}
}

func (r *report) extension(value any, at path) *Catalog {
	declared := r.object(value, at)
	if len(declared) == 0 {
		return Core()
	}
	c := &Catalog{components: maps.Clone(Core().components)}
	for _, name := range keys(declared) {
		at := at.key(name)
		if _, taken := c.components[name]; taken {
			r.add(RuleOverride, at, "%s is a core component, which a pack cannot replace; choose another name", name)
			continue
		}
		if !componentName.MatchString(name) {
			r.add(RuleShape, at, "a component's name is a capital letter and up to 63 letters or digits")
		}
		c.components[name] = r.component(name, declared[name], at)
	}
	return c
}

func (r *report) component(name string, value any, at path) Component {
	fields := r.object(value, at, "props", "required", "doors", "events", "states", "family", "description")
	c := Component{Name: name, Family: "pack", Props: r.props(fields["props"], at.key("props"))}
	for _, door := range r.list(fields["doors"], at.key("doors")) {
		if slices.Contains(Devices(), door) {
			c.Devices = append(c.Devices, door)
			continue
		}
		// Packs of the reference implementation list the props that hold child components here.
		c.Props = slices.DeleteFunc(c.Props, func(p Prop) bool { return p.Name == door })
		c.Props = append(c.Props, r.props(map[string]any{door: string(Children)}, at.key("doors"))...)
	}
	if len(c.Devices) == 0 {
		c.Devices = Devices()
	}
	for _, event := range r.list(fields["events"], at.key("events")) {
		c.Events = append(c.Events, Event{Name: event})
	}
	for i, required := range r.list(fields["required"], at.key("required")) {
		if found := slices.IndexFunc(c.Props, func(p Prop) bool { return p.Name == required }); found >= 0 {
			c.Props[found].Required = true
		} else {
			r.add(RuleUnknownProp, at.key("required").index(i), "%q is required but is not among the props", required)
		}
	}
	return c
}

func (r *report) props(value any, at path) (props []Prop) {
	declared, typed := value.(map[string]any)
	if !typed {
		declared = map[string]any{}
		for _, name := range r.list(value, at) {
			declared[name] = string(Any)
		}
	}
	for _, name := range keys(declared) {
		if !propName.MatchString(name) || name == "id" || name == "component" {
			r.add(RuleShape, at, "%q cannot name a prop: use a letter and up to 63 letters, digits or underscores, other than id and component", name)
		}
		props = append(props, r.prop(name, declared[name], at.key(name)))
	}
	return props
}

func (r *report) prop(name string, value any, at path) Prop {
	kind, short := value.(string)
	p := Prop{Name: name}
	if !short {
		fields := r.object(value, at, "type", "required", "values", "description")
		kind, _ = fields["type"].(string)
		p.Values = r.list(fields["values"], at.key("values"))
		var isBool bool
		if p.Required, isBool = fields["required"].(bool); !isBool && fields["required"] != nil {
			r.add(RuleShape, at.key("required"), "must be true or false")
		}
	}
	switch p.Type = Type(kind); {
	case !slices.Contains(types, p.Type):
		r.add(RulePropType, at, "unknown type %q; the types are %v", kind, types)
	case (p.Type == Enum) != (len(p.Values) > 0):
		r.add(RulePropType, at, "an enum needs values, and no other type takes them")
	}
	return p
}
