package proof_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// fork continues the cluster's log separately, with all its keys.
func (c *cluster) fork() *cluster {
	w := *c.world
	w.texts, w.epochs, w.log = slices.Clone(w.texts), slices.Clone(w.epochs), testonly.New(rfc6962.DefaultHasher)
	w.log.AppendData(w.texts...)
	return &cluster{&w, c.out, c.secrets}
}

// grown is a cluster that has grown from one voter to four in epoch 3, and what its founder forges.
type grown struct {
	*cluster
	links          []proof.Leaf
	early, current *proof.Proof // true, of epochs 1 and 3
	alone, rival   *proof.Proof // forged: of epoch 1, and of an invented epoch 4
}

func (v *vectors) grown() grown {
	c := v.cluster(1, 3)
	g, founder := grown{cluster: c, early: c.proof(c.leaf(1, 1))}, c.fork()
	g.links = []proof.Leaf{c.change(2), c.change(4)}
	c.fill(1)
	g.current = c.proof(c.leaf(3, 1), g.links...)
	founder.fill(3)
	g.alone = founder.proof(founder.leaf(1, 5))
	invented := []proof.Leaf{founder.change(4), founder.change(4), founder.change(4)}
	g.rival = founder.proof(founder.leaf(4, 5), invented...)
	return g
}

func (v *vectors) expect(want string, p proofVector) {
	v.Helper()
	p.Exact = true
	if code, err := v.judge(p); code != want {
		v.Errorf("%s: %v, want code %q", p.Name, err, want)
	}
}

// expectAfter judges a proof for both verifiers that know the voters of another: with a trust file, and with pins.
func (c *cluster) expectAfter(known *proof.Proof, name, want string, p *proof.Proof, accept ...string) {
	c.Helper()
	file := trustfile.New(c.genesis, known)
	c.out.expect(want, proofVector{Name: "trust file: " + name, Genesis: file.Encode(), Proof: p.Encode(), Accept: accept})
	pins := must(file.Trust(accept)).Pins()
	c.out.expect(want, proofVector{Name: "pins: " + name, Genesis: c.genesis.Encode(), Proof: p.Encode(), Accept: accept, Pins: pins})
}

func (v *vectors) endedEpochs() {
	g := v.grown()
	g.valid("a stored proof, after links", g.proof(g.early.Leaf, g.links...))
	g.valid("the genesis alone cannot tell a founder's forgery", g.rival)
	g.expect("two links from one epoch", proof.CodeEpochConflict, g.proof(g.current.Leaf, g.links[0], g.rival.Links[0]))
	g.expectAfter(g.current, "the current voters", "", g.current)
	g.expectAfter(g.current, "a closing checkpoint", "", g.proof(g.links[0]))
	g.expectAfter(g.current, "a stored proof", proof.CodeEpochEnded, g.early)
	g.expectAfter(g.current, "the founder alone", proof.CodeEpochEnded, g.alone)
	g.expectAfter(g.current, "invented successors", proof.CodeEpochConflict, g.rival)
	g.expectAfter(g.current, "a true link in a longer log", proof.CodeEpochConflict, g.proof(g.current.Leaf, g.leaf(1, 3)))
	g.expectAfter(g.proof(g.early.Leaf, g.links[0]), "a link without a checkpoint of its voters", "", g.early)
	onward := append(slices.Clone(g.links), g.change(5))
	g.expectAfter(g.current, "true successors", "", g.proof(g.leaf(4, 0), onward...))

	pins := must(trustfile.New(g.genesis, g.current).Trust(nil)).Pins()
	remembering := func(name, want string, p *proof.Proof, pins ...string) {
		v.expect(want, proofVector{Name: name, Genesis: g.genesis.Encode(), Proof: p.Encode(), Pins: pins})
	}
	remembering("pins among other names", proof.CodeEpochEnded, g.alone, ".DS_Store", pins[1], pins[0]+"~", pins[0], "2-x")
	remembering("a missing pin", "", g.current, pins[1])
	remembering("two pins of one epoch", proof.CodeEpochConflict, g.current, pins[0], "2-4-"+strings.Repeat("f", 64))

	c := g.restored(1)
	early, link := c.proof(c.leaf(5, 0)), c.change(4)
	c.expectAfter(c.proof(c.leaf(6, 0), link), "the founder of a restored cluster", proof.CodeEpochEnded, early)
}

