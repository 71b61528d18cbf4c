package standard_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

func (w *world) versionInForce() uint64 {
	return look(w, membership.QueryMembers, membership.None{}).FSMVersion
}

func (w *world) asksForSwitch(node string) membership.Switching {
	w.Helper()
	return expect(w, "", node, membership.KindSwitch, membership.None{})
}

// outcomeOf applies one entry, whose actions may be refused.
func (w *world) outcomeOf(actions ...[]byte) (out fsm.Outcome) {
	w.Helper()
	p := w.prepare(w.entry(actions...))
	if err := w.store.Update(func(tx machine.Tx) (err error) { out, err = w.f.Apply(tx, p); return err }); err != nil {
		w.Fatal(err)
	}
	return out
}

func TestAQuorumOfVotersSwitchesAnOldClusterWithoutAnOperator(t *testing.T) {
	t.Parallel()
	for version := uint64(1); version < feature.OldestServed; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			w := fourAt(t, version)
			for _, operator := range []string{"b", "b", "c"} { // a voter counts once
				w.asksForSwitch(nodeOf(operator))
			}
			if got := w.versionInForce(); got != version {
				t.Fatalf("two of four voters have switched to version %d", got)
			}

			kind := string(membership.KindSwitch)
			out := w.outcomeOf(w.action(nodeOf("z"), kind, membership.None{}), w.action(peerOf("node"), kind, membership.None{}))
			var types []string
			for _, r := range out.Records[1:] {
				types = append(types, r.Type)
			}
			if !slices.Equal(types, []string{"membership.upgraded"}) || !out.Dump || w.versionInForce() != 5 {
				t.Errorf("got the events %q, a snapshot: %t, and version %d", types, out.Dump, w.versionInForce())
			}
			if late := out.Answers[1].Refusal; late == nil || late.Code != membership.CodeVersionInForce {
				t.Errorf("the fourth voter's request in the same entry gets %v", late)
			}
		})
	}
}

func TestOnlyPresentVotersCountForTheSwitch(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 3)
	expect(w, machine.CodeNotAuthorized, "op", membership.KindSwitch, membership.None{})
	w.invites("c", "guest", membership.RoleObserver)
	w.redeems("guest", membership.RoleObserver)
	expect(w, machine.CodeNotAuthorized, peerOf("guest"), membership.KindSwitch, membership.None{})

	w.asksForSwitch(nodeOf("z"))
	removal := expect(w, "", "z", membership.KindRemove, membership.Remove{Node: nodeOf("z")})
	if !removal.Done {
		w.allApprove(removal.Change, w.operators()...)
	}
	got := w.asksForSwitch(nodeOf("b"))
	if !slices.Equal(got.Voters, []string{nodeOf("b")}) || got.Needed != 2 || w.versionInForce() != 3 {
		t.Fatalf("with a removed voter's request: got %+v at version %d", got, w.versionInForce())
	}
	if w.asksForSwitch(nodeOf("c")); w.versionInForce() != 5 {
		t.Errorf("two of three voters leave the cluster at version %d", w.versionInForce())
	}
}

func TestAnnouncementsAloneSwitchNothing(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 4)
	if w.votersSpeak(fsm.Version); w.versionInForce() != 4 {
		t.Errorf("the cluster is at version %d", w.versionInForce())
	}
}

// Release 0.6.0 does not know the action, so its entry must have the effects of any unknown kind.
func TestFromVersion5TheSwitchIsAnUnknownKind(t *testing.T) {
	t.Parallel()
	for _, version := range []uint64{5, fsm.Version} {
		w := fourAt(t, version)
		for _, sender := range []string{nodeOf("b"), "op", "author"} {
			for _, body := range []any{membership.None{}, map[string]int{"unknown": 1}} {
				for _, kind := range []string{string(membership.KindSwitch), "membership.absent"} {
					action := w.action(sender, kind, body)
					u, err := sign.Read(action)
					if err != nil {
						t.Fatal(err)
					}
					err = w.store.View(func(tx machine.Tx) error { _, err := w.f.Admit(tx, u, fsm.Admission{}); return err })
					admission, _ := machine.IsRefusal(err)
					out := w.outcomeOf(action)
					for _, r := range []*machine.Refusal{admission, out.Answers[0].Refusal} {
						if r == nil || r.Code != machine.CodeUnknownKind || len(r.Data) > 0 {
							t.Errorf("version %d, %s by %s: got %v", version, kind, sender, r)
						}
					}
					if len(out.Records) != 1 || !slices.Equal(out.Unpaid, []int{0}) {
						t.Errorf("version %d, %s by %s: %d records, unpaid %v", version, kind, sender, len(out.Records), out.Unpaid)
					}
				}
			}
		}
	}
}

