package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// need is a rule between two members: if a text has a value, a list must be
// there with at least one item.
type need struct {
	member int // the text, by its place among the fields
	is     string
	list   int
}

// readNeeds reads the tag needs: "text=value:list;…".
func (o *object) readNeeds(t tags) (all []need, err error) {
	v, ok := t.take("needs")
	if !ok {
		return nil, nil
	}
	for _, rule := range strings.Split(v, ";") {
		choice, list, _ := strings.Cut(rule, ":")
		member, is, _ := strings.Cut(choice, "=")
		n := need{is: is}
		var known, listed bool
		n.member, known = o.index[member]
		n.list, listed = o.index[list]
		if !known || !listed {
			return nil, ucd.Errorf("needs:%q: write text=value:list, both of them members", rule)
		}
		if text, ok := o.fields[n.member].value.(*text); !ok || !slices.Contains(text.enum, is) {
			return nil, ucd.Errorf("needs:%q: %s has no such value", rule, member)
		}
		if _, ok := o.fields[n.list].value.(*array); !ok || !o.fields[n.list].optional {
			return nil, ucd.Errorf("needs:%q: %s is no list that may be left out", rule, list)
		}
		all = append(all, n)
	}
	return all, nil
}

func (n need) keywords(o *object) keywords {
	member, list := o.fields[n.member].name, o.fields[n.list].name
	return keywords{
		"if":   keywords{"properties": keywords{member: keywords{"const": n.is}}, "required": []string{member}},
		"then": keywords{"properties": keywords{list: keywords{"minItems": 1}}, "required": []string{list}},
	}
}

// note marks what field i, which starts at w, says to the needs.
func (o *object) note(i int, w canon.Walker, full, chosen uint64) (uint64, uint64) {
	switch w.Peek() {
	case '[':
		if w.Next(']') {
			full |= 1 << i
		}
	case '"':
		text := string(w.Text())
		for k, n := range o.needs {
			if n.member == i && n.is == text {
				chosen |= 1 << k
			}
		}
	}
	return full, chosen
}

func (n need) fault(o *object) *fault {
	list := &o.fields[n.list]
	return list.own(&fault{after: " is missing or empty", fix: fmt.Sprintf("%s %s needs at least one item in it", o.fields[n.member].name, n.is)})
}