func (v *vectors) trustFiles() {
	g := v.grown()
	damaged := func(name string, change func(*trustfile.File)) {
		file := trustfile.New(g.genesis, g.current)
		change(&file)
		v.expect(trustfile.CodeBadTrustFile, proofVector{Name: name, Genesis: file.Encode(), Proof: g.current.Encode()})
	}
	damaged("a trust file of format 0", func(f *trustfile.File) { f.Format = 0 })
	damaged("a trust file of format 2", func(f *trustfile.File) { f.Format = 2 })
	damaged("a trust file without a checkpoint", func(f *trustfile.File) { f.Note = "" })
	damaged("a trust file without its last link", func(f *trustfile.File) { f.Links = f.Links[:1] })
	other := trustfile.New(g.genesis, g.current).Encode()
	v.expect(attest.CodeWrongCluster, proofVector{Name: "another cluster's trust file", Genesis: other, Proof: v.grown().early.Encode()})
}

func (v *vectors) recoveredEpochs() {
	c := v.cluster(4, 3)
	early, record, rival := c.proof(c.leaf(1, 0)), c.recovery(1, 3), c.recovery(0, 2)
	recovered := must(membership.CheckRecovery(record.Encode(), c.genesis.Hash(), 1, c.genesis.Voters))
	link, hash := c.recoveryLink(recovered, record), record.Hash()
	c.fill(1)
	c.seat(recovered.Voters)
	current := c.proof(c.leaf(2, 0), link)
	c.valid("a stored proof, after a recovery", c.proof(early.Leaf, link), hash)
	c.expect("lost voters sign beyond a recovery", proof.CodeEpochEnded, c.proof(c.leaf(1, 0), link), hash)
	c.expectAfter(early, "a later recovery", "", current, hash)
	c.expectAfter(current, "the survivors", "", current, hash)
	c.expectAfter(current, "the lost voters", proof.CodeEpochEnded, early, hash)
	c.expectAfter(current, "a rival recovery", proof.CodeEpochConflict,
		c.proof(current.Leaf, c.recoveryLink(recovered, rival)), hash, rival.Hash())
	file := trustfile.New(c.genesis, current).Encode()
	v.expect(proof.CodeRecovered, proofVector{Name: "a trust file accepts no recovery", Genesis: file, Proof: current.Encode()})
}

func seededGrowth(t *testing.T) grown {
	return (&vectors{T: t, random: rand.NewChaCha8([32]byte{})}).grown()
}

func TestOnlyPinnedVotersCountForTheTolerance(t *testing.T) {
	g := seededGrowth(t)
	trust := g.trust()
	before := must(trust.Check(g.current)).Faults
	g.must(trust.Pin(trust.Pins()))
	if after := must(trust.Check(g.current)).Faults; before != 0 || after != 1 {
		t.Errorf("tolerates %d from the genesis and %d with pins, want 0 and 1", before, after)
	}
}

// FuzzTrustFile overwrites a part of a trust file, and adds a pin. Neither lets the founder's forgery pass.
func FuzzTrustFile(f *testing.F) {
	f.Add(uint(0), "", "4-9-"+strings.Repeat("0", 64))
	f.Add(uint(2000), `"`, "2--")
	f.Fuzz(func(t *testing.T, at uint, patch, pin string) {
		g := seededGrowth(t)
		text := trustfile.New(g.genesis, g.current).Encode()
		copy(text[at%uint(len(text)):], patch)
		vector := proofVector{Genesis: text, Proof: g.alone.Encode(), Pins: []string{pin}}
		_, err := vector.verify()
		if _, refused := machine.IsRefusal(err); !refused {
			t.Errorf("got %v, want a refusal", err)
		}
	})
}

func TestReplacedVotersProveNoSnapshotEvenAtTheirClosingHead(t *testing.T) {
	w := newWorld(t)
	state := &proof.State{Links: []proof.Leaf{w.change(4)}}
	first, head, sum := w.epochs[0], w.head(4), [32]byte{1}
	for voter, key := range first.keys {
		statement := attest.Statement{View: attest.View{Epoch: 1}, Kind: attest.Dump, Head: head, State: sum}
		state.Signed = append(state.Signed, first.Sign(statement, voter, key).Signed())
	}
	trust := w.trust()
	w.must(trust.CheckState(state, head, sum))
	trust.Since(2)
	w.refused("after their successors have taken over", trust.CheckState(state, head, sum), proof.CodeEpochEnded)
}
