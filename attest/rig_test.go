package attest_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

const genesis = "7c22ad1ea7f06c50f577116a68a0b89a233a4b1abf0d297b4be1321e53aea121"

// log is a node's decision log: one leaf an entry, and the genesis.
type log struct {
	asked int // for a root
	tree  *testonly.Tree
	seq   uint64
}

func newLog(leaves ...string) *log {
	l := &log{tree: testonly.New(rfc6962.DefaultHasher)}
	l.tree.AppendData([]byte("genesis"))
	for _, leaf := range leaves {
		l.append(leaf)
	}
	return l
}

func (l *log) append(leaf string) attest.Entry {
	l.tree.AppendData([]byte(leaf))
	l.seq++
	return l.end()
}

func (l *log) end() attest.Entry {
	return attest.Entry{Seq: l.seq, Head: attest.Head{Size: l.tree.Size(), Root: pbft.Digest(l.tree.Hash())}}
}

func (l *log) head(size uint64) attest.Head {
	return attest.Head{Size: size, Root: pbft.Digest(l.tree.HashAt(size))}
}

func (l *log) Root(size uint64) (pbft.Digest, bool) {
	l.asked++
	if size == 0 || size > l.tree.Size() {
		return pbft.Digest{}, false
	}
	return pbft.Digest(l.tree.HashAt(size)), true
}

func (l *log) Consistency(smaller, larger uint64) ([]pbft.Digest, bool) {
	if smaller == 0 || larger > l.tree.Size() {
		return nil, false
	}
	hashes, err := l.tree.ConsistencyProof(smaller, larger)
	out := make([]pbft.Digest, len(hashes))
	for i, h := range hashes {
		out[i] = pbft.Digest(h)
	}
	return out, err == nil
}

// keys are the attestation keys of n voters of an epoch, and these voters.
func keys(t testing.TB, n int, epoch uint64) ([]ed25519.PrivateKey, *attest.Voters) {
	t.Helper()
	type seat struct {
		node string
		key  ed25519.PrivateKey
	}
	seats := make([]seat, n)
	for i := range seats {
		seed := sha256.Sum256(fmt.Appendf(nil, "attestation key %d of epoch %d", i, epoch))
		identity := sha256.Sum256(fmt.Appendf(nil, "identity %d", i))
		id, err := sign.KeyFromSeed(identity[:])
		if err != nil {
			t.Fatal(err)
		}
		seats[i] = seat{id.Public().PeerID(), ed25519.NewKeyFromSeed(seed[:])}
	}
	slices.SortFunc(seats, func(a, b seat) int {
		if a.node < b.node {
			return -1
		}
		return 1
	})
	committee := machine.Committee{Epoch: epoch}
	private := make([]ed25519.PrivateKey, n)
	for i, s := range seats {
		private[i] = s.key
		committee.Members = append(committee.Members, machine.Member{Node: s.node, Key: [32]byte(s.key.Public().(ed25519.PublicKey))})
	}
	prepared, err := pbft.NewCommittee(committee)
	if err != nil {
		t.Fatal(err)
	}
	return private, attest.NewVoters(genesis, prepared)
}

// net is voters with their logs, and messages under way among them.
type net struct {
	t       testing.TB
	keys    []ed25519.PrivateKey
	voters  *attest.Voters
	view    attest.View
	nodes   []*node
	flying  []letter
	blocked func(from, to int) bool
}

type letter struct {
	from, to int
	message  attest.Message
}

type node struct {
	*attest.Engine
	log          *log
	stored       attest.Restored
	attested     *attest.Certificate
	contradicted *attest.Certificate
	diverged     []attest.Signed
	guilt        []attest.Guilt
	signed       int // statements
	down         bool
}

func newNet(t testing.TB, n int) *net {
	private, voters := keys(t, n, 3)
	w := &net{t: t, keys: private, voters: voters, view: attest.View{Epoch: 3}, blocked: func(int, int) bool { return false }}
	for range n {
		w.nodes = append(w.nodes, &node{log: newLog()})
	}
	for i := range n {
		w.start(i)
	}
	return w
}

