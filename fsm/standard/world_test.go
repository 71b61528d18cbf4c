package standard_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

type object = map[string]any

type world struct {
	testing.TB
	f       *fsm.FSM
	store   *store.Store
	keys    map[string]sign.Key
	cluster string
	n       int

	proposal string        // the newest
	ahead    time.Duration // of the real clock
}

func key(name string) sign.Key {
	seed := canon.Hash([]byte(name))
	k, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		panic(err)
	}
	return k
}

func newGenesis(b testing.TB) membership.Genesis { return genesisAt(b, fsm.Version) }

func genesisAt(b testing.TB, version uint64) membership.Genesis {
	b.Helper()
	op, node := key("op"), key("node")
	g := membership.Genesis{V: 1, Name: "bench", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Nonce:     membership.Nonce(version, make([]byte, 18)),
		Operators: []membership.Operator{{ID: "op", JWK: op.Public().JWK()}}, Params: membership.DefaultParameters(),
		Voters: []membership.Voter{{Node: node.Public().PeerID(), Operator: "op", PBFTKey: key("pbft").Public().X(), AttestKey: key("attest").Public().X()}}}
	if err := g.SignBy(op); err != nil {
		b.Fatal(err)
	}
	return g
}

func newWorld(b testing.TB) *world { return newWorldOf(b, newGenesis(b)) }

func newWorldAt(b testing.TB, version uint64) *world { return newWorldOf(b, genesisAt(b, version)) }

func newWorldOf(b testing.TB, g membership.Genesis) *world {
	f, err := standard.New(nil, nil, 0)
	if err != nil {
		b.Fatal(err)
	}
	s, err := store.Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = s.Close() })
	if err := s.Update(func(tx machine.Tx) error { return standard.Init(f, tx, g) }); err != nil {
		b.Fatal(err)
	}
	w := &world{TB: b, f: f, store: s, keys: map[string]sign.Key{"op": key("op")}, cluster: g.Hash()}
	w.register("author")
	if len(g.Operators) == 1 { // else the others would have to agree
		w.unbound("op")
	}
	w.unbound("author")
	return w
}

// setVersion puts a state-machine version in force, without the approvals that an upgrade needs.
func (w *world) setVersion(version uint64) {
	w.Helper()
	if err := w.store.Update(func(tx machine.Tx) error {
		own, _, err := w.f.View(tx, membership.Name)
		if err != nil {
			return err
		}
		return own.Put([]byte("fsm_version"), fmt.Append(nil, version))
	}); err != nil {
		w.Fatal(err)
	}
}

// unbound lifts the quotas of some.
func (w *world) unbound(ids ...string) {
	for _, id := range ids {
		w.apply(w.prepare(w.entry(w.action("op", "registry.quota", registry.SetQuota{Principal: id,
			Quota: &machine.Quota{Actions: 1_000_000_000, Bytes: 1_000_000_000_000, Open: 1_000_000_000}}))))
	}
}

func (w *world) register(ids ...string) {
	var registrations, grants [][]byte
	for _, id := range ids {
		w.keys[id] = key(id)
		body, err := registry.NewRegister(w.cluster, "op", id, machine.Agent, "", w.keys[id])
		if err != nil {
			w.Fatal(err)
		}
		registrations = append(registrations, w.action("op", "registry.register", body))
		grants = append(grants, w.action("op", "registry.grant", registry.Grant{Principal: id, Pattern: "*", Authority: registry.NewDecimal("0.9"), Trust: registry.NewDecimal("0.8")}))
	}
	w.apply(w.prepare(w.entry(registrations...)))
	w.apply(w.prepare(w.entry(grants...)))
}

func (w *world) action(actor, kind string, body any) []byte {
	w.n++
	id := ulid.MustNew(ulid.Timestamp(time.Now().Add(w.ahead)), bytes.NewReader(fmt.Appendf(nil, "%010d", w.n)))
	a, err := w.keys[actor].Sign(w.cluster, id.String(), kind, actor, body)
	if err != nil {
		w.Fatal(err)
	}
	text, err := a.Encode()
	if err != nil {
		w.Fatal(err)
	}
	return text
}

func (w *world) entry(actions ...[]byte) []byte {
	e := fsm.Entry{Epoch: 1, Stamp: machine.Stamp(time.Now().Add(w.ahead).UnixMilli()), Actions: actions}
	raw, err := hex.DecodeString(w.cluster)
	if err != nil {
		w.Fatal(err)
	}
	copy(e.Genesis[:], raw)
	return e.Encode()
}

func (w *world) prepare(entry []byte) *fsm.Prepared {
	p := fsm.Decode(entry)
	if err := w.store.View(func(tx machine.Tx) error { return w.f.FindKeys(tx, p) }); err != nil {
		w.Fatal(err)
	}
	for i := range p.Len() {
		w.f.Verify(p, i)
	}
	return p
}

func (w *world) apply(p *fsm.Prepared) (out fsm.Outcome) {
	err := w.store.Update(func(tx machine.Tx) (err error) {
		out, err = w.f.Apply(tx, p)
		for _, a := range out.Answers {
			if a.Refusal != nil {
				return a.Refusal
			}
		}
		return err
	})
	if err != nil {
		w.Fatal(err)
	}
	return out
}
