package registry

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const minute = 60_000

// people is a bench on which op0 manages kim and lee.
func people(t *testing.T) bench { return peopleAt(t, feature.Latest) }

func peopleAt(t *testing.T, version uint64) bench {
	b := newBench(t, 2, Limits{})
	b.Version = version
	b.register("op0", "kim", "lee")
	return b
}

func (b bench) held(id, name string) HeldKey {
	held, err := NewHeldKey(machinetest.Genesis, id, keyOf(b.t, name))
	if err != nil {
		b.t.Fatal(err)
	}
	return held
}

// with runs f while id signs with the named key.
func (b bench) with(id, name string, f func()) {
	defer b.Use(id, b.Key(id))
	b.Use(id, keyOf(b.t, name))
	f()
}

func (b bench) invite(actor, id, name string) {
	b.t.Helper()
	b.Must(actor, KindInvite, Invite{ID: id, HeldKey: b.held(id, name), LifeMS: minute})
}

func (b bench) device(id, name string) {
	b.t.Helper()
	b.invite(id, id, "link to "+name)
	b.with(id, "link to "+name, func() { b.Must(id, KindEnrol, Enrol{b.held(id, name), name}) })
}

func (b bench) delegate(id, name string, scope ...string) {
	b.t.Helper()
	b.Must(id, KindDelegate, Delegate{b.held(id, name), name, append([]string{}, scope...), minute})
}

// wantLive checks that registry.keys lists exactly the named keys.
func (b bench) wantLive(id string, names ...string) {
	b.t.Helper()
	var list KeyList
	if err := b.Query(QueryKeys, id, GetParams{ID: id}, &list); err != nil {
		b.t.Fatal(err)
	}
	for _, name := range names {
		if !slices.ContainsFunc(list.Keys, func(k SecondaryKey) bool { return k.KID == keyOf(b.t, name).KID() }) {
			b.t.Errorf("%s is not listed", name)
		}
	}
	if len(list.Keys) != len(names) {
		b.t.Errorf("listed %+v, want %v", list.Keys, names)
	}
}

// verdict is the code with which the state machine refuses this key's action; "" if it does not.
func (b bench) verdict(key sign.Key, kind string, now machine.Stamp) string {
	b.t.Helper()
	is, refusal, err := new(Reader).Secondary(b.Tx, key.KID(), kind, now)
	if err != nil || !is {
		b.t.Fatal(is, err)
	}
	if refusal == nil {
		return ""
	}
	return refusal.Code
}

func TestEachSecondaryKeySignsOnlyWhatItsRoleAllows(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("op0", "device")
	b.invite("op0", "op0", "link")
	b.delegate("op0", "client", "acp", "agora")
	b.delegate("op0", "reader")
	for kind, allowed := range map[string][]string{
		"": {"device", "link", "client", "reader"}, "agora.vote": {"device", "client"}, "deliberatic.confirm": {"device"}, "acpx.submit": {"device"},
		"registry.enrol": {"link"}, "registry.invite": {"device"}, "registry.delegate": {"device"}, "registry.revoke": {"device", "client", "reader"},
		"registry.rotate": nil, "registry.register": nil, "registry.grant": nil, "membership.remove": nil, "cluster.remove": nil,
	} {
		for _, name := range []string{"device", "link", "client", "reader"} {
			want := CodeOutOfScope
			if slices.Contains(allowed, name) {
				want = ""
			}
			if got := b.verdict(keyOf(t, name), kind, b.Now); got != want {
				t.Errorf("%s signs %q: %q, want %q", name, kind, got, want)
			}
		}
	}
}

func TestAnInvitationEnrolsOneDevice(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.Refused(machine.CodeNotAuthorized, "kim", KindEnrol, Enrol{b.held("kim", "laptop"), "laptop"})
	b.invite("op0", "kim", "link")
	b.with("kim", "link", func() {
		b.Refused(CodeBadProof, "kim", KindEnrol, Enrol{b.held("lee", "laptop"), "laptop"})
		b.Refused(CodeKeyInUse, "kim", KindEnrol, Enrol{b.held("kim", "link"), "laptop"})
		b.Must("kim", KindEnrol, Enrol{b.held("kim", "laptop"), "laptop"})
		b.Refused(machine.CodeNotAuthorized, "kim", KindEnrol, Enrol{b.held("kim", "phone"), "phone"})
	})
	b.wantLive("kim", "laptop")
	if got := b.verdict(keyOf(t, "link"), "", b.Now); got != CodeLinkUsed {
		t.Errorf("a used link: %q", got)
	}
	last := b.Events[len(b.Events)-1]
	if id, kid, ok := Taken(last.Type, canon.MustMarshal(last.Data)); !ok || id != "kim" || kid != keyOf(t, "laptop").KID() {
		t.Errorf("an export cannot prove whose device this is: %+v", last)
	}
	if got := b.status("kim", b.Key("kim")); got != KeyActive {
		t.Errorf("the primary key is %s", got)
	}
}

func TestOnlyAPrincipalAndItsOperatorsPrimaryKeyInviteIt(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("op0", "laptop")
	body := Invite{ID: "kim", HeldKey: b.held("kim", "link"), LifeMS: minute}
	b.Refused(machine.CodeNotAuthorized, "lee", KindInvite, body)
	b.Refused(machine.CodeNotAuthorized, "op1", KindInvite, body)
	b.with("op0", "laptop", func() { b.Refused(CodeOutOfScope, "op0", KindInvite, body) })
	b.Must("op0", KindInvite, body)
}

