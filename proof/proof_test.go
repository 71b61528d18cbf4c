package proof_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// world is a cluster on paper: a log, and the voters of each epoch with their keys.
type world struct {
	*testing.T
	random  io.Reader // source of the keys
	genesis membership.Genesis
	log     *testonly.Tree
	texts   [][]byte
	epochs  []epoch
}

type epoch struct {
	*attest.Voters
	list []membership.Voter // ascending by node
	keys []ed25519.PrivateKey
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) key() sign.Key {
	k, err := sign.NewKey(w.random)
	w.must(err)
	return k
}

// newWorld has a log of three leaves: two of an entry with an answer, and one of no entry.
func newWorld(t *testing.T) *world {
	w := &world{T: t, random: rand.Reader, log: testonly.New(rfc6962.DefaultHasher)}
	operator := w.key()
	voters, keys := w.voters(4)
	w.genesis = membership.Genesis{V: membership.GenesisVersion, Name: "paper", CreatedAt: "2026-01-01T00:00:00.000Z",
		Nonce: membership.Nonce(fsm.Version, make([]byte, 16)), Params: membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: operator.Public().JWK()}}, Voters: voters}
	w.must(w.genesis.SignBy(operator))
	w.begin(voters, keys)
	w.add(fsm.EntryRecord, fsm.EntryData{Kept: 1, Answers: hex.EncodeToString(rfc6962.DefaultHasher.HashLeaf([]byte(answered)))})
	w.add("acp.submitted", fsm.EntryData{Kept: 1, Answers: hex.EncodeToString(rfc6962.DefaultHasher.HashLeaf([]byte(answered)))})
	w.add("acp.settled", "x")
	return w
}

const answered = `{"hash":"AA==","result":"yes","seq":1,"stamp":1}`

func (w *world) voters(n int) (list []membership.Voter, keys []ed25519.PrivateKey) {
	of := map[string]ed25519.PrivateKey{}
	for range n {
		attests := w.key()
		v := membership.Voter{Node: w.key().Public().PeerID(), Operator: "op", PBFTKey: w.key().Public().X(), AttestKey: attests.Public().X()}
		list, of[v.Node] = append(list, v), attests.Private()
	}
	slices.SortFunc(list, func(a, b membership.Voter) int { return strings.Compare(a.Node, b.Node) })
	for _, v := range list {
		keys = append(keys, of[v.Node])
	}
	return list, keys
}

func (w *world) begin(voters []membership.Voter, keys []ed25519.PrivateKey) {
	attesters, err := membership.Attesters(uint64(len(w.epochs)+1), voters)
	w.must(err)
	c, err := pbft.NewCommittee(attesters)
	w.must(err)
	w.epochs = append(w.epochs, epoch{attest.NewVoters(w.genesis.Hash(), c), voters, keys})
}

func (w *world) add(kind string, data any) {
	w.record(fsm.Record{Data: canon.MustMarshal(data), Genesis: w.genesis.Hash(), Index: uint64(len(w.texts)), Type: kind})
}

func (w *world) record(r fsm.Record) {
	text := canon.MustMarshal(r)
	w.texts = append(w.texts, text)
	w.log.AppendData(text)
}

// change replaces the voters, and returns the link.
func (w *world) change(n int) proof.Leaf {
	old, at := uint64(len(w.epochs)), uint64(len(w.texts))
	voters, keys := w.voters(n)
	w.add(machine.EpochEvent, membership.VotersChanged{Epoch: old + 1, N: n, Voters: voters})
	w.begin(voters, keys)
	return w.leaf(old, at)
}

func (w *world) head(size uint64) attest.Head {
	return attest.Head{Size: size, Root: pbft.Digest(w.log.HashAt(size))}
}

func (w *world) note(by uint64, head attest.Head) string {
	e := w.epochs[by-1]
	s := attest.Statement{View: attest.View{Epoch: by}, Kind: attest.Final, Head: head}
	c := &attest.Certificate{Statement: s}
	for i := range e.Q() {
		c.Votes = append(c.Votes, attest.Vote{Voter: i, Signature: e.Sign(s, i, e.keys[i]).Signed().Signature})
	}
	return e.Note(c)
}

// leaf is one of the whole log so far, signed by the voters of an epoch.
func (w *world) leaf(by, index uint64) proof.Leaf {
	size := w.log.Size()
	path, err := w.log.InclusionProof(index, size)
	w.must(err)
	return proof.Leaf{Text: w.texts[index], Hash: pbft.Digest(w.log.LeafHash(index)), Index: index, Path: digests(path), Note: w.note(by, w.head(size))}
}

func digests(hashes [][]byte) []pbft.Digest {
	out := []pbft.Digest{}
	for _, h := range hashes {
		out = append(out, pbft.Digest(h))
	}
	return out
}

func (w *world) proof(leaf proof.Leaf, links ...proof.Leaf) *proof.Proof {
	return &proof.Proof{V: proof.Version, Cluster: w.genesis.Hash(), Links: append([]proof.Leaf{}, links...), Leaf: leaf}
}

