package proof_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"filippo.io/edwards25519"
	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

var sdkVectors = flag.String("sdk-vectors", "", "write the test vectors for the Python and TypeScript SDKs to this file")

func TestWriteVectorsForTheSDKs(t *testing.T) {
	t.Parallel()
	v := &vectors{T: t, random: rand.NewChaCha8([32]byte{})}
	v.sizes()
	v.links()
	v.badLinks()
	v.texts()
	v.answers()
	v.notes()
	v.signatures()
	v.leaves()
	v.geneses()
	v.restores()
	v.recoveries()
	v.mutations(200)
	v.endedEpochs()
	v.trustFiles()
	v.recoveredEpochs()
	v.demands()
	v.forgeries()
	v.keyFiles()
	v.passkeyDemands()
	v.assertions()
	v.passkeyFiles()
	v.algorithms()
	v.signedLinks()
	v.signedAnswers()
	v.signedApprovals()
	canonical := canonicalVectors(3000)
	if *sdkVectors == "" {
		return
	}
	text := must(json.Marshal(map[string]any{
		"proofs": v.proofs, "signed": v.signed, "canonical": canonical, "approvals": v.approvals, "keys": v.keys,
	}))
	if err := os.WriteFile(*sdkVectors, text, 0o644); err != nil {
		t.Fatal(err)
	}
}

type proofVector struct {
	Name    string          `json:"name"`
	Genesis json.RawMessage `json:"genesis"` // or a trust file
	Proof   json.RawMessage `json:"proof"`
	Accept  []string        `json:"accept"`            // hashes of the accepted recoveries
	Code    string          `json:"code"`              // of the refusal; empty if the proof is valid
	Exact   bool            `json:"exact"`             // false: an SDK may refuse with another code
	Pins    []string        `json:"pins,omitempty"`    // that a client remembers before
	Learned []string        `json:"learned,omitempty"` // the pins that a valid proof shows
	Want    *proven         `json:"want,omitempty"`
}

type proven struct {
	Index     uint64          `json:"index"`
	Type      string          `json:"type"`
	Epoch     uint64          `json:"epoch"`
	Signers   []string        `json:"signers"`
	Operators []string        `json:"operators"`
	Answer    json.RawMessage `json:"answer"`
}

func (p *proofVector) verify() (*proven, error) {
	trusted, err := trustfile.Parse(p.Genesis)
	if err != nil {
		return nil, err
	}
	trust, err := trusted.Trust(p.Accept)
	if err != nil {
		return nil, err
	}
	parsed, err := proof.Parse(p.Proof)
	if err != nil {
		return nil, err
	}
	if err := trust.Pin(p.Pins); err != nil {
		return nil, err
	}
	c, err := trust.Check(parsed)
	if err != nil {
		return nil, err
	}
	p.Learned = trust.Pins()
	out := &proven{Index: parsed.Leaf.Index, Epoch: c.Epoch, Signers: c.Signers, Operators: c.Operators}
	if c.Record != nil {
		out.Type = c.Record.Type
	}
	if c.Answer != nil {
		out.Answer = c.Answer.Result
	}
	return out, nil
}

type vectors struct {
	*testing.T
	random    *rand.ChaCha8
	proofs    []proofVector
	signed    []proofVector // without Go's result
	approvals []approvalVector
	keys      []keysVector
}

