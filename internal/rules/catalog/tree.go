package catalog

import "github.com/deliberd/deliberd/internal/base/lazyregexp"

// The limits of a tree.
const (
	MaxComponents = 500
	MaxDepth      = 24
)

// Root is the id of a tree's top component.
const Root = "root"

var nodeID = lazyregexp.New(`^[A-Za-z0-9_.-]{1,64}$`)

// node is a component in a tree.
type node struct {
	at       path
	children []string
	reached  bool
}

// Validate checks a tree, which is a flat JSON list of {id, component, props...},
// and the data model that it binds to. Without data, bindings are not followed.
// Paths of problems begin with "components" or "data".
func (c *Catalog) Validate(tree, data []byte) []Problem {
	v := validator{catalog: c, nodes: map[string]*node{}, bound: len(data) > 0}
	if v.bound {
		v.data, _ = v.decode(data, path{"data"})
		v.content(v.data, path{"data"})
	}
	top := path{"components"}
	document, ok := v.decode(tree, top)
	items, isList := document.([]any)
	switch {
	case !ok:
	case !isList:
		v.add(RuleShape, top, "a tree is a list of components")
	case len(items) > MaxComponents:
		v.add(RuleTooLarge, top, "the tree has %d components; the limit is %d", len(items), MaxComponents)
	default:
		for i, item := range items {
			v.node(item, top.index(i))
		}
		v.links(top)
	}
	return v.report
}

type validator struct {
	report
	catalog *Catalog
	data    any
	bound   bool
	nodes   map[string]*node
	ids     []string // in the order of the list
}

func (v *validator) node(item any, at path) {
	fields := v.object(item, at)
	n := &node{at: at}
	switch id, _ := fields["id"].(string); {
	case !nodeID.MatchString(id):
		v.add(RuleID, at.key("id"), "an id is 1 to 64 letters, digits, dots, hyphens or underscores")
	case v.nodes[id] != nil:
		v.add(RuleID, at.key("id"), "the id %q is used twice", id)
	default:
		v.nodes[id], v.ids = n, append(v.ids, id)
	}
	name, _ := fields["component"].(string)
	component, ok := v.catalog.Component(name)
	if !ok {
		v.add(RuleUnknownComponent, at.key("component"), "%q is not in the catalog", name)
		return
	}
	for _, key := range keys(fields) {
		if p, ok := component.Prop(key); ok {
			n.children = append(n.children, v.value(p, fields[key], at.key(key))...)
		} else if key != "id" && key != "component" {
			v.add(RuleUnknownProp, at.key(key), "%s has no prop %q", name, key)
		}
	}
	for _, p := range component.Props {
		if _, given := fields[p.Name]; p.Required && !given {
			v.add(RuleMissingProp, at, "%s needs the prop %s", name, p.Name)
		}
	}
}

// links checks that the components form one tree under the root.
func (v *validator) links(top path) {
	if v.nodes[Root] == nil {
		v.add(RuleRoot, top, "no component has the id %q", Root)
		return
	}
	v.descend(Root, 1, map[string]bool{})
	for _, id := range v.ids {
		if n := v.nodes[id]; !n.reached {
			v.add(RuleOrphan, n.at, "%q cannot be reached from the root", id)
		}
	}
}

// descend visits each component once. One that had two parents could double the work of a renderer at every level.
func (v *validator) descend(id string, depth int, above map[string]bool) {
	n := v.nodes[id]
	n.reached, above[id] = true, true
	defer delete(above, id)
	if depth == MaxDepth+1 {
		v.add(RuleTooDeep, n.at, "the tree is deeper than %d", MaxDepth)
	}
	for _, name := range n.children {
		switch child := v.nodes[name]; {
		case child == nil:
			v.add(RuleMissingChild, n.at, "no component has the id %q", name)
		case above[name]:
			v.add(RuleCycle, n.at, "%q contains itself", name)
		case child.reached:
			v.add(RuleSharedChild, n.at, "%q is a child twice; give each use a component of its own", name)
		default:
			v.descend(name, depth+1, above)
		}
	}
}
