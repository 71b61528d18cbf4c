package schema

import "github.com/deliberd/deliberd/internal/base/canon"

// dict is an object of whatever members.
type dict struct{ item value }

func (d *dict) keywords() keywords {
	return keywords{"type": "object", "additionalProperties": d.item.keywords()}
}

func (d *dict) check(w *canon.Walker) *fault {
	if w.Peek() != '{' {
		return wrong(w, d)
	}
	for w.Next('}') {
		name := w.Name()
		if f := d.item.check(w); f != nil {
			return f.at(string(name))
		}
	}
	return nil
}

func (d *dict) fix() string { return "give an object" }