func (w *world) trust() *proof.Trust {
	t, err := proof.NewTrust(w.genesis)
	w.must(err)
	return t
}

func (w *world) refused(name string, err error, want string) {
	w.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != want {
		w.Errorf("%s: %v, want %s", name, err, want)
	}
}

func TestAProofHoldsAcrossEpochs(t *testing.T) {
	w := newWorld(t)
	first, second := w.change(1), w.change(7)
	w.add("acp.settled", "last")
	p, err := proof.Parse(w.proof(w.leaf(3, 0), first, second).Encode())
	w.must(err)
	p.Answer = &fsm.AnswerProof{Text: answered, Count: 1, Path: []pbft.Digest{}}
	trust := w.trust()
	got, err := trust.Check(p)
	w.must(err)
	if got.Epoch != 3 || trust.Epoch() != 3 || len(got.Signers) != 5 || got.Faults != 0 || got.Answer == nil || got.Head != w.head(6) || trust.Highest() != w.head(6) {
		t.Errorf("%+v", got)
	}
	if trust.Closing(1) != first.Note || trust.Closing(2) != second.Note || trust.Closing(3) != "" || trust.Closing(0) != "" {
		t.Error("it forgets what closed the epochs")
	}
	if _, err := trust.Check(p); err != nil {
		t.Errorf("links that are known: %v", err)
	}
}

func TestWhatIsNoProofIsRefusedWithTheReason(t *testing.T) {
	w, other := newWorld(t), newWorld(t)
	first := w.change(4)
	early := w.leaf(1, 3) // a link under a note of the old voters
	second := w.change(4)
	late := w.leaf(3, 4) // the second change, vouched for by those it names
	skipped := w.leaf(1, 4)
	w.record(fsm.Record{Data: []byte(`"x"`), Genesis: other.genesis.Hash(), Index: 5, Type: "acp.settled"})
	w.record(fsm.Record{Data: []byte(`"x"`), Genesis: w.genesis.Hash(), Index: 4, Type: "acp.settled"})
	answer := &fsm.AnswerProof{Text: answered, Count: 1, Path: []pbft.Digest{}}
	with := func(leaf uint64, a fsm.AnswerProof) *proof.Proof {
		p := w.proof(w.leaf(1, leaf))
		p.Answer = &a
		return p
	}
	foreign := w.proof(w.leaf(1, 0))
	foreign.Cluster = other.genesis.Hash()
	withheld := with(0, *answer)
	withheld.Leaf.Text = nil
	for name, c := range map[string]struct {
		p    *proof.Proof
		want string
	}{
		"of another cluster":                 {foreign, attest.CodeWrongCluster},
		"without its links":                  {w.proof(w.leaf(3, 0)), attest.CodeUntrusted},
		"without its first link":             {w.proof(w.leaf(3, 0), second), attest.CodeUntrusted},
		"a link that skips an epoch":         {w.proof(w.leaf(1, 0), skipped), attest.CodeUntrusted},
		"a link by voters who were replaced": {w.proof(w.leaf(1, 0), first, skipped), attest.CodeUntrusted},
		"a link by the new voters":           {w.proof(w.leaf(3, 0), first, late), attest.CodeUntrusted},
		"a link that changes no voters":      {w.proof(w.leaf(1, 0), w.leaf(1, 1)), attest.CodeWrongProof},
		"a text of another cluster":          {w.proof(w.leaf(1, 5)), attest.CodeWrongProof},
		"a text that names another leaf":     {w.proof(w.leaf(1, 6)), attest.CodeWrongProof},
		"an answer under no entry":           {with(1, *answer), attest.CodeWrongProof},
		"an answer under a withheld leaf":    {withheld, attest.CodeWrongProof},
		"another answer":                     {with(0, fsm.AnswerProof{Text: strings.Replace(answered, "yes", "no", 1), Count: 1}), attest.CodeWrongProof},
		"an answer of another number":        {with(0, fsm.AnswerProof{Text: answered, Index: 1, Count: 2}), attest.CodeWrongProof},
	} {
		_, err := w.trust().Check(c.p)
		w.refused(name, err, c.want)
	}
	if _, err := w.trust().Check(w.proof(w.leaf(2, 0), early)); err != nil {
		t.Error(err)
	}
	trust := w.trust()
	_, err := trust.Check(w.proof(w.leaf(1, 0)))
	w.must(err)
	size := w.log.Size()
	err = trust.CheckLog(&proof.Log{Note: w.note(1, attest.Head{Size: size, Root: pbft.Digest{1}})}, attest.Head{Size: size, Root: pbft.Digest{1}})
	w.refused("a second root for one size", err, attest.CodeContradicted)
	_, err = proof.Parse([]byte(strings.Replace(string(w.proof(w.leaf(1, 0)).Encode()), `"v":1`, `"v":3`, 1)))
	w.refused("another format", err, machine.CodeMalformed)
	later := w.proof(w.leaf(1, 0))
	later.V = 3
	_, err = w.trust().Check(later)
	w.refused("a later format from a node", err, machine.CodeMalformed)
	_, err = proof.CheckUnder(later.Leaf.Note, later)
	w.refused("a later format under a note", err, machine.CodeMalformed)
}

