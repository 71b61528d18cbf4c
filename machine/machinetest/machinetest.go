// Package machinetest runs one machine without a cluster: an in-memory Tx, a
// World made of tables, and a driver that applies signed actions the way
// package fsm does. It is for tests of machines.
package machinetest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"sync"
	"testing"

	"github.com/oklog/ulid/v2"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/eventdata"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Genesis is the cluster id of every test world.
const Genesis = "00000000000000000000000000000000000000000000000000000000000000ff"

// compiled holds the schemas of answers by their text: property tests make a bench for every case.
var compiled sync.Map

// Mem is an in-memory Tx.
type Mem map[string][]byte

// Get implements machine.Tx.
func (m Mem) Get(k []byte) ([]byte, error) { return m[string(k)], nil }

// Put implements machine.Tx; it copies the value.
func (m Mem) Put(k, v []byte) error { m[string(k)] = bytes.Clone(append([]byte{}, v...)); return nil }

// Delete implements machine.Tx.
func (m Mem) Delete(k []byte) error { delete(m, string(k)); return nil }

// Range implements machine.Tx.
func (m Mem) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	var keys []string
	for k := range m {
		if k >= string(from) && (to == nil || k < string(to)) {
			keys = append(keys, k)
		}
	}
	sort.Strings(keys)
	for _, k := range keys {
		if more, err := f([]byte(k), m[k]); err != nil || !more {
			return err
		}
	}
	return nil
}

// World is a machine.World of tables.
type World struct {
	Principals  map[string]machine.Principal
	Grants      map[string]map[string]machine.Grant // principal, exact domain
	Committees  map[uint64]machine.Committee
	Checkpoints map[uint64]machine.Checkpoint
	Usages      map[string]machine.Usage
}

// Principal implements machine.World.
func (w *World) Principal(id string) (machine.Principal, bool, error) {
	p, ok := w.Principals[id]
	return p, ok, nil
}

// Grant implements machine.World.
func (w *World) Grant(principal, domain string) (machine.Grant, bool, error) {
	g, ok := w.Grants[principal][domain]
	return g, ok, nil
}

// Holders implements machine.World.
func (w *World) Holders(domain string) ([]string, error) {
	var out []string
	for id, grants := range w.Grants {
		if _, ok := grants[domain]; ok && w.Principals[id].Active {
			out = append(out, id)
		}
	}
	sort.Strings(out)
	return out, nil
}

// Operators implements machine.World.
func (w *World) Operators() (n int, err error) {
	for _, p := range w.Principals { // order: counted
		if p.Kind == machine.Operator {
			n++
		}
	}
	return n, nil
}

// Committee implements machine.World.
func (w *World) Committee(epoch uint64) (machine.Committee, bool, error) {
	c, ok := w.Committees[epoch]
	return c, ok, nil
}

// Usage implements machine.World.
func (w *World) Usage(id string) (machine.Usage, error) { return w.Usages[id], nil }

// Checkpoint implements machine.World.
func (w *World) Checkpoint(seq uint64) (machine.Checkpoint, bool, error) {
	c, ok := w.Checkpoints[seq]
	return c, ok, nil
}

// Bench drives one machine.
type Bench struct {
	T       testing.TB
	Machine machine.Machine
	Tx      Mem
	World   *World
	Now     machine.Stamp
	Seq     uint64
	Epoch   uint64
	Version uint64          // of the state machine; New selects the newest
	Share   int             // microseconds that an entry may spend on what is due; 0: no end
	Work    *machine.Work   // left to the actions; nil: no end
	Events  []machine.Event // all events so far
	ID      string          // of the next action; "": one is made up
	Sound   bool            // the store never fails: for tests of very many actions
	keys    map[string]sign.Key
	swept   map[string]int // how often faults tried a method
}

// New makes a bench at stamp 1,000,000 with an empty world. It runs the newest version of the state machine;
// a test of an older rule sets [Bench.Version].
func New(t testing.TB, m machine.Machine) *Bench {
	world := &World{
		Principals:  map[string]machine.Principal{},
		Grants:      map[string]map[string]machine.Grant{},
		Committees:  map[uint64]machine.Committee{},
		Checkpoints: map[uint64]machine.Checkpoint{},
	}
	return &Bench{
		T: t, Machine: m, Tx: Mem{}, World: world, Now: 1_000_000, Epoch: 1, Version: feature.Latest,
		keys: map[string]sign.Key{}, swept: map[string]int{},
	}
}

// Add registers a principal of a kind under operator "op".
func (b *Bench) Add(kind machine.PrincipalKind, ids ...string) {
	for _, id := range ids {
		b.World.Principals[id] = machine.Principal{ID: id, Kind: kind, Operator: "op", Active: true}
	}
}

