package schema

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// boolean is true or false.
type boolean struct{}

func (boolean) keywords() keywords { return keywords{"type": "boolean"} }
func (boolean) fix() string        { return "use true or false" }
func (b boolean) check(w *canon.Walker) *fault {
	if c := w.Peek(); c != 't' && c != 'f' {
		return wrong(w, b)
	}
	w.Value()
	return nil
}

// anything is any value, null too, or any object.
type anything struct {
	object   bool
	maxBytes int // as it is written
}

func newAnything(t tags) (*anything, error) {
	most, err := t.count("maxBytes", unbounded)
	kind, ok := t.take("type")
	if ok && kind != "object" {
		return nil, ucd.Errorf(`type:%q: only "object" can be asked for`, kind)
	}
	return &anything{object: ok, maxBytes: most}, err
}

func (a *anything) keywords() keywords {
	k := keywords{}
	if a.object {
		k["type"] = "object"
	}
	if a.maxBytes != unbounded {
		k["description"] = fmt.Sprintf("At most %d bytes.", a.maxBytes)
	}
	return k
}

func (a *anything) check(w *canon.Walker) *fault {
	if a.object && w.Peek() != '{' {
		return wrong(w, a)
	}
	if n := len(w.Value()); n > a.maxBytes {
		return &fault{after: fmt.Sprintf(" has %d bytes", n), fix: fmt.Sprintf("give at most %d bytes", a.maxBytes)}
	}
	return nil
}

func (a *anything) fix() string {
	if a.object {
		return "give an object"
	}
	return "give a value"
}

// orNull is what encoding/json may write as null.
type orNull struct{ value }

func (n orNull) keywords() keywords {
	k := n.value.keywords()
	kind, ok := k["type"].(string)
	switch {
	case len(k) == 0:
		return k
	case !ok:
		return keywords{"anyOf": []keywords{k, {"type": "null"}}}
	}
	k["type"] = []string{kind, "null"}
	if enum, ok := k["enum"].([]string); ok {
		all := []any{nil}
		for _, e := range enum {
			all = append(all, e)
		}
		k["enum"] = all
	}
	return k
}

func (n orNull) check(w *canon.Walker) *fault {
	if w.Peek() == 'n' {
		w.Value()
		return nil
	}
	return n.value.check(w)
}
