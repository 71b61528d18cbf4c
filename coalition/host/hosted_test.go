package host_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// hostedWorld has a Coalition with a seat key, and the body that gives p1 a hosted seat.
func hostedWorld(t *testing.T) (*world, string, host.RedeemHosted) {
	t.Parallel()
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1", "p2")
	w.Must(w.nodes[0], host.KindSeatKey, host.SeatKey{Coalition: id, Hash: canonHash("key")})
	return w, id, host.RedeemHosted{Redeem: w.redeem(w.person("p1"), secret(t, "invitation of p1")), Viewer: canonHash("viewer"), SeatKey: canonHash("key"), Keys: "encrypted keys"}
}

func TestAHostedSeatNeedsAVoterARecordedKeyAndAnInvitationOfItsOwn(t *testing.T) {
	w, id, b := hostedWorld(t)
	voter, observer := w.nodes[1], w.node("observer")
	w.Refused(machine.CodeAlreadyExists, w.nodes[0], host.KindSeatKey, host.SeatKey{Coalition: id, Hash: canonHash("another")})
	w.Refused(machine.CodeNotAuthorized, observer, host.KindSeatKey, host.SeatKey{Coalition: id, Hash: b.SeatKey})
	w.Refused(machine.CodeNotAuthorized, observer, host.KindRedeemHosted, b)
	unknown := b
	unknown.SeatKey = canonHash("another")
	w.Refused(machine.CodeNotFound, voter, host.KindRedeemHosted, unknown)
	w.Must(voter, host.KindRedeemHosted, b)

	again := b
	again.Viewer = canonHash("another viewer")
	w.Refused(host.CodeBadInvitation, voter, host.KindRedeemHosted, again)
	second := b
	second.Redeem = w.redeem(w.person("p2"), secret(t, "invitation of p2"))
	w.Refused(machine.CodeAlreadyExists, voter, host.KindRedeemHosted, second)
	w.Refused(machine.CodeNotAuthorized, observer, host.KindReleaseSeat, host.ReleaseSeat{Coalition: id, Viewer: b.Viewer})

	// A new invitation replaces a participant who has not joined, and voids the old link.
	w.Must(opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "p1", Key: x(secret(t, "new"))}}})
	w.Must(voter, host.KindRedeem, w.redeem(w.person("p1"), secret(t, "new")))
	if seats, known, err := w.read().Viewer(b.Viewer); len(seats) != 0 || !known || err != nil {
		t.Errorf("the viewer has %v, known %t: %v", seats, known, err)
	}
}

func TestAVaultIsWrittenInOrderAndErasedWithItsCoalition(t *testing.T) {
	w, id, b := hostedWorld(t)
	voter := w.nodes[1]
	w.Must(voter, host.KindRedeemHosted, b)
	w.must(id, "p1", member)
	vault := host.StoreVault{Coalition: id, Viewer: b.Viewer, Revision: 1, Vault: "encrypted" + strings.Repeat("v", 49_000)}
	w.Refused(machine.CodeNotAuthorized, w.node("observer"), host.KindStoreVault, vault)
	w.Must(voter, host.KindStoreVault, vault)
	w.Refused("stale_subject", voter, host.KindStoreVault, vault)
	for vault.Revision++; vault.Revision <= 85; vault.Revision++ { // 4 MiB
		w.Must(voter, host.KindStoreVault, vault)
	}
	w.Refused(machine.CodeOverQuota, voter, host.KindStoreVault, vault)

	left := func(text string) {
		t.Helper()
		for key, value := range w.Tx {
			if strings.Contains(key+string(value), text) {
				t.Errorf("%q is left at %s", text, key)
			}
		}
	}
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	left("encrypted")
	left(b.SeatKey)
	w.Refused(machine.CodeNotFound, voter, host.KindStoreVault, vault)
	w.Refused(host.CodeBadInvitation, voter, host.KindSeatKey, host.SeatKey{Coalition: id, Hash: b.SeatKey})
	if seats, _, _ := w.read().Viewer(b.Viewer); len(seats) != 1 {
		t.Errorf("after the end the viewer has the seats %v", seats)
	}
	w.Advance(host.OpenAfterEnd + 1)
	left(b.Viewer)
}
