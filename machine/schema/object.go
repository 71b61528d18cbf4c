package schema

import (
	"errors"
	"fmt"
	"math/bits"
	"reflect"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// object is a struct. Sets of its members are bits, in the order of fields.
type object struct {
	fields   []field
	index    map[string]int
	required uint64
	groups   []group
	needs    []need
	open     bool // takes unknown members
}

// field is one member.
type field struct {
	name     string
	value    value
	optional bool
	doc      string
	code     string
}

// maxFields is how many members fit the bits.
const maxFields = 64

// group is a rule between members: at most one of them, or at least one.
type group struct {
	names   []string
	members uint64
	most    bool
}

func (c compiler) object(t reflect.Type) (*object, error) {
	members, rules, err := c.members(t)
	if err != nil {
		return nil, err
	}
	if len(members) > maxFields {
		return nil, fmt.Errorf("%v has more than %d members", t, maxFields)
	}
	o := &object{index: map[string]int{}, open: c.out}
	for i, m := range members {
		f, err := c.field(m)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", m.name, err)
		}
		o.fields = append(o.fields, f)
		o.index[f.name] = i
		if !f.optional {
			o.required |= 1 << i
		}
	}
	for _, rule := range rules {
		most, err1 := o.rules(rule, "atMostOne", true)
		least, err2 := o.rules(rule, "atLeastOne", false)
		needs, err3 := o.readNeeds(rule)
		if err := errors.Join(err1, err2, err3, rule.done()); err != nil {
			return nil, err
		}
		o.groups = append(append(o.groups, most...), least...)
		o.needs = append(o.needs, needs...)
	}
	return o, nil
}

// rules reads the groups of one tag: "a,b;c,d".
func (o *object) rules(t tags, name string, most bool) (all []group, err error) {
	v, ok := t.take(name)
	if !ok {
		return nil, nil
	}
	for _, names := range strings.Split(v, ";") {
		g := group{names: strings.Split(names, ","), most: most}
		for _, member := range g.names {
			i, ok := o.index[member]
			switch {
			case !ok:
				return nil, ucd.Errorf("%s names %q, which is no member", name, member)
			case !o.fields[i].optional:
				return nil, ucd.Errorf("%s names %q, which is always there", name, member)
			}
			g.members |= 1 << i
		}
		if len(g.names) < 2 || bits.OnesCount64(g.members) != len(g.names) {
			return nil, ucd.Errorf("%s:%q: a group has two members or more", name, names)
		}
		all = append(all, g)
	}
	return all, nil
}

func (o *object) keywords() keywords {
	properties, required := keywords{}, []string{}
	for _, f := range o.fields {
		k := f.value.keywords()
		if more, ok := k["description"].(string); ok && f.doc != "" {
			k["description"] = f.doc + " " + more
		} else if f.doc != "" {
			k["description"] = f.doc
		}
		properties[f.name] = k
		if !f.optional {
			required = append(required, f.name)
		}
	}
	k := keywords{"type": "object", "properties": map[string]any(properties)}
	if len(required) > 0 {
		k["required"] = required
	}
	if !o.open {
		k["additionalProperties"] = false
	}
	var all []keywords
	for _, g := range o.groups {
		all = append(all, g.keywords()...)
	}
	for _, n := range o.needs {
		all = append(all, n.keywords(o))
	}
	if len(all) == 1 {
		for name, v := range all[0] { // order: one keyword
			k[name] = v
		}
	} else if len(all) > 1 {
		k["allOf"] = all
	}
	return k
}

// keywords are several schemas which must all hold.
func (g *group) keywords() []keywords {
	if !g.most {
		var any []keywords
		for _, name := range g.names {
			any = append(any, keywords{"required": []string{name}})
		}
		return []keywords{{"anyOf": any}}
	}
	var all []keywords
	for i, a := range g.names {
		for _, b := range g.names[i+1:] {
			all = append(all, keywords{"not": keywords{"required": []string{a, b}}})
		}
	}
	return all
}

func (o *object) check(w *canon.Walker) *fault {
	if w.Peek() != '{' {
		return wrong(w, o)
	}
	var has, full, chosen uint64 // members that are there, lists with items; needs that apply
	for next := 0; w.Next('}'); {
		name := w.Name()
		i := next // members mostly come in the order of the fields
		if i >= len(o.fields) || o.fields[i].name != string(name) {
			var known bool
			if i, known = o.index[string(name)]; !known {
				if !o.open {
					return o.unknown(string(name))
				}
				w.Value()
				continue
			}
		}
		next = i + 1
		has |= 1 << i
		start := *w
		if f := o.fields[i].check(w); f != nil {
			return f
		}
		if o.needs != nil {
			full, chosen = o.note(i, start, full, chosen)
		}
	}
	if missing := o.required &^ has; missing != 0 {
		return o.fields[bits.TrailingZeros64(missing)].missing()
	}
	for i := range o.groups {
		if f := o.groups[i].check(o, has); f != nil {
			return f
		}
	}
	for i := range o.needs {
		if n := &o.needs[i]; chosen&(1<<i) != 0 && full&(1<<n.list) == 0 {
			return n.fault(o)
		}
	}
	return nil
}

func (o *object) fix() string {
	if len(o.fields) == 0 {
		return "give an object without members: {}"
	}
	return "give an object with " + list(o.names(), "and")
}

func (o *object) names() []string {
	var names []string
	for _, f := range o.fields {
		names = append(names, f.name)
	}
	return names
}

func (o *object) unknown(name string) *fault {
	f := &fault{before: `there is no member "`, after: `"`, settled: true}
	switch near := nearest(name, o.names()); {
	case near != "":
		f.fix = "did you mean " + near + "?"
	case len(o.fields) == 0:
		f.fix = "leave it out; there are no members here"
	case len(o.fields) == 1:
		f.fix = "the only member is " + o.fields[0].name
	default:
		f.fix = "the members are " + list(o.names(), "and")
	}
	return f.at(cut(name, 40))
}

func (f *field) check(w *canon.Walker) *fault {
	null := w.Peek() == 'n'
	wrong := f.value.check(w)
	if wrong == nil {
		return nil
	}
	if null && f.optional {
		wrong.fix = "leave it out, or " + wrong.fix
	}
	return f.own(wrong)
}

// own puts a fault under the member's name and, if it is not one of a member
// further inside, under its code.
func (f *field) own(wrong *fault) *fault {
	if !wrong.settled && f.code != "" {
		wrong.code = f.code
	}
	wrong.settled = true
	return wrong.at(f.name)
}

func (f *field) missing() *fault {
	fix := f.doc
	if fix == "" {
		fix = f.value.fix()
	}
	return f.own(&fault{after: " is missing", fix: fix})
}

func (g *group) check(o *object, has uint64) *fault {
	switch n := bits.OnesCount64(has & g.members); {
	case g.most && n > 1:
		var both []string
		for _, name := range g.names {
			if has&(1<<o.index[name]) != 0 {
				both = append(both, name)
			}
		}
		f := &fault{after: " stands beside " + list(both[1:], "and"), fix: "give one of " + list(g.names, "and") + " only", settled: true}
		return f.at(both[0])
	case !g.most && n == 0:
		f := &fault{before: "neither ", after: " nor " + strings.Join(g.names[1:], " nor ") + " is given", fix: "give " + list(g.names, "or"), settled: true}
		return f.at(g.names[0])
	}
	return nil
}