func (w *net) start(i int) {
	n := w.nodes[i]
	base := attest.Entry{Head: n.log.head(1)}
	e, err := attest.New(attest.Config{View: w.view, Voters: w.voters, Self: i, Base: base, Log: n.log, Restored: n.stored})
	if err != nil {
		w.t.Fatal(err)
	}
	n.Engine, n.down, n.attested = e, false, nil
	w.pump(i)
	if n.log.seq > 0 {
		e.Applied(n.log.end())
		w.pump(i)
	}
}

func (w *net) apply(i int, leaf string) {
	n := w.nodes[i]
	n.Applied(n.log.append(leaf))
	w.pump(i)
}

func (w *net) applyAll(leaf string) {
	for i := range w.nodes {
		w.apply(i, leaf)
	}
}

// pump does what the engine asks for.
func (w *net) pump(i int) {
	n := w.nodes[i]
	for n.HasReady() {
		r := n.Ready()
		if len(r.Sign) > 0 {
			w.sign(i, r)
		}
		for _, p := range r.Send {
			w.send(i, p.To, p.Message)
		}
		if r.Attested != nil {
			n.attested = r.Attested
		}
		if r.Contradicted != nil {
			n.contradicted = r.Contradicted
		}
		n.stored.Muted = n.stored.Muted || r.Muted
		n.diverged = append(n.diverged, r.Diverged...)
		n.guilt = append(n.guilt, r.Guilt...)
	}
}

func (w *net) sign(i int, r attest.Ready) {
	n := w.nodes[i]
	var signed []attest.Verified
	message := attest.Message{View: w.view}
	for _, s := range r.Sign {
		v := w.voters.Sign(s, i, w.keys[i])
		one := v.Signed()
		if s.Kind == attest.Seen {
			n.stored.Seen = &one
		} else {
			n.stored.Final, n.stored.Proof = &one, r.Proof
		}
		signed, message.Statements = append(signed, v), append(message.Statements, one)
		n.signed++
	}
	if err := n.Advance(signed...); err != nil {
		w.t.Fatal(err)
	}
	w.send(i, attest.Everybody, message)
}

func (w *net) send(from, to int, m attest.Message) {
	decoded, err := attest.Decode(m.Encode())
	if err != nil {
		w.t.Fatalf("%+v: %v", m, err)
	}
	for i := range w.nodes {
		if i != from && (to == i || to == attest.Everybody) && !w.blocked(from, i) {
			w.flying = append(w.flying, letter{from, i, decoded})
		}
	}
}

// deliver hands over what is under way, and what that causes.
func (w *net) deliver() {
	for len(w.flying) > 0 {
		l := w.flying[0]
		w.flying = w.flying[1:]
		if !w.nodes[l.to].down {
			w.receive(l)
		}
	}
}

func (w *net) receive(l letter) {
	n := w.nodes[l.to]
	var verified []attest.Verified
	for _, s := range l.message.Statements {
		v, err := w.voters.Verify(s)
		if err != nil {
			w.t.Fatal(err)
		}
		verified = append(verified, v)
	}
	for _, v := range verified {
		if err := n.Step(v); err != nil {
			if r, ok := machine.IsRefusal(err); !ok || r.Code != pbft.CodeDuplicate {
				w.t.Fatal(err)
			}
		}
	}
	if l.message.Told {
		n.Told(l.from)
	}
	if l.message.Ask {
		n.Asked(l.from)
	}
	w.pump(l.to)
}

// run lets time pass.
func (w *net) run(ticks int) {
	for range ticks {
		for i, n := range w.nodes {
			if !n.down {
				n.Tick()
				w.pump(i)
			}
		}
		w.deliver()
	}
}

func (w *net) crash(i int) { w.nodes[i].down = true }

// attestedAt wants a head attested at a node.
func (w *net) attestedAt(i int, size uint64) {
	w.t.Helper()
	n := w.nodes[i]
	if n.attested == nil || n.attested.Head != n.log.head(size) {
		w.t.Fatalf("node %d: attested is %+v, want %s", i, n.attested, n.log.head(size))
	}
	if err := w.voters.Check(n.attested); err != nil {
		w.t.Fatal(err)
	}
}
