package recovery_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// world is one copy of a cluster's state, and all private keys.
type world struct {
	testing.TB
	genesis membership.Genesis
	epoch   recovery.Epoch
	fsm     *fsm.FSM
	tx      machinetest.Mem
	keys    map[string]sign.Key // by x, peer ID and name
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// newWorld founds a cluster with one voter for each operator named. Equal arguments give equal worlds.
func newWorld(t testing.TB, version uint64, operators ...string) *world {
	w := &world{TB: t, tx: machinetest.Mem{}, keys: map[string]sign.Key{}, fsm: must(standard.New(nil, nil, 0))}
	g := membership.Genesis{V: 1, Name: "test", CreatedAt: "2026-01-01T00:00:00.000Z", Nonce: membership.Nonce(version, make([]byte, 16)), Params: membership.DefaultParameters()}
	for i := range operators {
		x := func(use string) sign.PublicKey { return w.key(fmt.Sprint(use, i)).Public() }
		g.Voters = append(g.Voters, membership.Voter{Node: x("node").PeerID(), PBFTKey: x("pbft").X(), AttestKey: x("attest").X()})
	}
	slices.SortFunc(g.Voters, func(a, b membership.Voter) int { return strings.Compare(a.Node, b.Node) })
	for i, id := range operators {
		g.Voters[i].Operator = id
		w.epoch.Voters = append(w.epoch.Voters, recovery.Voter{Node: g.Voters[i].Node, Operator: id, AttestKey: g.Voters[i].AttestKey})
		if slices.Index(operators, id) == i {
			g.Operators = append(g.Operators, membership.Operator{ID: id, JWK: w.key(id).Public().JWK()})
		}
	}
	for _, o := range g.Operators {
		w.ok(g.SignBy(w.key(o.ID)))
	}
	w.genesis, w.epoch.Cluster, w.epoch.Number = g, g.Hash(), 1
	w.ok(standard.Init(w.fsm, w.tx, g))
	return w
}

func (w *world) ok(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) refused(code string, err error) *machine.Refusal {
	w.Helper()
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code != code {
		w.Fatalf("got %v, want %s", err, code)
	}
	return r
}

func (w *world) key(name string) sign.Key {
	if _, ok := w.keys[name]; !ok {
		seed := canon.Hash([]byte(name))
		k := must(sign.KeyFromSeed(seed[:]))
		w.keys[name], w.keys[k.Public().X()], w.keys[k.Public().PeerID()] = k, k, k
	}
	return w.keys[name]
}

func (w *world) node(i int) string { return w.epoch.Voters[i].Node }

func (w *world) members() machine.Tx {
	own, _, err := w.fsm.View(w.tx, membership.Name)
	w.ok(err)
	return own
}

func (w *world) now() machine.Stamp { return must(fsm.ReadHead(w.tx)).Stamp + 1 }

func (w *world) head() attest.Head {
	c, _, err := fsm.CheckpointAt(w.tx, must(fsm.ReadHead(w.tx)).Seq)
	w.ok(err)
	return attest.Head{Size: c.Size, Root: c.Root}
}

// apply applies an entry, and errs with the refusal of its action.
func (w *world) apply(stamp machine.Stamp, actions ...[]byte) (fsm.Outcome, error) {
	entry := fsm.Entry{Genesis: [32]byte(must(hex.DecodeString(w.epoch.Cluster))), Stamp: stamp, Actions: actions}
	out := must(w.fsm.Apply(w.tx, fsm.Decode(entry.Encode())))
	if len(actions) > 0 && out.Answers[0].Refusal != nil {
		return out, out.Answers[0].Refusal
	}
	return out, nil
}

// tick adds an empty entry and returns the head after it.
func (w *world) tick() attest.Head {
	must(w.apply(w.now()))
	return w.head()
}

func (w *world) do(actor string, kind, body any) {
	w.Helper()
	id := ulid.MustNew(uint64(w.now()), bytes.NewReader(make([]byte, 10)))
	action := must(w.key(actor).Sign(w.epoch.Cluster, id.String(), fmt.Sprint(kind), actor, body))
	_, err := w.apply(w.now(), must(action.Encode()))
	w.ok(err)
}

func (w *world) attesters(epoch uint64) *attest.Voters {
	o, _, err := membership.Opened(w.members(), epoch)
	w.ok(err)
	return attest.NewVoters(w.epoch.Cluster, must(pbft.NewCommittee(o.Attest)))
}

// sign has a quorum of an epoch's voters sign a head.
func (w *world) sign(kind attest.Kind, view attest.View, head attest.Head) (*attest.Certificate, string) {
	o, _, err := membership.Opened(w.members(), view.Epoch)
	w.ok(err)
	voters := w.attesters(view.Epoch)
	c := &attest.Certificate{Statement: attest.Statement{View: view, Kind: kind, Head: head}}
	for i := range voters.Q() {
		c.Votes = append(c.Votes, attest.Vote{Voter: i, Signature: voters.Sign(c.Statement, i, w.keys[o.Voters[i].AttestKey].Private()).Signed().Signature})
	}
	return c, voters.Note(c)
}

func (w *world) certify(generation uint64, head attest.Head) *attest.Certificate {
	c, _ := w.sign(attest.Seen, attest.View{Epoch: 1, Generation: generation}, head)
	return c
}

func (w *world) checkpoint(epoch uint64, head attest.Head) string {
	_, text := w.sign(attest.Final, attest.View{Epoch: epoch}, head)
	return text
}

// report closes the world's epoch at a voter; without a certificate it reports the current head as the opening one.
func (w *world) report(voter int, c *attest.Certificate, changes ...func(*recovery.Closing)) *recovery.Report {
	v := w.epoch.Voters[voter]
	promise := signing.NewReport(signing.Epoch{Voters: w.attesters(w.epoch.Number), Self: voter, Opening: w.head(),
		Sign: func(message []byte) pbft.Signature {
			return pbft.Signature(ed25519.Sign(w.keys[v.AttestKey].Private(), message))
		}}, signing.Closed, c)
	r := &recovery.Report{V: recovery.Version, Epoch: w.epoch, Certificate: c,
		Closing: recovery.Closing{Node: v.Node, Highest: promise.Highest, Promise: promise.Signature, AttestKey: w.key("next " + v.Node).Public().X(), Stamp: w.now()}}
	for _, change := range changes {
		change(&r.Closing)
	}
	w.ok(r.Closing.Sign(w.epoch, w.keys[v.Node]))
	return r
}

// reports are those of voters that hold a certificate of the current head.
func (w *world) reports(voters ...int) (out []*recovery.Report) {
	c := w.certify(0, w.head())
	for _, i := range voters {
		out = append(out, must(recovery.ParseReport(w.report(i, c).Encode())))
	}
	return out
}

// signed makes a record that all its operators have signed.
func (w *world) signed(reports []*recovery.Report, without ...string) *recovery.Record {
	w.Helper()
	r, err := recovery.Make(reports, nil, without)
	w.ok(err)
	for _, id := range r.Operators {
		w.ok(r.Sign(id, w.key(id)))
	}
	return r
}

// recover applies a record and returns its link.
func (w *world) recover(r *recovery.Record) (proof.Leaf, error) {
	out, err := w.apply(r.Stamp(), must(r.Action()))
	for _, rec := range out.Records {
		if rec.Type == membership.RecoveredEvent {
			return proof.Leaf{Text: must(fsm.RecordText(w.tx, rec.Index))}, err
		}
	}
	return proof.Leaf{}, err
}

// prove proves the genesis leaf under a checkpoint of an epoch.
func (w *world) prove(epoch uint64, links ...proof.Leaf) *proof.Proof {
	l := proof.Leaf{Note: w.checkpoint(epoch, w.head())}
	w.ok(l.Hash.UnmarshalText([]byte(must(fsm.LeafHash(w.tx, 0)))))
	for _, text := range must(fsm.Inclusion(w.tx, 0, w.head().Size)).Hashes {
		l.Path = append(l.Path, pbft.Digest(must(hex.DecodeString(text))))
	}
	return &proof.Proof{V: proof.Version, Cluster: w.epoch.Cluster, Links: links, Leaf: l}
}

// trust is a verifier that accepts these recoveries.
func (w *world) trust(hashes ...string) *proof.Trust {
	t := must(proof.NewTrust(w.genesis))
	if len(hashes) > 0 {
		t.AcceptRecoveries(func(hash string) bool { return slices.Contains(hashes, hash) })
	}
	return t
}