// Grant gives a principal authority and trust in an exact domain.
func (b *Bench) Grant(id, domain, authority, trust string) {
	if b.World.Grants[id] == nil {
		b.World.Grants[id] = map[string]machine.Grant{}
	}
	b.World.Grants[id][domain] = machine.Grant{Principal: id, Pattern: domain, Authority: authority, Trust: trust}
}

// Ctx is the context of the next entry.
func (b *Bench) Ctx() machine.Ctx {
	return machine.Ctx{Genesis: Genesis, Epoch: b.Epoch, Seq: b.Seq + 1, Now: b.Now, Version: b.Version, World: b.World, Work: b.Work}
}

// Key is a principal's signing key, made from its id.
func (b *Bench) Key(id string) sign.Key {
	if k, ok := b.keys[id]; ok {
		return k
	}
	seed := canon.Hash([]byte("machinetest " + id))
	k, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		b.T.Fatal(err)
	}
	b.keys[id] = k
	return k
}

// Use makes key the principal's signing key: for nodes, whose id embeds theirs.
func (b *Bench) Use(id string, key sign.Key) { b.keys[id] = key }

// Do signs and applies one action as its own entry, after whatever is due.
// On a refusal nothing is written. The answer is canonical JSON. The kind of
// action is a string or a machine.ActionOf.
func (b *Bench) Do(actor string, of, body any) (json.RawMessage, error) {
	b.T.Helper()
	kind := nameOf(of)
	b.Tick()
	var entropy [10]byte
	sum := canon.Hash(fmt.Appendf(nil, "%d %s %s", b.Seq, actor, kind))
	copy(entropy[:], sum[:])
	id, err := ulid.New(uint64(b.Now), bytes.NewReader(entropy[:]))
	if err != nil {
		b.T.Fatal(err)
	}
	name := cmp.Or(b.ID, id.String())
	b.ID = ""
	key := b.Key(actor)
	action, err := key.Sign(Genesis, name, kind, actor, body)
	if err != nil {
		return nil, err
	}
	text, err := action.Encode()
	if err != nil {
		b.T.Fatal(err)
	}
	verified, err := sign.Verify(text, key.Public())
	if err != nil {
		return nil, err
	}
	b.faults(kind, func(tx machine.Tx, ctx machine.Ctx) error {
		_, _, err := b.apply(tx, ctx, verified)
		return err
	})
	tx := machine.NewDraft(b.Tx)
	answer, events, err := b.apply(tx, b.Ctx(), verified)
	b.Seq++
	refusal, refused := machine.IsRefusal(err)
	if err != nil && !refused {
		b.T.Fatalf("%s by %s: not a refusal: %v", kind, actor, err)
	}
	if !refused || refusal.Keeps() {
		b.record(events)
		if err := tx.Commit(); err != nil {
			b.T.Fatal(err)
		}
	}
	if err != nil {
		return nil, err
	}
	out, err := canon.Marshal(answer)
	if err != nil {
		b.T.Fatal(err)
	}
	k := b.kind(kind)
	if k.Former != nil && k.Former.Name == kind {
		if _, err := k.Decode(action.Body); err != nil {
			k = *k.Former
		}
	}
	b.fits("the answer of "+kind, k.Result, out)
	b.faults("asks", func(tx machine.Tx, ctx machine.Ctx) error {
		_, err := b.Machine.Asks(tx, ctx, actor)
		return err
	})
	b.faults("next", func(tx machine.Tx, _ machine.Ctx) error {
		_, _, err := b.Machine.Next(tx)
		return err
	})
	return out, nil
}

// apply decodes the body and checks its further signatures, as fsm does.
func (b *Bench) apply(tx machine.Tx, ctx machine.Ctx, v machine.Verified) (any, []machine.Event, error) {
	a, call := v.Action(), machine.Call{Verified: v}
	if k := b.kind(a.Kind); k.Decode != nil {
		var err error
		if call.Body, err = k.DecodeAt(ctx.Version, a.Body); err != nil {
			return nil, nil, err
		}
		if s, ok := call.Body.(machine.Signer); ok {
			for _, sig := range s.Signatures(a.Cluster, a.Actor) {
				ctx.Proofs = append(ctx.Proofs, machine.Proof{Signature: sig, Err: sig.Verify()})
			}
		}
	}
	return b.Machine.Apply(tx, ctx, call)
}

// kind is the declaration of a kind; an empty one for a kind that the machine
// does not have.
func (b *Bench) kind(name string) machine.Kind {
	for _, k := range b.Machine.Kinds() {
		if k.Name == name {
			return k
		}
		if old := k.Former; old != nil && old.Name == name && old.Since <= b.Version {
			return *old
		}
	}
	return machine.Kind{}
}