// signedBy has a principal sign with the key of this name.
func (w *world) signedBy(principal, name string) string {
	w.keys[principal] = key(name)
	return principal
}

func (w *world) holdsKey(principal, name string) registry.HeldKey {
	held, err := registry.NewHeldKey(w.cluster, principal, key(name))
	if err != nil {
		w.Fatal(err)
	}
	return held
}

// enrolsDevice has one of kim's keys make a link, with which a device enrols.
func (w *world) enrolsDevice(by, device string) {
	link := "link for " + device
	expect(w, "", w.signedBy("kim", by), registry.KindInvite, registry.Invite{ID: "kim", HeldKey: w.holdsKey("kim", link), LifeMS: 3_600_000})
	expect(w, "", w.signedBy("kim", link), registry.KindEnrol, registry.Enrol{HeldKey: w.holdsKey("kim", device), Name: "browser"})
}

func TestVersion2KeepsItsRulesAndItsWebhooksAreOfUnknownOriginAfterTheSwitch(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 2)
	registration, err := registry.NewRegister(w.cluster, "op", "kim", machine.Human, "", key("kim"))
	if err != nil {
		t.Fatal(err)
	}
	expect(w, "", "op", registry.KindRegister, registration)
	w.enrolsDevice("kim", "first")
	w.enrolsDevice("first", "second")
	w.apply(w.prepare(w.entry(w.action(w.signedBy("kim", "first"), "webhook.add",
		map[string]string{"url": "https://receiver.example/", "subject": "nothing"}))))

	dependents := func(p registry.DependentsParams) []registry.Dependent {
		p.ID = "kim"
		return lookAs(w, "kim", registry.QueryDependents, p).Dependents
	}
	revoke := func(device string) {
		expect(w, "", w.signedBy("kim", "kim"), registry.KindRevoke, registry.Revoke{ID: "kim", KID: key(device).KID(), Reason: "leaked"})
	}
	paused := func() bool { return lookAs(w, "kim", webhook.QueryList, webhook.Paging{}).Webhooks[0].Paused }

	list := dependents(registry.DependentsParams{KID: key("first").KID()})
	if len(list) != 2 || list[0].Effect != "kept" || list[1].Effect != "kept" {
		t.Errorf("version 2 announces %+v, want the second device and the webhook kept", list)
	}
	revoke("first")
	keys := lookAs(w, "kim", registry.QueryKeys, registry.GetParams{ID: "kim"}).Keys
	if len(keys) != 1 || keys[0].KID != key("second").KID() || paused() {
		t.Errorf("version 2 leaves the keys %+v, and pauses the webhook: %t", keys, paused())
	}
	delegation := registry.Delegate{HeldKey: w.holdsKey("op", "client"), Name: "client", Scope: []string{"acp"}, LifeMS: 3_600_000}
	expect(w, "", "op", registry.KindDelegate, delegation)
	w.apply(w.prepare(w.entry(w.action(w.signedBy("op", "client"), "acp.configure", map[string]string{"hypotheses": "respond"}))))

	for _, operator := range []string{"b", "c", "z"} {
		w.asksForSwitch(nodeOf(operator))
	}
	list = dependents(registry.DependentsParams{KID: key("second").KID()})
	if len(list) != 1 || !list[0].UnknownOrigin || list[0].Effect != "kept" {
		t.Errorf("version 5 announces %+v, want the webhook kept, and of unknown origin", list)
	}
	if revoke("second"); paused() {
		t.Error("the end of a device pauses a webhook of unknown origin")
	}
	if list = dependents(registry.DependentsParams{Change: "rotate"}); len(list) != 1 || list[0].Effect != "paused" {
		t.Errorf("a rotation announces %+v, want the webhook paused", list)
	}
	rotation, err := registry.NewRotate(w.cluster, "kim", key("next"))
	if err != nil {
		t.Fatal(err)
	}
	if expect(w, "", "kim", registry.KindRotate, rotation); !paused() {
		t.Error("a rotation does not pause a webhook of unknown origin")
	}
}