// judge records a vector with the Go verifier's result.
func (v *vectors) judge(p proofVector) (code string, err error) {
	v.Helper()
	if p.Want, err = p.verify(); err != nil {
		refusal, ok := machine.IsRefusal(err)
		if !ok {
			v.Fatalf("%s: an error without a code: %v", p.Name, err)
		}
		p.Code = refusal.Code
	}
	v.proofs = append(v.proofs, p)
	return p.Code, err
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// cluster is a seeded world that knows all its private keys, and records vectors.
type cluster struct {
	*world
	out     *vectors
	secrets map[string]sign.Key // by operator id, peer id and x of the attestation key
}

// cluster has n voters of up to three operators, and a log of the given size.
func (v *vectors) cluster(n, leaves int, restores ...membership.Restore) *cluster {
	c := &cluster{&world{T: v.T, random: v.random, log: testonly.New(rfc6962.DefaultHasher)}, v, map[string]sign.Key{}}
	operators := []string{"north", "south", "east"}[:min(n, 3)]
	c.genesis = membership.Genesis{V: membership.GenesisVersion, Name: "Zürich 🚀", CreatedAt: "2026-01-01T00:00:00.000Z", Nonce: membership.Nonce(2, make([]byte, 16)),
		Params: membership.DefaultParameters(), Voters: c.newVoters(n, operators...), Restores: restores}
	for _, id := range operators {
		c.secrets[id] = c.key()
		c.genesis.Operators = append(c.genesis.Operators, membership.Operator{ID: id, JWK: c.secrets[id].Public().JWK()})
	}
	for _, id := range operators {
		c.must(c.genesis.SignBy(c.secrets[id]))
	}
	if last, ok := c.genesis.Restored(); ok {
		c.epochs = make([]epoch, last.Epoch)
	}
	c.seat(c.genesis.Voters)
	c.fill(leaves)
	return c
}

func (c *cluster) fill(leaves int) {
	for range leaves {
		c.add("acp.settled", map[string]int{"n": len(c.texts)})
	}
}

func byNode(a, b membership.Voter) int { return strings.Compare(a.Node, b.Node) }

func (c *cluster) newVoters(n int, operators ...string) (list []membership.Voter) {
	for i := range n {
		identity, attests := c.key(), c.key()
		v := membership.Voter{Node: identity.Public().PeerID(), Operator: operators[i%len(operators)], PBFTKey: c.key().Public().X(), AttestKey: attests.Public().X()}
		c.secrets[v.Node], c.secrets[v.AttestKey] = identity, attests
		list = append(list, v)
	}
	slices.SortFunc(list, byNode)
	return list
}

// seat begins the next epoch with these voters.
func (c *cluster) seat(voters []membership.Voter) {
	voters = slices.SortedFunc(slices.Values(voters), byNode)
	var keys []ed25519.PrivateKey
	for _, v := range voters {
		keys = append(keys, c.secrets[v.AttestKey].Private())
	}
	c.begin(voters, keys)
}

// link logs a change of the voters under an event type, and returns its link.
func (c *cluster) link(kind string, voters []membership.Voter, operators ...membership.OperatorKeys) proof.Leaf {
	old, at, n := uint64(len(c.epochs)), c.log.Size(), len(voters)
	c.add(kind, membership.VotersChanged{Epoch: old + 1, N: n, F: membership.Faults(n), Quorum: membership.Quorum(n), Voters: voters, Operators: operators})
	c.seat(voters)
	return c.leaf(old, at)
}

func (c *cluster) valid(name string, p *proof.Proof, accept ...string) {
	c.Helper()
	c.expect(name, "", p, accept...)
}

func (c *cluster) expect(name, want string, p *proof.Proof, accept ...string) {
	c.Helper()
	code, err := c.out.judge(proofVector{Name: name, Genesis: c.genesis.Encode(), Proof: p.Encode(), Accept: append([]string{}, accept...), Exact: true})
	if code != want {
		c.Errorf("%s: %v, want code %q", name, err, want)
	}
}

// under proves leaf 0 with another note.
func (c *cluster) under(note string) *proof.Proof {
	p := c.proof(c.leaf(1, 0))
	p.Leaf.Note = note
	return p
}

// certificate has the given voters of epoch 1 sign the whole log.
func (c *cluster) certificate(kind attest.Kind, generation uint64, voters ...int) *attest.Certificate {
	e := c.epochs[0]
	out := &attest.Certificate{Statement: attest.Statement{View: attest.View{Epoch: 1, Generation: generation}, Kind: kind, Head: c.head(c.log.Size())}}
	for _, i := range voters {
		out.Votes = append(out.Votes, attest.Vote{Voter: i, Signature: e.Sign(out.Statement, i, e.keys[i]).Signed().Signature})
	}
	return out
}

func (c *cluster) signedBy(generation uint64, voters ...int) string {
	return c.epochs[0].Note(c.certificate(attest.Final, generation, voters...))
}

// entry logs an entry with these answers, and returns their proofs.
func (c *cluster) entry(answers ...string) (out []fsm.AnswerProof) {
	tree := testonly.New(rfc6962.DefaultHasher)
	for _, text := range answers {
		tree.AppendData([]byte(text))
	}
	c.add(fsm.EntryRecord, fsm.EntryData{Actions: len(answers), Kept: len(answers), Answers: hex.EncodeToString(tree.Hash())})
	for i, text := range answers {
		out = append(out, fsm.AnswerProof{Text: text, Index: uint64(i), Count: tree.Size(), Path: digests(must(tree.InclusionProof(uint64(i), tree.Size())))})
	}
	return out
}

// restored continues a cluster's log under a new genesis.
func (c *cluster) restored(n int) *cluster {
	size := c.log.Size()
	next := c.out.cluster(n, 0, append(slices.Clone(c.genesis.Restores), membership.Restore{Cluster: c.genesis.Hash(), Epoch: uint64(len(c.epochs)),
		Seq: size - 1, Size: size, Root: hex.EncodeToString(c.log.Hash()), State: strings.Repeat("5a", 32)})...)
	next.texts = slices.Clone(c.texts)
	next.log.AppendData(c.texts...)
	next.fill(2)
	return next
}

func withAnswer(p *proof.Proof, a fsm.AnswerProof) *proof.Proof {
	p.Answer = &a
	return p
}

func (v *vectors) sizes() {
	for _, n := range []int{1, 2, 3, 4, 5, 6, 7} {
		c := v.cluster(n, 3)
		c.valid(fmt.Sprintf("%d voters", n), c.proof(c.leaf(1, 1)))
		if q := c.epochs[0].Q(); q > 1 {
			c.expect(fmt.Sprintf("%d signatures of %d voters", q-1, n), pbft.CodeBadCertificate, c.under(c.signedBy(0, []int{0, 1, 2, 3}[:q-1]...)))
		}
	}
	c := v.cluster(1, 0)
	for size := uint64(1); size <= 9; size++ {
		c.fill(1)
		for index := range size {
			c.valid(fmt.Sprintf("leaf %d of %d", index, size), c.proof(c.leaf(1, index)))
		}
	}
}

func (v *vectors) links() {
	c := v.cluster(4, 2)
	var links []proof.Leaf
	follow := func(name string, link proof.Leaf) {
		links = append(links, link)
		c.fill(1)
		c.valid(name, c.proof(c.leaf(uint64(len(c.epochs)), c.log.Size()-1), links...))
	}
	follow("a voter joins", c.link(machine.EpochEvent, slices.SortedFunc(slices.Values(append(c.newVoters(1, "south"), c.genesis.Voters...)), byNode)))
	follow("a link of the first release", c.link("cluster.voters_changed", c.newVoters(1, "north")))
	follow("voters of new operators", c.link(machine.EpochEvent, c.newVoters(4, "west", "alpine"),
		membership.OperatorKeys{ID: "alpine", Key: c.key().Public().X()}, membership.OperatorKeys{ID: "west", Key: c.key().Public().X()}))
	unsorted := c.newVoters(7, "west", "alpine")
	slices.Reverse(unsorted)
	follow("a link lists its voters unsorted", c.link(machine.EpochEvent, unsorted))
	c.valid("a known link is repeated", c.proof(c.leaf(3, 0), links[0], links[0], links[1], links[0]))
	c.expect("a leaf signed in the first epoch, after links", proof.CodeEpochEnded, c.proof(c.leaf(1, 0), links...))
	c.expect("a leaf signed in a middle epoch, after links", proof.CodeEpochEnded, c.proof(c.leaf(2, 3), links...))
	c.valid("the leaf is a link", c.proof(links[1], links[0]))
}

func (v *vectors) badLinks() {
	c := v.cluster(4, 3)
	first, second := c.change(4), c.change(4)
	skipped, withheld := c.leaf(1, 4), first
	withheld.Text = nil
	c.expect("without its links", attest.CodeUntrusted, c.proof(c.leaf(3, 0)))
	c.expect("without its first link", attest.CodeUntrusted, c.proof(c.leaf(3, 0), second))
	c.expect("without its last link", attest.CodeUntrusted, c.proof(c.leaf(3, 0), first))
	c.expect("links out of order", attest.CodeUntrusted, c.proof(c.leaf(3, 0), second, first))
	c.expect("a link that skips an epoch", attest.CodeUntrusted, c.proof(c.leaf(1, 0), skipped))
	c.expect("a link by voters who were replaced", attest.CodeUntrusted, c.proof(c.leaf(1, 0), first, skipped))
	c.expect("a link by the new voters", attest.CodeUntrusted, c.proof(c.leaf(3, 0), first, c.leaf(3, 4)))
	c.expect("a link that changes no voters", attest.CodeWrongProof, c.proof(c.leaf(1, 0), c.leaf(1, 1)))
	c.expect("a link whose text is withheld", attest.CodeWrongProof, c.proof(c.leaf(2, 0), withheld))
	unsigned := first
	unsigned.Note = ""
	c.expect("a link without a note", attest.CodeWrongProof, c.proof(c.leaf(2, 0), unsigned))

	c.log = testonly.New(rfc6962.DefaultHasher)
	c.texts = nil
	c.fill(4)
	c.expect("two roots for one size", attest.CodeContradicted, c.proof(c.leaf(2, 0), first))
}

func (v *vectors) texts() {
	c := v.cluster(4, 0)
	for _, d := range []struct{ name, data string }{
		{"non-ASCII text", `{"é":"Grüße, 世界 🚀 \u2028 \u007f \u0000 <&>","\ue000":1,"😀":2}`},
		{"__proto__", `{"__proto__":{"admin":true},"constructor":null,"toJSON":"x"}`},
		{"floats", `[0.1,1e21,1e-7,5e-324,-1.5,0.000001,1.7976931348623157e308,9007199254740991]`},
		{"integer-like keys", `{"10":1,"9":2,"a":3,"":4,"-1":5}`},
		{"null", `null`},
	} {
		c.add("acp.settled", json.RawMessage(d.data))
		c.valid("leaf data with "+d.name, c.proof(c.leaf(1, c.log.Size()-1)))
	}
	p := c.proof(c.leaf(1, 2))
	p.Leaf.Text = nil
	c.valid("a withheld text", p)

	other := v.cluster(1, 0).genesis.Hash()
	c.record(fsm.Record{Data: []byte(`"x"`), Genesis: other, Index: 5, Type: "acp.settled"})
	c.record(fsm.Record{Data: []byte(`"x"`), Genesis: c.genesis.Hash(), Index: 4, Type: "acp.settled"})
	c.expect("a text of another cluster", attest.CodeWrongProof, c.proof(c.leaf(1, 5)))
	c.expect("a text that names another leaf", attest.CodeWrongProof, c.proof(c.leaf(1, 6)))
	p = c.proof(c.leaf(1, 0))
	p.Cluster = other
	c.expect("of another cluster", attest.CodeWrongCluster, p)
	p = c.proof(c.leaf(1, 0))
	p.V = 3
	c.expect("v 2", machine.CodeMalformed, p)
}

var severalAnswers = []string{
	answered,
	`{"hash":"AQ==","result":{"argument":"ü🚀","score":0.25,"tags":[1,null]},"seq":1,"stamp":1}`,
	`{"code":"not_authorized","data":{"needs":"operator"},"hash":"Ag==","seq":1,"stamp":1}`,
	`{"hash":"Aw==","seq":1,"stamp":1}`,
	`{"stamp":1,"seq":1,"result":"\u003cb\u003e","hash":"BA=="}`,
}

func (v *vectors) answers() {
	c := v.cluster(4, 0)
	only := c.entry(answered)[0]
	c.add("acp.submitted", fsm.EntryData{Kept: 1, Answers: hex.EncodeToString(rfc6962.DefaultHasher.HashLeaf([]byte(answered)))})
	several := c.entry(severalAnswers...)
	at := func(leaf uint64, a fsm.AnswerProof) *proof.Proof { return withAnswer(c.proof(c.leaf(1, leaf)), a) }
	c.valid("the only answer of an entry", at(0, only))
	for i, name := range []string{"a string", "an object", "a refusal", "no result", "a text that is not canonical"} {
		c.valid("one of several answers: "+name, at(2, several[i]))
	}
	withheld, another, counted, moved := at(0, only), only, only, several[0]
	withheld.Leaf.Text = nil
	another.Text = strings.Replace(answered, "yes", "no", 1)
	counted.Index, counted.Count = 1, 2
	moved.Index = 1
	recounted := several[0]
	recounted.Count++ // the same path fits both sizes
	c.expect("an answer under no entry", attest.CodeWrongProof, at(1, only))
	c.expect("an answer under a withheld leaf", attest.CodeWrongProof, withheld)
	c.expect("another answer", attest.CodeWrongProof, at(0, another))
	c.expect("an answer of another number", attest.CodeWrongProof, at(0, counted))
	c.expect("an answer at another index", attest.CodeWrongProof, at(2, moved))
	c.expect("an answer with another count", attest.CodeWrongProof, at(2, recounted))
	c.expect("an answer of another entry", attest.CodeWrongProof, at(2, only))
}

var cosignature = "— witness.example/w1 " + strings.Repeat("A", 102) + "==\n"

func (v *vectors) notes() {
	c := v.cluster(4, 3)
	note := c.signedBy(0, 0, 1, 2)
	body, lines, _ := strings.Cut(note, "\n\n")
	body += "\n\n"
	line := func(generation uint64, voter int) string {
		return strings.TrimPrefix(c.signedBy(generation, voter), body)
	}
	root := c.head(3).Root
	encoded, zero := base64.StdEncoding.EncodeToString(root[:]), base64.StdEncoding.EncodeToString(make([]byte, 32))
	other := v.cluster(4, 3)
	for _, n := range []struct{ name, code, note string }{
		{"another quorum", "", c.signedBy(0, 0, 2, 3)},
		{"generation 7", "", c.signedBy(7, 1, 2, 3)},
		{"a generation beyond 2^53", "", c.signedBy(1<<53+1, 1, 2, 3)},
		{"a cosignature after the voters' lines", "", note + cosignature},
		{"a cosignature before the voters' lines", "", body + cosignature + lines},
		{"a cosignature between the voters' lines", "", body + line(0, 0) + cosignature + line(0, 1) + line(0, 2)},
		{"q-1 signatures", pbft.CodeBadCertificate, c.signedBy(0, 0, 1)},
		{"q-1 signatures and a cosignature", pbft.CodeBadCertificate, c.signedBy(0, 0, 1) + cosignature},
		{"q+1 signatures", pbft.CodeBadCertificate, c.signedBy(0, 0, 1, 2, 3)},
		{"one signer twice", pbft.CodeBadCertificate, c.signedBy(0, 0, 1, 1)},
		{"a quorum and one signer again", pbft.CodeMalformed, c.signedBy(0, 0, 1, 2, 2)},
		{"signers out of order", pbft.CodeBadCertificate, c.signedBy(0, 1, 0, 2)},
		{"signatures of Seen", pbft.CodeBadSignature, c.epochs[0].Note(c.certificate(attest.Seen, 0, 0, 1, 2))},
		{"mixed generations", pbft.CodeOtherDomain, c.signedBy(0, 0, 1) + line(1, 2)},
		{"no signatures", pbft.CodeMalformed, body},
		{"a note of another cluster", attest.CodeWrongCluster, other.signedBy(0, 0, 1, 2)},
		{"signatures of another cluster's voters", pbft.CodeBadCertificate, body + strings.SplitN(other.signedBy(0, 0, 1, 2), "\n\n", 2)[1]},
		{"a changed size", pbft.CodeBadSignature, strings.Replace(note, "\n3\n", "\n4\n", 1)},
		{"a changed root", pbft.CodeBadSignature, strings.Replace(note, encoded, zero, 1)},
		{"a size with a leading zero", pbft.CodeMalformed, strings.Replace(note, "\n3\n", "\n03\n", 1)},
		{"an extension line in the note", pbft.CodeMalformed, strings.Replace(note, "\n\n", "\nmore\n\n", 1)},
		{"an empty note", pbft.CodeMalformed, ""},
	} {
		c.expect(n.name, n.code, c.under(n.note))
	}
}

func (v *vectors) signatures() {
	c := v.cluster(4, 3)
	e := c.epochs[0]
	with := func(name, code string, signer func(message []byte) []byte) {
		cert := c.certificate(attest.Final, 0, 0, 1, 2)
		cert.Votes[1].Signature = e.SignWith(cert.Statement, 1, func(message []byte) pbft.Signature {
			signature := signer(message)
			if ed25519.Verify(e.keys[1].Public().(ed25519.PublicKey), message, signature) {
				c.Errorf("%s: crypto/ed25519 accepts it", name)
			}
			return pbft.Signature(signature)
		}).Signed().Signature
		c.expect(name, code, c.under(e.Note(cert)))
	}
	for _, at := range []int{0, 40} {
		with(fmt.Sprint("a signature flipped in byte ", at), pbft.CodeBadSignature, func(message []byte) []byte {
			signature := ed25519.Sign(e.keys[1], message)
			signature[at] ^= 1
			return signature
		})
	}
	with("a signature with S+L", pbft.CodeBadSignature, func(message []byte) []byte {
		signature := ed25519.Sign(e.keys[1], message)
		order, _ := new(big.Int).SetString("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed", 16)
		s := signature[32:]
		slices.Reverse(s)
		order.Add(order, new(big.Int).SetBytes(s)).FillBytes(s)
		slices.Reverse(s)
		return signature
	})

	const order8 = "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"
	with("ZIP-215: R has a small-order component", "", func(message []byte) []byte {
		nonce := scalarOf(e.keys[1], message)
		r := new(edwards25519.Point).ScalarBaseMult(nonce)
		r.Add(r, must(new(edwards25519.Point).SetBytes(must(hex.DecodeString(order8)))))
		return signWithR(e.keys[1], message, r.Bytes(), nonce)
	})
	for _, r := range []struct{ name, point string }{
		{"R has order 8", order8},
		{"R is the identity with y = p+1", "ee" + strings.Repeat("ff", 30) + "7f"},
		{"R is the identity with x = -0", "01" + strings.Repeat("00", 30) + "80"},
		{"R has order 4 with y = p", "ed" + strings.Repeat("ff", 30) + "7f"},
	} {
		with("ZIP-215: "+r.name, "", func(message []byte) []byte {
			return signWithR(e.keys[1], message, must(hex.DecodeString(r.point)), edwards25519.NewScalar())
		})
	}
}

func scalarOf(parts ...[]byte) *edwards25519.Scalar {
	sum := sha512.Sum512(slices.Concat(parts...))
	return must(edwards25519.NewScalar().SetUniformBytes(sum[:]))
}

// signWithR completes an Ed25519 signature for an encoded R whose prime-order component is nonce·B.
func signWithR(key ed25519.PrivateKey, message, r []byte, nonce *edwards25519.Scalar) []byte {
	expanded := sha512.Sum512(key.Seed())
	secret := must(edwards25519.NewScalar().SetBytesWithClamping(expanded[:32]))
	k := scalarOf(r, key.Public().(ed25519.PublicKey), message)
	return slices.Concat(r, edwards25519.NewScalar().MultiplyAdd(k, secret, nonce).Bytes())
}

func (v *vectors) leaves() {
	c := v.cluster(4, 6)
	retype := func(l *proof.Leaf) { l.Text = bytes.Replace(l.Text, []byte("settled"), []byte("aborted"), 1) }
	for _, d := range []struct {
		name   string
		damage func(*proof.Leaf)
	}{
		{"a changed text", retype},
		{"a changed text with its hash", func(l *proof.Leaf) { retype(l); l.Hash = pbft.Digest(rfc6962.DefaultHasher.HashLeaf(l.Text)) }},
		{"a withheld text with another hash", func(l *proof.Leaf) { l.Text, l.Hash = nil, sha256.Sum256(nil) }},
		{"a path that is too short", func(l *proof.Leaf) { l.Path = l.Path[:len(l.Path)-1] }},
		{"a path that is too long", func(l *proof.Leaf) { l.Path = append(l.Path, l.Hash) }},
		{"a reversed path", func(l *proof.Leaf) { slices.Reverse(l.Path) }},
		{"an index equal to the size", func(l *proof.Leaf) { l.Index = 6 }},
		{"an index beyond the size", func(l *proof.Leaf) { l.Text, l.Index = nil, l.Index+8 }},
		{"an index beyond 2^32", func(l *proof.Leaf) { l.Text, l.Index = nil, l.Index+1<<32 }},
	} {
		p := c.proof(c.leaf(1, 2))
		d.damage(&p.Leaf)
		c.expect(d.name, attest.CodeWrongProof, p)
	}
}

func (v *vectors) geneses() {
	c := v.cluster(4, 2)
	p, signed := c.proof(c.leaf(1, 0)), c.genesis.Signatures
	c.genesis.Signatures = nil
	c.expect("an unsigned genesis", membership.CodeGenesisUnsigned, p)
	c.genesis.Signatures = map[string]string{"north": signed["north"], "south": signed["south"]}
	c.expect("a genesis that lacks one signature", membership.CodeGenesisUnsigned, p)
	c.genesis.Signatures["east"] = signed["south"]
	c.expect("a genesis signed with another operator's key", machine.CodeBadSignature, p)
	c.genesis.Signatures, c.genesis.Name = signed, "changed"
	c.expect("a genesis that was changed after signing", machine.CodeBadSignature, p)

	c = v.cluster(4, 0)
	slices.Reverse(c.genesis.Voters)
	c.genesis.Voters[0].Addrs = []string{"/ip4/192.0.2.1/tcp/7701"}
	c.genesis.Operators[0].Name = "North Ltd"
	for _, o := range c.genesis.Operators {
		c.must(c.genesis.SignBy(c.secrets[o.ID]))
	}
	c.epochs = nil
	c.seat(c.genesis.Voters)
	c.fill(2)
	c.valid("a genesis lists its voters unsorted", c.proof(c.leaf(1, 0)))
}

func (v *vectors) restores() {
	old := v.cluster(4, 2)
	oldLink := old.change(1)
	c := old.restored(3)
	c.valid("a leaf from before a restore", c.proof(c.leaf(3, 2)))
	c.valid("a leaf from after a restore", c.proof(c.leaf(3, 3)))
	carrying := c.proof(c.leaf(3, 0))
	carrying.Genesis = &c.genesis
	c.valid("a proof that carries the restored genesis", carrying)
	old.expect("a restored cluster's proof under the old genesis", attest.CodeWrongCluster, carrying)
	c.expect("the old cluster's proof under the restored genesis", attest.CodeWrongCluster, old.proof(old.leaf(1, 0)))
	c.expect("an epoch before a restore", attest.CodeUntrusted, c.proof(old.leaf(2, 0)))
	c.expect("a link from before a restore", attest.CodeUntrusted, c.proof(c.leaf(3, 0), oldLink))
	c.record(fsm.Record{Data: []byte(`"x"`), Genesis: old.genesis.Hash(), Index: 5, Type: "acp.settled"})
	c.expect("a leaf after a restore names the old cluster", attest.CodeWrongProof, c.proof(c.leaf(3, 5)))
	link := c.change(4)
	c.valid("a link after a restore", c.proof(c.leaf(4, 0), link))
	twice := c.restored(1)
	for _, index := range []uint64{0, 3, 7} {
		twice.valid(fmt.Sprintf("leaf %d after two restores", index), twice.proof(twice.leaf(5, index)))
	}
}

// recovery is a signed record in which the given voters of epoch 1 survive with the whole log.
func (c *cluster) recovery(survivors ...int) *recovery.Record {
	e, cert := c.epochs[0], c.certificate(attest.Seen, 0, 0, 1, 2)
	closed := recovery.Epoch{Cluster: c.genesis.Hash(), Number: 1}
	for _, v := range e.list {
		closed.Voters = append(closed.Voters, recovery.Voter{Node: v.Node, Operator: v.Operator, AttestKey: v.AttestKey})
	}
	var reports []*recovery.Report
	for _, i := range survivors {
		promise := signing.NewReport(views.Epoch{Voters: e.Voters, Self: i, Opening: c.head(1),
			Sign: func(message []byte) pbft.Signature { return pbft.Signature(ed25519.Sign(e.keys[i], message)) }}, signing.Closed, cert)
		next := c.key()
		c.secrets[next.Public().X()] = next
		closing := recovery.Closing{Node: e.list[i].Node, Highest: promise.Highest, Promise: promise.Signature, AttestKey: next.Public().X(), Stamp: 1}
		c.must(closing.Sign(closed, c.secrets[closing.Node]))
		reports = append(reports, &recovery.Report{V: recovery.Version, Epoch: closed, Closing: closing, Certificate: cert})
	}
	record := must(recovery.Make(reports, nil, nil))
	for _, id := range record.Operators {
		c.must(record.Sign(id, c.secrets[id]))
	}
	return record
}

// recoveryLink is the link of a recovery after three leaves.
func (c *cluster) recoveryLink(data membership.Recovered, r *recovery.Record) proof.Leaf {
	text := canon.MustMarshal(fsm.Record{Genesis: c.genesis.Hash(), Index: 3, Type: membership.RecoveredEvent, Data: canon.MustMarshal(struct {
		membership.Recovered
		Record *recovery.Record `json:"record"`
	}{data, r})})
	return proof.Leaf{Text: text, Hash: pbft.Digest(rfc6962.DefaultHasher.HashLeaf(text)), Index: 3, Path: []pbft.Digest{}}
}

func (v *vectors) recoveries() {
	c := v.cluster(4, 3)
	record, rival := c.recovery(1, 3), c.recovery(0, 2)
	hash := record.Hash()
	recovered := must(membership.CheckRecovery(record.Encode(), c.genesis.Hash(), 1, c.genesis.Voters))
	link := c.recoveryLink(recovered, record)
	c.texts = append(c.texts, link.Text)
	c.log.AppendData(link.Text)
	c.seat(recovered.Voters)
	through := func(links ...proof.Leaf) *proof.Proof { return c.proof(c.leaf(2, 1), links...) }
	c.valid("an accepted recovery", through(link), rival.Hash(), hash)
	c.valid("a known recovery is repeated", through(link, link), hash)
	c.expect("a recovery that is not accepted", proof.CodeRecovered, through(link))
	c.expect("a recovery accepted under another hash", proof.CodeRecovered, through(link), rival.Hash())
	c.expect("a rival recovery that claims the accepted hash", proof.CodeRecovered, through(c.recoveryLink(recovered, rival)), hash)

	damaged, missing := must(recovery.Parse(record.Encode())), must(recovery.Parse(record.Encode()))
	damaged.Approvals[0].Signature = damaged.Approvals[1].Signature
	missing.Approvals = missing.Approvals[1:]
	c.expect("a recovery with a damaged approval", attest.CodeWrongProof, through(c.recoveryLink(recovered, damaged)), hash)
	c.expect("a recovery with a missing approval", attest.CodeWrongProof, through(c.recoveryLink(recovered, missing)), hash)
	skipping := recovered
	skipping.Epoch++
	c.expect("a recovery that skips an epoch", attest.CodeUntrusted, through(c.recoveryLink(skipping, record)), hash)

	// Only the signed record names the next voters, not the event's other fields.
	forged, genuine := recovered, c.epochs[1]
	forged.Voters = c.newVoters(2, "north")
	c.valid("a recovery's unsigned list of voters is ignored", through(c.recoveryLink(forged, record)), hash)
	c.epochs = c.epochs[:1]
	c.seat(forged.Voters)
	c.expect("signed by a recovery's unsigned list of voters", pbft.CodeBadCertificate, through(c.recoveryLink(forged, record)), hash)
	c.epochs[1] = genuine

	change := c.link(machine.EpochEvent, c.newVoters(4, "north", "south"))
	c.valid("a change of the voters after a recovery", c.proof(c.leaf(3, 3), link, change), hash)

	// A link to a known epoch is skipped, but its note counts as attested.
	c.add(machine.EpochEvent, c.genesis.Founders())
	c.expect("a recovery that keeps fewer leaves than were attested", attest.CodeContradicted, through(c.leaf(1, 5), link), hash)
}

// mutations adds n single mutations of each of three valid proofs.
func (v *vectors) mutations(n int) {
	linked := v.cluster(4, 2)
	link := linked.link(machine.EpochEvent, linked.newVoters(3, "north", "east"))
	linked.fill(2)
	linked.mutate("link", linked.proof(linked.leaf(2, 3), link), n)

	c := v.cluster(3, 2)
	answer := c.entry(severalAnswers...)[1]
	c.mutate("answer", withAnswer(c.proof(c.leaf(1, 2)), answer), n)

	c = v.cluster(1, 3).restored(1)
	p := c.proof(c.leaf(2, 1))
	p.Leaf.Text, p.Leaf.Note = nil, p.Leaf.Note+cosignature
	c.mutate("withheld", p, n)
}

func (c *cluster) mutate(name string, p *proof.Proof, n int) {
	c.valid("the base of the mutations: "+name, p)
	g, text := generator{rand.New(c.out.random)}, p.Encode()
	seen := map[string]bool{string(text): true}
	for len(seen) <= n {
		mutated, what := g.mutate(text)
		if !seen[string(mutated)] {
			seen[string(mutated)] = true
			c.out.judge(proofVector{Name: fmt.Sprintf("%s %d: %s", name, len(seen)-1, what), Genesis: c.genesis.Encode(), Proof: mutated, Accept: []string{}})
		}
	}
}