func TestATrustedNoteProvesWhatIsUnderItAlone(t *testing.T) {
	w := newWorld(t)
	note := w.note(1, w.head(3))
	if got, err := proof.CheckUnder(note, w.proof(w.leaf(1, 0))); err != nil || got.Head != w.head(3) || got.Epoch != 0 {
		t.Errorf("%+v, %v", got, err)
	}
	w.add("acp.settled", "later")
	_, err := proof.CheckUnder(note, w.proof(w.leaf(1, 0)))
	w.refused("a later note", err, attest.CodeUntrusted)
	under := w.proof(w.leaf(1, 3))
	under.Leaf.Note = note
	_, err = proof.CheckUnder(note, under)
	w.refused("a later leaf", err, attest.CodeWrongProof)
}

func TestAProofVerifiesWithAWitnessSignature(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	p := w.proof(w.leaf(1, 0))
	plain := p.Leaf.Note
	p.Leaf.Note += "— witness.example/w1 " + strings.Repeat("A", 102) + "==\n"
	read, err := proof.Parse(p.Encode())
	w.must(err)
	_, err = w.trust().Check(read)
	w.must(err)
	_, err = proof.CheckUnder(plain, read)
	w.must(err)
}

func TestALogIsProvenAtTheSizeThatWasSignedAndBefore(t *testing.T) {
	w := newWorld(t)
	path, err := w.log.ConsistencyProof(2, 3)
	w.must(err)
	note := w.note(1, w.head(3))
	w.must(w.trust().CheckLog(&proof.Log{Note: note}, w.head(3)))
	w.must(w.trust().CheckLog(&proof.Log{Note: note, Path: digests(path)}, w.head(2)))
	for name, l := range map[string]struct {
		path []pbft.Digest
		at   attest.Head
	}{
		"without its path":  {nil, w.head(2)},
		"another root":      {nil, attest.Head{Size: 3}},
		"another root, two": {digests(path), attest.Head{Size: 2}},
		"no leaves":         {nil, attest.Head{}},
		"beyond the note":   {digests(path), attest.Head{Size: 4, Root: w.head(3).Root}},
	} {
		w.refused(name, w.trust().CheckLog(&proof.Log{Note: note, Path: l.path}, l.at), attest.CodeWrongProof)
	}
}

func TestAStateIsProvenByAnHonestVoter(t *testing.T) {
	w := newWorld(t)
	head, sum := w.head(3), sha256.Sum256([]byte("state"))
	e := w.epochs[0]
	by := func(voter int, kind attest.Kind, head attest.Head, sum [32]byte) attest.Signed {
		return e.Sign(attest.Statement{View: attest.View{Epoch: 1}, Kind: kind, Head: head, State: sum}, voter, e.keys[voter]).Signed()
	}
	one, two := by(0, attest.Dump, head, sum), by(1, attest.Dump, head, sum)
	w.must(w.trust().CheckState(&proof.State{Signed: []attest.Signed{one, two}}, head, sum))
	forged, later := two, two
	forged.Voter = 2
	later.View.Epoch = 2
	for name, c := range map[string]struct {
		signed []attest.Signed
		want   string
	}{
		"nobody":              {nil, attest.CodeUntrusted},
		"one voter":           {[]attest.Signed{one}, attest.CodeUntrusted},
		"one voter twice":     {[]attest.Signed{one, one}, attest.CodeUntrusted},
		"another state":       {[]attest.Signed{by(0, attest.Dump, head, [32]byte{}), by(1, attest.Dump, head, [32]byte{})}, attest.CodeWrongProof},
		"another head":        {[]attest.Signed{one, by(1, attest.Dump, w.head(2), sum)}, attest.CodeWrongProof},
		"another's signature": {[]attest.Signed{one, forged}, pbft.CodeBadSignature},
		"voters nobody knows": {[]attest.Signed{later, later}, attest.CodeUntrusted},
	} {
		w.refused(name, w.trust().CheckState(&proof.State{Signed: c.signed}, head, sum), c.want)
	}
}

// Any change of a file that somebody hands over is refused, with a reason.
func TestAnyFlippedByteIsRefused(t *testing.T) {
	w := newWorld(t)
	link := w.change(4)
	p := w.proof(w.leaf(2, 0), link)
	p.Answer = &fsm.AnswerProof{Text: answered, Count: 1, Path: []pbft.Digest{}}
	text := p.Encode()
	if !json.Valid(text) {
		t.Fatal("no JSON")
	}
	for i := 0; i < len(text); i += testmode.Size(7, 1) {
		flipped := slices.Clone(text)
		flipped[i] ^= 1 << (i % 8)
		again, err := proof.Parse(flipped)
		if err == nil {
			_, err = w.trust().Check(again)
		}
		if _, ok := machine.IsRefusal(err); !ok {
			t.Errorf("byte %d: %v in %.60q", i, err, flipped[max(i-20, 0):])
		}
	}
}