// From version 3 on, the rotation itself ends the link. Before, the link is checked against its issuer when it is used.
func TestALinkDoesNotOutliveTheKeyThatIssuedIt(t *testing.T) {
	t.Parallel()
	for version, code := range map[uint64]string{2: machine.CodeRevoked, feature.Latest: machine.CodeNotAuthorized} {
		b := peopleAt(t, version)
		b.Must("op0", KindInvite, Invite{ID: "kim", HeldKey: b.held("kim", "link"), LifeMS: minute})
		b.Must("op0", KindRotate, b.rotation("op0", keyOf(t, "next")))
		b.with("kim", "link", func() { b.Refused(code, "kim", KindEnrol, Enrol{b.held("kim", "phone"), "phone"}) })
	}
}

func TestInvitationsAndDelegationsExpireAndDevicesDoNot(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("kim", "laptop")
	b.delegate("kim", "client", "acp")
	end := b.Now + minute
	b.invite("kim", "kim", "link")
	if early, late := b.verdict(keyOf(t, "client"), "acp.submit", end-1), b.verdict(keyOf(t, "client"), "acp.submit", end); early != "" || late != machine.CodeRevoked {
		t.Errorf("before the end: %q, at the end: %q", early, late)
	}
	at, _, _ := New().Next(b.Tx)
	if events, err := New().Due(b.Tx, machine.Ctx{Now: at, Version: b.Version}); at != end || len(events) == 0 || err != nil {
		t.Errorf("at %d, the first expiry: %v, %v", at, events, err)
	}
	b.Advance(2 * minute)
	b.wantLive("kim", "laptop")
	if got := b.verdict(keyOf(t, "link"), "", 0); got != CodeLinkExpired {
		t.Errorf("an expired link: %q", got)
	}
	if _, scheduled, err := New().Next(b.Tx); scheduled || err != nil {
		t.Error("an expiry is still scheduled", err)
	}
}

func TestRevokingADeviceRevokesItsLinksAndDelegationsButNotTheDevicesItAdded(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("kim", "laptop")
	b.delegate("kim", "other client")
	b.with("kim", "laptop", func() {
		b.device("kim", "phone")
		b.invite("kim", "kim", "link")
		b.delegate("kim", "client", "acp")
	})
	b.with("kim", "phone", func() { b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "laptop").KID(), Reason: "lost"}) })
	b.wantLive("kim", "phone", "other client")
	for _, name := range []string{"laptop", "link", "client"} {
		if got := b.verdict(keyOf(t, name), "", b.Now); got != machine.CodeRevoked {
			t.Errorf("%s: %q", name, got)
		}
	}
	if key, seq, err := Registration(b.Tx, keyOf(t, "laptop").KID()); err != nil || seq == 0 || key != keyOf(t, "laptop").Public() {
		t.Error("a revoked device's key is not kept for old signatures", seq, err)
	}
}

func TestADeviceCannotRevokeThePrimaryKeyOrAnotherPrincipal(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("kim", "laptop")
	b.device("op0", "desk")
	primary := b.Key("kim").KID()
	b.with("kim", "laptop", func() {
		b.Refused(CodeOutOfScope, "kim", KindRevoke, Revoke{ID: "kim", KID: primary, Reason: "x"})
		b.Refused(CodeOutOfScope, "kim", KindRevoke, Revoke{ID: "kim", Reason: "x"})
	})
	b.with("op0", "desk", func() {
		b.Refused(CodeOutOfScope, "op0", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "laptop").KID(), Reason: "x"})
	})
}

func TestADelegationRevokesOnlyItself(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("kim", "laptop")
	b.delegate("kim", "client")
	b.with("kim", "client", func() {
		b.Refused(CodeOutOfScope, "kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "laptop").KID(), Reason: "x"})
		b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "client").KID(), Reason: "x"})
	})
	b.wantLive("kim", "laptop")
}

func TestEndingThePrimaryKeyRevokesEverySecondaryKey(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(bench){
		"rotate":           func(b bench) { b.Must("op0", KindRotate, b.rotation("kim", keyOf(t, "next"))) },
		"revoke key":       func(b bench) { b.Must("op0", KindRevoke, Revoke{ID: "kim", KID: b.Key("kim").KID(), Reason: "x"}) },
		"revoke principal": func(b bench) { b.Must("op0", KindRevoke, Revoke{ID: "kim", Reason: "x"}) },
	} {
		t.Run(name, func(t *testing.T) {
			b := people(t)
			b.device("lee", "desk")
			b.device("kim", "laptop")
			b.with("kim", "laptop", func() { b.delegate("kim", "client") })
			end(b)
			b.wantLive("kim")
			b.wantLive("lee", "desk")
		})
	}
}

func TestSecondaryKeysAreBoundedByRole(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.Sound = true
	for i := range maxSecondary {
		b.delegate("kim", fmt.Sprint("client ", i))
	}
	b.Refused(CodeTooManyKeys, "kim", KindDelegate, Delegate{b.held("kim", "more"), "more", []string{}, minute})
	b.device("kim", "laptop")
}

func TestALongChainOfDevicesDoesNotOutliveTheOneThatBeganIt(t *testing.T) {
	t.Parallel()
	b := people(t)
	b.device("kim", "stolen")
	last := "stolen"
	for n := range maxGenerations + 1 {
		next := fmt.Sprint("device ", n)
		b.with("kim", last, func() {
			if b.device("kim", next); n > 0 { // signing out keeps the chain within the limit on devices
				b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, last).KID(), Reason: "signed out"})
			}
		})
		last = next
	}
	b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "stolen").KID(), Reason: "lost"})
	b.wantLive("kim")
}
