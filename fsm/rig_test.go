package fsm_test

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

var cluster = fmt.Sprintf("%064x", 7)

// rig is a state machine of counters and those who send it actions.
type rig struct {
	tb
	f        *fsm.FSM
	tx       machinetest.Mem
	book     book
	first    uint64 // the state-machine version at the start
	machines []machine.Machine
	now      machine.Stamp
	n        int
	log      [][]byte // the entries applied
}

// tb is what *testing.T and *rapid.T have in common.
type tb interface {
	Helper()
	Fatal(...any)
	Fatalf(string, ...any)
}

// newRig makes a state machine of a and b, where b hears what a adds, or of
// the given ones. The first two keep the principals and the members.
func newRig(t tb, machines ...machine.Machine) *rig { return newRigAt(t, fsm.Version, machines...) }

func newRigAt(t tb, version uint64, machines ...machine.Machine) *rig {
	if len(machines) == 0 {
		machines = []machine.Machine{newCounter("a", nil), newCounter("b", answering("a.added", "b.heard"))}
	}
	r := &rig{tb: t, tx: machinetest.Mem{}, now: 10_000_000, machines: machines, first: version, book: book{
		"ann": {kind: machine.Agent, key: keyOf("ann")}, "bob": {kind: machine.Agent, key: keyOf("bob")}, "hal": {kind: machine.Human, key: keyOf("hal")},
		"gone": {kind: machine.Agent, key: keyOf("gone"), revoked: true}, nodeID("node"): {kind: machine.Node, key: keyOf("node")},
	}}
	r.f = r.machine()
	if err := r.f.Init(r.tx, cluster, r.now, nil); err != nil {
		t.Fatal(err)
	}
	return r
}

// machine assembles the state machine once more.
func (r *rig) machine() *fsm.FSM {
	r.Helper()
	f, err := fsm.New(r.config())
	if err != nil {
		r.Fatal(err)
	}
	f.SetParams(fsm.Params{IDWindow: 1000, IDFuture: 100, DumpEvery: 5})
	return f
}

func (r *rig) config() fsm.Config {
	return fsm.Config{
		Machines: r.machines, Directory: r.book, DirectoryName: r.machines[0].Name(),
		Membership: members{r.book, r.first}, MembershipName: r.machines[1].Name(),
	}
}

func (r *rig) id(at machine.Stamp) string {
	r.n++
	return ulid.MustNew(uint64(at), bytes.NewReader(fmt.Appendf(nil, "%010d", r.n))).String()
}

// action is a new action, signed.
func (r *rig) action(actor, kind string, body any) []byte {
	r.Helper()
	return r.sign(keyOf(actor), cluster, r.id(r.now), actor, kind, body)
}

func (r *rig) add(n uint64) []byte { r.Helper(); return r.action("ann", "a.add", add{N: n}) }

func (r *rig) sign(key sign.Key, cluster, id, actor, kind string, body any) []byte {
	r.Helper()
	a, err := key.Sign(cluster, id, kind, actor, body)
	if err != nil {
		r.Fatal(err)
	}
	text, err := a.Encode()
	if err != nil {
		r.Fatal(err)
	}
	return text
}

// entry is what the leader would order now.
func (r *rig) entry(actions ...[]byte) []byte {
	return fsm.Entry{Genesis: [32]byte{31: 7}, Stamp: r.now, Epoch: 1, Actions: actions}.Encode()
}

func (r *rig) apply(actions ...[]byte) fsm.Outcome {
	r.Helper()
	return r.raw(r.entry(actions...))
}

func (r *rig) raw(entry []byte) fsm.Outcome {
	r.Helper()
	r.log = append(r.log, entry)
	out, err := r.f.Apply(r.tx, r.prepare(entry))
	if err != nil {
		r.Fatal(err)
	}
	return out
}

// prepare does ahead whatever can be done ahead.
func (r *rig) prepare(entry []byte) *fsm.Prepared {
	r.Helper()
	p := fsm.Decode(entry)
	if err := r.f.FindKeys(r.tx, p); err != nil {
		r.Fatal(err)
	}
	for i := range p.Len() {
		r.f.Verify(p, i)
	}
	return p
}

// wantCodes compares what the actions were refused for; "" is an accepted one.
func (r *rig) wantCodes(out fsm.Outcome, codes ...string) {
	r.Helper()
	if got := codesOf(out); !slices.Equal(got, codes) {
		r.Fatalf("got %q, want %q (%+v)", got, codes, out.Answers)
	}
}

func codesOf(out fsm.Outcome) []string {
	codes := make([]string, len(out.Answers))
	for i, a := range out.Answers {
		if a.Refusal != nil {
			codes[i] = a.Refusal.Code
		}
	}
	return codes
}

// wantSums compares the machines' sums, in their order.
func (r *rig) wantSums(want ...uint64) {
	r.Helper()
	var got []uint64
	for _, m := range r.machines[:len(want)] {
		own, _, err := r.f.View(r.tx, m.Name())
		if err != nil {
			r.Fatal(err)
		}
		n, err := number(own, "sum")
		if err != nil {
			r.Fatal(err)
		}
		got = append(got, n)
	}
	if !slices.Equal(got, want) {
		r.Fatalf("sums %d, want %d", got, want)
	}
}

func typesOf(out fsm.Outcome) []string {
	var types []string
	for _, rec := range out.Records {
		types = append(types, rec.Type)
	}
	return types
}

// wantRecords compares the types of the leaves behind the entry's own.
func (r *rig) wantRecords(out fsm.Outcome, types ...string) {
	r.Helper()
	if got := typesOf(out); got[0] != fsm.EntryRecord || !slices.Equal(got[1:], types) {
		r.Fatalf("leaves %q, want %q", got, types)
	}
}
