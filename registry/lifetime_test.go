package registry

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

const hour = 60 * minute

// team is a bench with the people kim and lee.
func team(t *testing.T) bench {
	b := newBench(t, 1, Limits{})
	for _, id := range []string{"kim", "lee"} {
		b.Must("op0", KindRegister, Register{ID: id, Kind: machine.Human})
	}
	return b
}

// linked has the actor make the invitation, and enrols the named device with it.
func (b bench) linked(actor, name string, invitation Invite) {
	b.t.Helper()
	invitation.HeldKey = b.held(invitation.ID, "link to "+name)
	b.Must(actor, KindInvite, invitation)
	b.redeem(invitation.ID, "link to "+name, name)
}

func (b bench) redeem(id, link, name string) {
	b.t.Helper()
	b.with(id, link, func() { b.Must(id, KindEnrol, Enrol{b.held(id, name), name}) })
}

func (b bench) recoveryCode(id, name string) Invite {
	return Invite{ID: id, HeldKey: b.held(id, name), LifeMS: minute, Recovery: true}
}

func TestADeviceThatExpiresCannotExtendItsAccess(t *testing.T) {
	t.Parallel()
	b := team(t)
	b.linked("op0", "browser", Invite{ID: "kim", LifeMS: minute, DeviceLifeMS: hour, People: true})
	b.with("kim", "browser", func() {
		b.linked("kim", "phone", Invite{ID: "kim", LifeMS: minute})
		b.linked("kim", "tablet", Invite{ID: "kim", LifeMS: minute, DeviceLifeMS: 2 * hour})
		b.linked("kim", "deputy", Invite{ID: "lee", LifeMS: minute, People: true})
		b.linked("kim", "colleague", Invite{ID: "lee", LifeMS: minute})
		b.Must("kim", KindInvite, Invite{ID: "kim", HeldKey: b.held("kim", "unused"), LifeMS: 2 * hour})
		b.Must("kim", KindInvite, Invite{ID: "lee", HeldKey: b.held("lee", "unused by lee"), LifeMS: 2 * hour})
		b.Must("kim", KindDelegate, Delegate{b.held("kim", "client"), "client", []string{"agora"}, 2 * hour})
		b.Refused(CodeOutOfScope, "kim", KindInvite, b.recoveryCode("kim", "code"))
	})
	b.Advance(hour - minute)
	b.wantLive("kim", "browser", "phone", "tablet", "unused", "client")

	b.Advance(minute)
	b.wantLive("kim")
	b.wantLive("lee", "colleague")
	if got := b.verdict(keyOf(t, "phone"), "agora.vote", b.Ctx().Now); got != machine.CodeRevoked {
		t.Errorf("an expired device gets %q", got)
	}
}

func TestARecoveryCodeKeepsTheOriginAndOutlivesASignOut(t *testing.T) {
	t.Parallel()
	b := team(t)
	b.linked("op0", "browser", Invite{ID: "kim", LifeMS: minute, People: true})
	b.with("kim", "browser", func() {
		b.Must("kim", KindInvite, b.recoveryCode("kim", "old code"))
		code := b.recoveryCode("kim", "code")
		code.People = true
		b.Must("kim", KindInvite, code)
		b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "browser").KID(), Reason: "signed out"})
	})
	b.Advance(400 * 24 * hour)
	b.wantLive("kim", "code")

	b.redeem("kim", "code", "new browser")
	b.wantLive("kim", "new browser")
	var list KeyList
	if err := b.Query(QueryKeys, "kim", GetParams{ID: "kim"}, &list); err != nil {
		t.Fatal(err)
	}
	if got := list.Keys[0]; got.Origin != keyOf(t, "browser").KID() || !got.has(scopePeople) || got.Expires != 0 {
		t.Errorf("the recovered browser is %+v", got)
	}
}

func TestRevokingAStolenDeviceEndsItsRecoveryCode(t *testing.T) {
	t.Parallel()
	b := team(t)
	b.linked("op0", "browser", Invite{ID: "kim", LifeMS: minute})
	b.with("kim", "browser", func() {
		b.linked("kim", "phone", Invite{ID: "kim", LifeMS: minute})
		b.Must("kim", KindInvite, b.recoveryCode("kim", "code"))
	})
	b.with("kim", "phone", func() {
		b.Must("kim", KindRevoke, Revoke{ID: "kim", KID: keyOf(t, "browser").KID(), Reason: "stolen"})
	})
	b.wantLive("kim", "phone")
}

func TestOnlyOnesOwnRecoveryCodeHasNoExpiry(t *testing.T) {
	t.Parallel()
	b := team(t)
	b.Refused(machine.CodeNotAuthorized, "op0", KindInvite, b.recoveryCode("kim", "code"))
	expiring := b.recoveryCode("op0", "code")
	expiring.DeviceLifeMS = hour
	b.Refused(machine.CodeMalformed, "op0", KindInvite, expiring)

	b.Version = feature.Authority - 1
	b.Refused(machine.CodeMalformed, "op0", KindInvite, b.recoveryCode("op0", "code"))
}
