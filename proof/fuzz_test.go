package proof_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// FuzzParse reads what strangers send as a proof: what is read is written again in its
// canonical form, and no check of it fails otherwise than by refusing.
func FuzzParse(f *testing.F) {
	text, err := os.ReadFile("evidence/testdata/genesis.json")
	if err != nil {
		f.Fatal(err)
	}
	genesis, err := membership.ParseGenesis(text)
	if err != nil {
		f.Fatal(err)
	}
	const leaf = `{"hash":"6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d","index":0,"note":"deliberd/a\n1\nAA==\n","path":[],"text":{"index":0}}`
	f.Add([]byte(`{"cluster":"` + genesis.Hash() + `","leaf":` + leaf + `,"links":[],"v":1}`))
	f.Add([]byte(`{ "v": 1, "links": [], "leaf": ` + leaf + `, "cluster": "` + genesis.Hash() + `" }` + "\n"))
	f.Add([]byte(`{"links":[` + leaf + `],"note":"","path":[]}`))
	f.Add((&proof.State{Links: []proof.Leaf{}, Signed: []attest.Signed{{Statement: attest.Statement{View: attest.View{Epoch: 1}, Kind: attest.Dump}}}}).Encode())
	f.Fuzz(func(t *testing.T, text []byte) {
		trust, err := proof.NewTrust(genesis)
		if err != nil {
			t.Fatal(err)
		}
		same := func(again []byte) {
			if want, err := canon.Canonicalize(text); err != nil || !bytes.Equal(again, want) {
				t.Errorf("%s is written as %s", text, again)
			}
		}
		if p, err := proof.Parse(text); err == nil {
			same(p.Encode())
			if _, err := trust.Check(p); err == nil {
				t.Error("a proof that nobody signed is believed")
			}
		}
		if l, err := proof.ParseLog(text); err == nil {
			same(l.Encode())
			if trust.CheckLog(l, attest.Head{Size: 1}) == nil {
				t.Error("a log that nobody signed is believed")
			}
		}
		if s, err := proof.ParseState(text); err == nil {
			same(s.Encode())
			if trust.CheckState(s, attest.Head{Size: 1}, [32]byte{}) == nil {
				t.Error("a state that nobody signed is believed")
			}
		}
	})
}