// fits fails the test unless a text is what its schema says.
func (b *Bench) fits(what string, schema json.RawMessage, text []byte) {
	b.T.Helper()
	if len(schema) == 0 {
		return
	}
	s, ok := compiled.Load(string(schema))
	if !ok {
		s = Schema(b.T, schema)
		compiled.Store(string(schema), s)
	}
	if err := Valid(b.T, s.(*jsonschema.Schema), text); err != nil {
		b.T.Fatalf("%s is not what its schema says: %v\n%s", what, err, text)
	}
}

// Must is Do that fails the test on a refusal.
func (b *Bench) Must(actor string, kind, body any) json.RawMessage {
	b.T.Helper()
	out, err := b.Do(actor, kind, body)
	if err != nil {
		b.T.Fatalf("%s by %s: %v", kind, actor, err)
	}
	return out
}

// Refused is Do that fails the test unless the action is refused with code
// and leaves the state untouched.
func (b *Bench) Refused(code, actor string, kind, body any) {
	b.T.Helper()
	b.Tick()
	before := b.save()
	_, err := b.Do(actor, kind, body)
	refusal, ok := machine.IsRefusal(err)
	if !ok || refusal.Code != code {
		b.T.Fatalf("%s by %s: got %v, want refusal %s", kind, actor, err, code)
	}
	if len(before) != len(b.Tx) {
		b.T.Fatalf("%s by %s: a refusal changed the state", kind, actor)
	}
	for k, v := range before {
		if !bytes.Equal(v, b.Tx[k]) {
			b.T.Fatalf("%s by %s: a refusal changed key %q", kind, actor, k)
		}
	}
}

// Tick runs Due at Now when the machine's Next asks for it.
func (b *Bench) Tick() {
	b.T.Helper()
	next, ok, err := b.Machine.Next(b.Tx)
	if err != nil {
		b.T.Fatal(err)
	}
	if !ok || next > b.Now {
		return
	}
	b.faults("due", func(tx machine.Tx, ctx machine.Ctx) error {
		_, err := b.Machine.Due(tx, ctx)
		return err
	})
	ctx := b.Ctx()
	if b.Share > 0 {
		ctx.Work = machine.NewWork(b.Share)
	}
	events, err := b.Machine.Due(b.Tx, ctx)
	if err != nil {
		b.T.Fatal(err)
	}
	b.Seq++
	b.record(events)
	if ctx.Work.Over() {
		return
	}
	if again, ok, err := b.Machine.Next(b.Tx); err == nil && ok && again <= b.Now {
		b.T.Fatalf("after Due at %d the machine is due at %d again", b.Now, again)
	}
}

// record keeps events, and checks that their data have the types that the SDKs promise.
func (b *Bench) record(events []machine.Event) {
	b.T.Helper()
	for _, e := range events {
		if err := eventdata.Check(e.Type, e.Data); err != nil {
			b.T.Error(err)
		}
	}
	b.Events = append(b.Events, events...)
}

// Hear lets the machine react to another's event, after whatever is due. On a
// refusal nothing is written.
func (b *Bench) Hear(e machine.Event) error {
	b.T.Helper()
	b.Tick()
	b.faults(e.Type, func(tx machine.Tx, ctx machine.Ctx) error {
		_, err := b.Machine.React(tx, ctx, e)
		return err
	})
	tx := machine.NewDraft(b.Tx)
	events, err := b.Machine.React(tx, b.Ctx(), e)
	b.Seq++
	if err != nil {
		return err
	}
	b.record(events)
	return tx.Commit()
}

// Advance moves time on and runs what is due.
func (b *Bench) Advance(ms int64) {
	b.T.Helper()
	b.Now += machine.Stamp(ms)
	b.Tick()
}

// Query runs one of the machine's queries and decodes its answer into v.
func (b *Bench) Query(query any, principal string, params, v any) error {
	b.T.Helper()
	name := nameOf(query)
	for _, q := range b.Machine.Queries() {
		if q.Name != name {
			continue
		}
		text, err := canon.Marshal(params)
		if err != nil {
			b.T.Fatal(err)
		}
		b.faults(name, func(tx machine.Tx, ctx machine.Ctx) error {
			_, err := q.Run(tx, ctx, principal, text)
			return err
		})
		out, err := q.Run(b.Tx, b.Ctx(), principal, text)
		if err != nil {
			return err
		}
		if text, err = canon.Marshal(out); err != nil {
			b.T.Fatal(err)
		}
		b.fits("the answer of "+name, q.Result, text)
		return json.Unmarshal(text, v)
	}
	b.T.Fatalf("no query %q", name)
	return nil
}

// nameOf is the name of a method: a string, a machine.ActionOf or a
// machine.QueryOf.
func nameOf(method any) string { return reflect.ValueOf(method).String() }

func (b *Bench) save() Mem {
	out := make(Mem, len(b.Tx))
	for k, v := range b.Tx {
		out[k] = bytes.Clone(v)
	}
	return out
}
