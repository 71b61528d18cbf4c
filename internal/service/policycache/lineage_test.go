package policycache

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// paper is a log with one voter in each epoch. Its methods return a longer copy, so that it can fork.
type paper struct {
	genesis membership.Genesis
	voter   membership.Voter
	key     sign.Key
	texts   [][]byte
	links   []proof.Leaf
}

func newKey() sign.Key { return must(sign.NewKey(rand.Reader)) }

func newVoter() (membership.Voter, sign.Key) {
	key := newKey()
	return membership.Voter{Node: newKey().Public().PeerID(), Operator: "op", PBFTKey: newKey().Public().X(), AttestKey: key.Public().X()}, key
}

func newPaper() (p paper) {
	operator := newKey()
	p.voter, p.key = newVoter()
	p.genesis = membership.Genesis{
		V: membership.GenesisVersion, Name: "paper", CreatedAt: "2026-01-01T00:00:00.000Z",
		Nonce:  membership.Nonce(fsm.Version, make([]byte, 16)),
		Params: membership.DefaultParameters(), Voters: []membership.Voter{p.voter},
		Operators: []membership.Operator{{ID: "op", JWK: operator.Public().JWK()}},
	}
	must(0, p.genesis.SignBy(operator))
	return p
}

func (p paper) epoch() uint64 { return uint64(len(p.links)) + 1 }

func (p paper) add(kind, subject string, data any) paper {
	r := fsm.Record{Data: canon.MustMarshal(data), Genesis: p.genesis.Hash(), Index: uint64(len(p.texts)), Type: kind, Subject: subject}
	p.texts = append(slices.Clip(p.texts), canon.MustMarshal(r))
	return p
}

// idle adds leaves about other things.
func (p paper) idle(leaves int) paper {
	for range leaves {
		p = p.add("other", "", 0)
	}
	return p
}

func (p paper) set(server string, number, reset uint64) paper {
	return p.add(setEvent, domain, registry.DomainSet{
		Record:  registry.DomainRecord{Domain: domain, Policy: named(server)},
		Version: machine.AppliedRule{Domain: domain, Version: number, Reset: reset},
	})
}

// handOver replaces the voter.
func (p paper) handOver() paper {
	voter, key := newVoter()
	p = p.add(machine.EpochEvent, "", membership.VotersChanged{Epoch: p.epoch() + 1, N: 1, Voters: []membership.Voter{voter}})
	p.links = append(slices.Clip(p.links), p.leaf(len(p.texts)-1))
	p.voter, p.key = voter, key
	return p
}

func (p paper) leaf(index int) proof.Leaf {
	log := testonly.New(rfc6962.DefaultHasher)
	log.AppendData(p.texts...)
	voters := attest.NewVoters(p.genesis.Hash(), must(pbft.NewCommittee(must(membership.Attesters(p.epoch(), []membership.Voter{p.voter})))))
	s := attest.Statement{View: attest.View{Epoch: p.epoch()}, Kind: attest.Final, Head: attest.Head{Size: log.Size(), Root: pbft.Digest(log.Hash())}}
	vote := attest.Vote{Signature: voters.Sign(s, 0, p.key.Private()).Signed().Signature}
	l := proof.Leaf{Text: p.texts[index], Index: uint64(index), Note: voters.Note(&attest.Certificate{Statement: s, Votes: []attest.Vote{vote}})}
	l.Hash = pbft.Digest(log.LeafHash(l.Index))
	for _, hash := range must(log.InclusionProof(l.Index, log.Size())) {
		l.Path = append(l.Path, pbft.Digest(hash))
	}
	return l
}

func (p paper) proves(index int) evidence {
	return evidence{Genesis: p.genesis, Proof: &proof.Proof{V: proof.Version, Cluster: p.genesis.Hash(), Links: p.links, Leaf: p.leaf(index)}}
}

func (p paper) last() evidence { return p.proves(len(p.texts) - 1) }

func TestReplacedVotersDoNotOutvoteTheirSuccessors(t *testing.T) {
	founded := newPaper().set("one", 1, 0).set("two", 2, 0)
	grown := founded.handOver().handOver()
	first, second, third := grown.proves(0), grown.proves(1), grown.set("three", 3, 0).last()
	forged := founded.idle(20).set("forged", 1<<50, 0).last()
	forked := founded.handOver().handOver().handOver().set("forked", 3, 0).last()
	reset := grown.add(resetEvent, "acme.*", 0)
	type step struct {
		nodes []evidence
		want  string
	}
	hear := func(want string, nodes ...evidence) step { return step{nodes, want} }
	for name, steps := range map[string][]step{
		"another node shows them replaced":     {hear("two", forged, second), hear("three", third, forged)},
		"the cache shows them replaced":        {hear("two", second), hear("two", forged), hear("two", forked)},
		"the cache follows the voters":         {hear("two", founded.last()), hear("two", second), hear("two", forged)},
		"their successors refute a forgery":    {hear("forged", forged), hear("two", second, forged)},
		"later voters sign an old version":     {hear("two", founded.last()), hear("two", first)},
		"the cache decides between successors": {hear("two", second), hear("three", forked, forked, third)},
		"most nodes decide between successors": {hear("two", forked, second, second)},
		"nothing decides between successors":   {hear(CodeNoPolicy, forked, second), hear(CodeNoPolicy, forked, second, forged)},
		"a reset holds against them": {
			hear("two", second), hear(CodePolicyReset, forged, second, reset.last()), hear(CodePolicyReset, reset.set("new", 3, 3).last()),
		},
		"an empty cache accepts no reset": {hear(CodeNoPolicy, forged, reset.last()), hear(CodePolicyReset, reset.set("new", 3, 3).last())},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Name: Name{Domain: domain}, Dir: t.TempDir(), Cluster: founded.genesis.Hash()}
			must(0, os.MkdirAll(filepath.Dir(cfg.path()), 0o700))
			for i, step := range steps {
				var found []*version
				for _, e := range step.nodes {
					found = append(found, must(cfg.verify(e)))
				}
				s := New(cfg)
				must(0, s.load())
				s.trouble = s.keep(found)
				if got := outcome(s.usable()); got != step.want {
					t.Fatalf("step %d: got %s (after %v), want %s", i+1, got, s.trouble, step.want)
				}
			}
		})
	}
}
