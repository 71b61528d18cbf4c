//go:build e2e

package embedded_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

func TestAProofShowsThatARecoveryWasSignedWithTheOperatorsSpareKey(t *testing.T) {
	l := newLabOf(t, 2, quick, nil)
	g, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	spare, err := client.NewIdentity(embedded.OperatorID)
	l.must(err)
	body, err := registry.NewHeldKey(g.Hash(), spare.ID, spare.Key())
	l.must(err)
	operator, err := l.Client(l.Operator())
	l.must(err)
	_, _, err = client.Do(l.ctx, operator, registry.KindSpare, body)
	l.must(err)
	l.attested(l.living()...)
	l.must(l.Kill(1))
	r := l.record(0)
	l.must(r.Sign(spare.ID, spare.Key()))
	l.applyRecord(r, 0)
	l.must(l.provenWrite(0, r.Hash()))

	var text json.RawMessage
	l.must(l.as("ada", l.urls[0]).Query(l.ctx, "node.proof", object{"leaf": 1}, &text))
	check := func(change func(link *proof.Leaf)) ([]string, error) {
		p, err := proof.Parse(text)
		l.must(err)
		change(&p.Links[0])
		trust, err := proof.NewTrust(g)
		l.must(err)
		trust.AcceptRecoveries(func(string) bool { return true })
		checked, err := trust.Check(p)
		if err != nil {
			return nil, err
		}
		return checked.Recoveries[0].Unverified, nil
	}
	if unverified, err := check(func(*proof.Leaf) {}); err != nil || len(unverified) > 0 {
		t.Errorf("unverified %v, %v", unverified, err)
	}
	if unverified, err := check(func(link *proof.Leaf) { link.Keys = nil }); err != nil || !slices.Equal(unverified, []string{spare.ID}) {
		t.Errorf("without the key's leaf: unverified %v, %v", unverified, err)
	}
	if _, err := check(func(link *proof.Leaf) { link.Keys[0].Path[0][0]++ }); err == nil {
		t.Error("a key's leaf that is not in the log is accepted")
	}
}
