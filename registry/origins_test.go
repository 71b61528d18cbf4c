package registry

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
)

// link has actor invite id, and enrols the named device with that invitation.
func (b bench) link(actor, id, name string) {
	b.t.Helper()
	b.invite(actor, id, "link to "+name)
	b.enrol(id, name)
}

func (b bench) enrol(id, name string) {
	b.t.Helper()
	b.with(id, "link to "+name, func() { b.Must(id, KindEnrol, Enrol{b.held(id, name), name}) })
}

func (b bench) provenance(key sign.Key) authority.Provenance {
	b.t.Helper()
	p, err := rosterView{state{b.Tx}}.Provenance(key.KID())
	if err != nil {
		b.t.Fatal(err)
	}
	return p
}

func (b bench) wantOrigin(name string, origin sign.Key) {
	b.t.Helper()
	if got := b.provenance(keyOf(b.t, name)); got.Origin != origin.KID() || got.InstalledBy != "op0" {
		b.t.Errorf("%s has %+v, want the origin %s, installed by op0", name, got, origin.KID())
	}
}

func TestOwnKeysInheritTheOrigin(t *testing.T) {
	b := people(t)
	first := b.Key("kim")
	registered := b.provenance(first)
	b.device("kim", "laptop")
	b.with("kim", "laptop", func() {
		b.device("kim", "phone")
		b.delegate("kim", "client", "agora")
	})
	b.Must("kim", KindRotate, b.rotation("kim", keyOf(t, "second")))
	for _, name := range []string{"laptop", "phone", "client", "second"} {
		want := registered
		want.Delegated = name == "client"
		if got := b.provenance(keyOf(t, name)); got != want || got.Origin != first.KID() {
			t.Errorf("%s has %+v, want %+v", name, got, want)
		}
	}
}

func TestAnOperatorsKeysStartANewOrigin(t *testing.T) {
	b := people(t)
	b.invite("op0", "kim", "link to desk")
	invited := b.provenance(keyOf(t, "link to desk")).InstalledAt
	b.enrol("kim", "desk")
	b.with("kim", "desk", func() { b.device("kim", "tablet") })
	b.wantOrigin("desk", keyOf(t, "desk"))
	b.wantOrigin("tablet", keyOf(t, "desk"))
	if got := b.provenance(keyOf(t, "tablet")).InstalledAt; got != invited || got <= b.provenance(b.Key("kim")).InstalledAt {
		t.Errorf("installed in entry %d, and invited in %d", got, invited)
	}

	b.Must("op0", KindRotate, b.rotation("lee", keyOf(t, "replaced")))
	b.with("lee", "replaced", func() { b.Must("lee", KindRotate, b.rotation("lee", keyOf(t, "laundered"))) })
	b.wantOrigin("laundered", keyOf(t, "replaced"))
}

func TestASpareKeyKeepsTheOperatorsOrigin(t *testing.T) {
	b := people(t)
	if err := InitSpare(b.Tx, "op0", keyOf(t, "spare").Public().X()); err != nil {
		t.Fatal(err)
	}
	b.with("op0", "spare", func() { b.Must("op0", KindRotate, b.rotation("op0", keyOf(t, "recovered"))) })
	b.wantOrigin("recovered", b.Key("op0"))
}

func TestOlderKeysFollowTheirIssuers(t *testing.T) {
	b := peopleAt(t, feature.SecondaryKeys)
	b.Must("lee", KindRotate, b.rotation("lee", keyOf(t, "lee's second")))
	b.device("kim", "own 0")
	b.link("op0", "kim", "given")
	b.with("kim", "given", func() { b.device("kim", "from given") })
	for i := range maxGenerations {
		b.with("kim", fmt.Sprint("own ", i), func() { b.device("kim", fmt.Sprint("own ", i+1)) })
		b.with("kim", fmt.Sprint("own ", i), func() {
			b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: b.Key("kim").KID(), Reason: "signed out"})
		})
	}
	b.invite("op0", "kim", "link to late")
	b.Version = feature.Latest
	b.enrol("kim", "late")
	deep := fmt.Sprint("own ", maxGenerations)
	b.with("kim", deep, func() { b.device("kim", "from deep") })

	b.wantOrigin("lee's second", keyOf(t, "lee's second"))
	b.wantOrigin("own 3", b.Key("kim"))
	b.wantOrigin("from given", keyOf(t, "given"))
	b.wantOrigin("late", keyOf(t, "late"))
	b.wantOrigin(deep, keyOf(t, deep))
	b.wantOrigin("from deep", keyOf(t, deep))
}
