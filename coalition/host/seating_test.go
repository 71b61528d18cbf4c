package host_test

import (
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// makeRoom opens a room under a version, and then upgrades the cluster to the newest.
func (w *world) makeRoom(id string, version uint64, standing bool) {
	w.Version = version
	w.World.Principals[w.nodes[0]] = machine.Principal{ID: w.nodes[0], Kind: machine.Node, Operator: w.World.Principals[opener].Operator, Active: true}
	w.Must(w.nodes[0], host.KindOpenRoom, host.OpenRoom{Coalition: id, Settings: text(struct{}{}), SeatKey: canonHash("key"), Secrets: "sealed", Standing: standing})
	w.Version = feature.Latest
}

func TestARoomWithAllJobsDoneStaysOpenUntilItsDeadline(t *testing.T) {
	for name, c := range map[string]struct {
		version         uint64
		standing, stays bool
	}{"new": {feature.Latest, false, true}, "opened before the upgrade": {2, false, false}, "standing": {feature.Latest, true, false}} {
		t.Run(name, func(t *testing.T) {
			w, id := room(t)
			w.makeRoom(id, c.version, c.standing)
			w.complete(id, w.need(id, "A stall"), "01KE00000000000000000PAN01")
			w.Advance(host.QuietTime)
			if w.signAll(); c.stays == (w.stage(id) == lifecycle.StageDissolve) {
				t.Fatalf("after a quiet time the stage is %s", w.stage(id))
			}
			if !c.stays {
				return
			}
			w.Now = at(t, "2026-12-24T00:00:00Z") + 1
			w.Tick()
			d, ok, err := w.read().Event(id, "p2", w.signAll().Event)
			if !ok || d.Message.Body().(coalition.Dissolve).Reason != "completed" {
				t.Errorf("after the deadline: %+v, %v", d, err)
			}
		})
	}
}

func TestARemovedMemberHasNoTokenGetsNothingAndSendsNothing(t *testing.T) {
	w, id := room(t)
	w.makeRoom(id, feature.Latest, false)
	before, _ := w.read().Seat(id, "p2")
	queued := func() int {
		queues, _ := w.read().Undelivered(id, w.nodes[0])
		return len(queues)
	}
	all, observer := queued(), w.node("observer")
	w.World.Principals[observer] = machine.Principal{ID: observer, Kind: machine.Node, Operator: "other", Active: true}
	w.Refused(machine.CodeNotFound, observer, host.KindRemoveSeat, host.RemoveSeat{Coalition: id, Participant: "p2"})
	w.Refused(machine.CodeNotFound, w.nodes[1], host.KindRemoveSeat, host.RemoveSeat{Coalition: id, Participant: "p9"})
	for range 2 {
		w.Must(w.nodes[1], host.KindRemoveSeat, host.RemoveSeat{Coalition: id, Participant: "p2"})
	}
	w.refused(coalition.UnknownParticipant, id, "p2", hello)
	holder, _ := w.read().Holder(before.Token)
	d, _, err := w.read().Event(id, "p2", w.must(id, "p1", hello).Event)
	if err != nil || holder != nil || d.Form != coalition.FormNone || queued() != all-1 {
		t.Errorf("holder %+v, form %v, %d of %d queues: %v", holder, d.Form, queued(), all, err)
	}
}

func TestANewCodeEndsTheOldOneAndItsUnusedTokens(t *testing.T) {
	w, id := room(t)
	w.makeRoom(id, feature.Latest, false)
	old, next := secret(t, "old code"), secret(t, "new code")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(old), Seats: new(1)})
	w.Must(opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "planned", Key: x(secret(t, "planned"))}, {Participant: "invited", Key: x(secret(t, "invited"))}}})
	arrivals := map[string]host.Redeem{}
	for name, key := range map[string]string{"guest-1": "old code", "planned": "planned", "invited": "invited"} {
		arrivals[name] = w.redeem(w.person(name), secret(t, key))
		w.Must(w.nodes[0], host.KindRedeem, arrivals[name])
	}
	w.Must(w.nodes[1], host.KindReplaceCode, host.ReplaceCode{Coalition: id, Code: x(next), Seats: 1, SeatKey: canonHash("key"), Secrets: "new", Planned: []string{"planned", "p2"}})
	for name, b := range arrivals {
		if seat, err := w.read().Holder(b.Token); err != nil || (seat != nil) != (name == "invited") {
			t.Errorf("%s has the seat %+v: %v", name, seat, err)
		}
	}
	w.must(id, "p2", hello)
	w.Refused(host.CodeBadInvitation, w.nodes[0], host.KindRedeem, w.redeem(w.person("guest-2"), old))
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person("guest-2"), next))
}

func TestAReissueLosesNoVaultWriteAndARemovalErasesTheVault(t *testing.T) {
	w, id, b := hostedWorld(t)
	voter := w.nodes[1]
	w.Must(voter, host.KindRedeemHosted, b)
	w.must(id, "p1", member)
	w.makeRoom(id, 2, false)
	move := host.ReissueSeat{Coalition: id, From: b.Viewer, Viewer: canonHash("next"), Token: b.Redeem.Token, Keys: "keys", Revision: 1, Vault: "vault"}
	w.Refused(machine.CodeAlreadyExists, voter, host.KindReissueSeat, move)
	move.Token = canonHash("token")
	w.Must(voter, host.KindStoreVault, host.StoreVault{Coalition: id, Viewer: b.Viewer, Revision: 1, Vault: "newer"})
	w.Refused("stale_subject", voter, host.KindReissueSeat, move)
	move.Revision++
	w.Must(voter, host.KindReissueSeat, move)
	w.Refused(machine.CodeNotFound, voter, host.KindReissueSeat, move)
	w.Must(voter, host.KindRemoveSeat, host.RemoveSeat{Coalition: id, Participant: "p1"})
	for _, viewer := range []string{move.From, move.Viewer} {
		_, known, _ := w.read().Viewer(viewer)
		if secrets, err := w.read().SeatSecrets(id, viewer); known || secrets != nil || err != nil {
			t.Errorf("known %t, with %+v: %v", known, secrets, err)
		}
	}
}
