package host_test

import (
	"encoding/json"
	"strconv"
	"testing"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

func fairAt(version string) host.InstallPack { return smallPack("fair", version) }

func smallPack(name, version string) host.InstallPack {
	return host.InstallPack{Pack: json.RawMessage(`{"name":"` + name + `","version":"` + version + `","roles":[{"id":"lead","may":["charter","decide"]}]}`)}
}

// sharedWorld has fair 1.0.0 from op, and the operator "other", which owns no voter.
func sharedWorld(t *testing.T, version uint64) *world {
	w := packWorldAt(t, version)
	w.World.Principals["other"] = machine.Principal{ID: "other", Kind: machine.Operator, Operator: "other", Active: true}
	w.Now++
	return w
}

func (w *world) hear(e machine.Event) {
	w.T.Helper()
	if err := w.Hear(e); err != nil {
		w.T.Fatal(err)
	}
}

func (w *world) upgrade() {
	w.hear(machine.Event{Type: "membership.upgraded", Subject: strconv.Itoa(feature.Latest)})
	w.Version = feature.Latest
}

// wantDefault checks the version that a principal's Coalition binds, and the last that its operator's nodes offer.
func (w *world) wantDefault(creator, want string) {
	w.T.Helper()
	c := charter("p1")
	c["pack"] = map[string]string{"name": "fair"}
	delete(c, "roles")
	var created host.Created
	if err := json.Unmarshal(w.Must(creator, host.KindCreate, host.Create{Charter: text(c)}), &created); err != nil {
		w.T.Fatal(err)
	}
	w.signAll()
	reader := w.read()
	reader.Operator = func() (string, error) { return w.World.Principals[creator].Operator, nil }
	bound, err := pack.Of(reader, created.Coalition)
	if err != nil || bound.Version != want {
		w.T.Fatalf("%s has bound %v (%v), want %s", creator, bound.Ref(), err, want)
	}
	if offered, err := pack.Installed(reader); err != nil || offered[len(offered)-1].Version != want {
		w.T.Errorf("the nodes of %s's operator offer %s (%v), want %s", creator, offered[len(offered)-1].Version, err, want)
	}
}

func TestNoOperatorSwapsAPackThatAnotherReliesOn(t *testing.T) {
	w := sharedWorld(t, feature.Latest)
	w.Refused(machine.CodeNotAuthorized, "other", host.KindInstallPack, fairAt("2.0.0"))
	w.wantDefault("eve", "1.0.0")

	w.Must("op", host.KindInstallPack, fairAt("2.0.0"))
	w.wantDefault(opener, "2.0.0")
	w.wantDefault("eve", "1.0.0")
	w.Must("other", host.KindInstallPack, fairAt("2.0.0"))
	w.wantDefault("eve", "2.0.0")
	w.Must("other", host.KindInstallPack, host.InstallPack{Pack: json.RawMessage(fairPack)})
	w.wantDefault("eve", "1.0.0")
}

func TestTheUpgradeGivesANameToItsFirstInstaller(t *testing.T) {
	w := sharedWorld(t, feature.Authority-1)
	w.Must("other", host.KindInstallPack, fairAt("0.1.0"))
	w.Must("other", host.KindInstallPack, fairAt("9.0.0"))
	w.wantDefault(opener, "9.0.0")
	w.upgrade()
	w.wantDefault(opener, "1.0.0")
	w.wantDefault("eve", "9.0.0")
	w.Refused(machine.CodeNotAuthorized, "other", host.KindInstallPack, fairAt("9.1.0"))
}

func TestARetiredOperatorsNamesGoToItsSuccessorOrAreFree(t *testing.T) {
	w := sharedWorld(t, feature.Latest)
	w.hear(machine.Event{Data: roster.Retire{ID: "op", Successor: "other"}})
	w.Refused(machine.CodeNotAuthorized, "op", host.KindInstallPack, fairAt("2.0.0"))
	w.Must("other", host.KindInstallPack, fairAt("9.0.0"))

	w.hear(machine.Event{Data: roster.Retire{ID: "other"}})
	w.Must("op", host.KindInstallPack, fairAt("2.0.0"))
	w.wantDefault(opener, "2.0.0")
}

func TestNoOperatorUsesUpTheRoomForPacks(t *testing.T) {
	w := sharedWorld(t, feature.Latest)
	w.Sound = true
	for i := range 999 {
		if err := machine.Save(w.Tx, "pack/filler/1.0."+strconv.Itoa(i), host.InstalledPack{Name: "filler", By: "other"}); err != nil {
			t.Fatal(err)
		}
	}
	w.Refused(machine.CodeOutOfRange, "other", host.KindInstallPack, smallPack("more", "1.0.0"))
	w.Must("op", host.KindInstallPack, fairAt("2.0.0"))
}

func TestOnlyAnOperatorWithAVoterRenewsTheHost(t *testing.T) {
	w := sharedWorld(t, feature.Latest)
	w.Refused(machine.CodeNotAuthorized, "other", host.KindRenew, host.Renew{})
	w.Must("op", host.KindRenew, host.Renew{})
}
