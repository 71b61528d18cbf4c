package founding

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
)

func signedGenesis(t *testing.T) membership.Genesis {
	newKey := func() sign.Key {
		key, err := sign.KeyFromSeed([]byte(rand.Text() + "......"))
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	g := membership.Genesis{V: 1, Name: "three", CreatedAt: "2026-03-01T12:00:00.000Z",
		Nonce: membership.Nonce(feature.Latest, make([]byte, 18)), Params: membership.DefaultParameters()}
	keys := []sign.Key{newKey(), newKey(), newKey()}
	for i, id := range []string{"a", "b", "c"} {
		g.Operators = append(g.Operators, membership.Operator{ID: id, JWK: keys[i].Public().JWK()})
		g.Voters = append(g.Voters, membership.Voter{
			Node: newKey().Public().PeerID(), Operator: id, PBFTKey: newKey().Public().X(), AttestKey: newKey().Public().X(),
		})
	}
	for _, key := range keys {
		if err := g.SignBy(key); err != nil {
			t.Fatal(err)
		}
	}
	return g
}

func TestANodeStartsOnlyWhenAllHaveTheSameSignatures(t *testing.T) {
	whole := signedGenesis(t)
	part := whole
	part.Signatures = map[string]string{"a": whole.Signatures["a"]}
	c := newCollection(part, whole.Voters[0].Node)
	for _, step := range []struct {
		from    int
		shown   membership.Genesis
		missing string
	}{{1, whole, "c"}, {1, whole, "c"}, {2, part, "c"}, {2, whole, ""}, {2, whole, ""}} {
		if err := c.merge(whole.Voters[step.from].Node, step.shown.Encode()); err != nil || c.missing() != step.missing {
			t.Fatalf("missing %q, want %q: %v", c.missing(), step.missing, err)
		}
	}
	<-c.complete

	part.Signatures["c"] = "an earlier signature"
	err := newCollection(part, whole.Voters[0].Node).merge(whole.Voters[1].Node, whole.Encode())
	if err == nil || !strings.Contains(err.Error(), "c has signed twice") {
		t.Error(err)
	}
}
