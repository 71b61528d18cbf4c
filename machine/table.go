package machine

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// ActionOf is the name of a kind of action ("agora.vote") with the types of
// the body it takes and of the answer it gives.
type ActionOf[B, R any] string

// QueryOf is the name of a query with the types of its parameters and answer.
type QueryOf[P, R any] string

// Table is what one machine declares, each thing once: its kinds of action and
// its queries. S is what its handlers work on, usually a struct that holds a
// [*Step]. Doors, the SDK and documents are derived from it.
type Table[S any] struct {
	name    string
	methods []Method
	actions []func() Kind // each is built on first use, as are the queries
	apply   map[string]func(S, any) (any, error)
	queries []func() Query
	answer  map[string]func(S, json.RawMessage) (any, error)
	earlier *Table[S] // the former forms; nil: none
}

// NewTable makes the table of the machine with this name.
func NewTable[S any](name string) *Table[S] {
	return &Table[S]{name: name, apply: map[string]func(S, any) (any, error){}, answer: map[string]func(S, json.RawMessage) (any, error){}}
}

// Option changes a declared kind of action.
type Option func(*Kind)

// Strangers lets nodes send the action that are not members yet.
func Strangers(k *Kind) { k.Strangers = true }

// Binding declares a kind whose answer somebody acts on: see [Kind].
func Binding(k *Kind) { k.Binding = true }

// Since declares a kind that the state machine has from a version on.
func Since(version uint64) Option { return func(k *Kind) { k.Since = version } }

// DeclareAction declares a kind of action: its verb, who may send it, one line on what it
// is for, and what decides it. The handler's types say what it takes and answers.
//
// Schemas are built and options applied on first use. A type that has no schema is a
// mistake in the program: [Base.Kinds] panics on it, so no state machine is assembled.
func DeclareAction[S, B, R any](t *Table[S], verb string, by []PrincipalKind, summary string, do func(S, B) (R, error), options ...Option) ActionOf[B, R] {
	name := t.name + "." + verb
	t.add(name)
	in := lazyIn(name, reflect.TypeFor[B]())
	m := Method{Name: name, Summary: summary, Action: true, in: in}
	m.Decode = func(body json.RawMessage) (any, error) { return decode[B](in(), body) }
	t.methods = append(t.methods, m)
	t.actions = append(t.actions, lazyKind(m, by, reflect.TypeFor[B](), reflect.TypeFor[R](), slices.Clone(options)))
	t.apply[name] = func(s S, body any) (any, error) { return do(s, body.(B)) }
	return ActionOf[B, R](name)
}

// DeclareQuery declares a query: a read of committed state, which writes nothing.
// Its schemas are built on first use: [Base.Queries] panics on a type that has none.
func DeclareQuery[S, P, R any](t *Table[S], verb, summary string, do func(S, P) (R, error)) QueryOf[P, R] {
	name := t.name + "." + verb
	t.add(name)
	in := lazyIn(name, reflect.TypeFor[P]())
	m := Method{Name: name, Summary: summary, in: in}
	m.Decode = func(params json.RawMessage) (any, error) { return decodeParams[P](in(), params) }
	t.methods = append(t.methods, m)
	t.queries = append(t.queries, lazyQuery(m, reflect.TypeFor[R]()))
	t.answer[name] = func(s S, params json.RawMessage) (any, error) {
		p, err := decodeParams[P](in(), params)
		if err != nil {
			return nil, err
		}
		return do(s, p)
	}
	return QueryOf[P, R](name)
}

func (t *Table[S]) add(name string) {
	if t.apply[name] != nil || t.answer[name] != nil {
		panic(fmt.Sprintf("machine: %s is declared twice", name))
	}
}

// Base is the part of a [Machine] that follows from its table: Name, Kinds,
// Queries and Apply.
type Base[S any] struct {
	table *Table[S]
	begin func(*Step) S
}

// NewBase serves a table; begin makes what handlers work on.
func NewBase[S any](t *Table[S], begin func(*Step) S) Base[S] { return Base[S]{t, begin} }

// Name implements [Machine].
func (b Base[S]) Name() string { return b.table.name }

// Methods lists the table's actions and queries in the order of their declaration.
// Unlike Kinds and Queries, it builds no schema.
func (b Base[S]) Methods() []Method { return slices.Clone(b.table.methods) }

// Kinds implements [Machine].
func (b Base[S]) Kinds() []Kind {
	out := slices.Grow([]Kind(nil), len(b.table.actions))
	for _, build := range b.table.actions {
		k := build()
		if b.table.earlier != nil {
			k.Former = b.table.formerKind(k.Name)
		}
		out = append(out, k)
	}
	return out
}

// Queries implements [Machine].
func (b Base[S]) Queries() []Query {
	out := make([]Query, len(b.table.queries))
	for i, build := range b.table.queries {
		out[i] = b.runnable(build())
	}
	return out
}

// runnable gives a query its Run.
func (b Base[S]) runnable(q Query) Query {
	answer := b.table.answer[q.Name]
	q.Run = func(tx Tx, ctx Ctx, reader string, params json.RawMessage) (any, error) {
		return answer(b.begin(&Step{Tx: tx, Ctx: ctx, Actor: reader}), params)
	}
	return q
}

// Apply implements [Machine].
func (b Base[S]) Apply(tx Tx, ctx Ctx, c Call) (any, []Event, error) {
	a := c.Action()
	apply, body := b.table.apply[a.Kind], c.Body
	if old, ok := body.(formerBody); ok {
		apply, body = b.table.earlier.apply[a.Kind], old.body
	}
	if apply == nil {
		return nil, nil, Refuse(CodeUnknownKind, "rpc.discover lists the kinds", "%s has no kind %.64q", b.table.name, a.Kind)
	}
	s := &Step{Tx: tx, Ctx: ctx, Actor: a.Actor, ID: a.ID, KID: a.KID, Signed: c.Text()}
	answer, err := apply(b.begin(s), body)
	return answer, s.Events, err
}

// Passive is for machines that only act when an action comes, and whose events
// everybody may read. What a machine does besides, it defines itself.
type Passive struct{}

// Due implements [Machine]: nothing ends by time alone.
func (Passive) Due(Tx, Ctx) ([]Event, error) { return nil, nil }

// Next implements [Machine]: nothing is scheduled.
func (Passive) Next(Tx) (Stamp, bool, error) { return 0, false, nil }

// React implements [Machine]: no other machine's event matters.
func (Passive) React(Tx, Ctx, Event) ([]Event, error) { return nil, nil }

// Asks implements [Machine]: nobody is asked anything.
func (Passive) Asks(Tx, Ctx, string) ([]Ask, error) { return nil, nil }

// MayRead implements [Machine]: no event is restricted.
func (Passive) MayRead(Tx, Ctx, string, string) (bool, error) { return true, nil }
