package machine

import (
	"encoding/json"
	"reflect"
	"sync"

	"github.com/deliberd/deliberd/machine/schema"
)

// Method is a declared action or query, without its former form. It builds its
// schema on first use, which suits a short-lived program that needs few methods.
// [Base.Methods] lists them.
type Method struct {
	Name    string
	Summary string
	Action  bool // false for a query
	// Decode is [Kind.Decode] or [Query.Decode].
	Decode func(json.RawMessage) (any, error)

	in func() *schema.Schema
}

// Schema is the JSON Schema of the body or the parameters; nil for the zero Method.
func (m Method) Schema() json.RawMessage {
	if m.in == nil {
		return nil
	}
	return m.in().Text()
}

// lazyIn builds the schema of a method's body or parameters on first use. If it and the next two were inlined, their
// closures would be compiled again for every declared method.
//
//go:noinline
func lazyIn(name string, t reflect.Type) func() *schema.Schema {
	return sync.OnceValue(func() *schema.Schema { return mustSchema(name, schema.In, t) })
}

// lazyKind builds an action's Kind on first use. Options run last, as they may read the schemas.
//
//go:noinline
func lazyKind(m Method, by []PrincipalKind, body, result reflect.Type, options []Option) func() Kind {
	return sync.OnceValue(func() Kind {
		k := Kind{
			Name:    m.Name,
			By:      by,
			Summary: m.Summary,
			Schema:  m.Schema(),
			Result:  mustSchema(m.Name, schema.Out, result).Text(),
			Since:   1,
			Decode:  m.Decode,
			schemaAt: func(version uint64) *schema.Schema {
				return mustSchema(m.Name, func(t reflect.Type) (*schema.Schema, error) { return schema.InVersion(t, version) }, body)
			},
		}
		for _, o := range options {
			o(&k)
		}
		return k
	})
}

// lazyQuery builds a Query, without its Run, on first use.
//
//go:noinline
func lazyQuery(m Method, result reflect.Type) func() Query {
	return sync.OnceValue(func() Query {
		return Query{
			Name:    m.Name,
			Summary: m.Summary,
			Schema:  m.Schema(),
			Result:  mustSchema(m.Name, schema.Out, result).Text(),
			Decode:  m.Decode,
		}
	})
}

func mustSchema(name string, of func(reflect.Type) (*schema.Schema, error), t reflect.Type) *schema.Schema {
	s, err := of(t)
	if err != nil {
		panic("machine: " + name + ": " + err.Error())
	}
	return s
}
