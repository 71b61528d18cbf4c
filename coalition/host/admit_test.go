package host_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func (w *world) seated(p string, b host.Redeem) (s host.Seated) {
	w.T.Helper()
	decode(w.T, w.Must(w.nodes[0], host.KindRedeem, b), &s)
	return s
}

func TestAnInvitationAdmitsOneParticipantOnce(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	key := secret(t, "invitation of p1")
	mine := w.redeem(w.person("p1"), key)
	forged := mine
	forged.CardURL = "https://eve.example/card.json"
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, forged)
	first := w.seated("p1", mine)
	if first != (host.Seated{Coalition: id, Participant: "p1"}) {
		t.Fatalf("%+v", first)
	}
	if again := w.seated("p1", mine); again != first { // the answer was lost on the way
		t.Errorf("%+v", again)
	}
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(w.person("eve"), key))
	if _, err := w.read().Admits(x(key), false); codeOf(err) != host.CodeBadInvitation {
		t.Error("a used invitation admits somebody", err)
	}
}

func TestAFurtherInvitationReplacesTheTokenUnderTheSameCardOnly(t *testing.T) {
	w, id := room(t)
	for _, name := range []string{"again", "other"} {
		w.Must(opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "p1", Key: x(secret(t, name))}}})
	}
	old := w.person("p1").token
	w.seated("p1", w.redeem(w.person("p1"), secret(t, "again")))
	if s, err := w.read().Holder(old); s != nil || err != nil {
		t.Error("the old token still speaks for p1", err)
	}
	if s, err := w.read().Holder(w.person("p1").token); err != nil || s == nil || s.Participant != "p1" || !s.Joined {
		t.Errorf("%+v, %v", s, err)
	}
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(w.person("eve"), secret(t, "other")))
	moved := *w.person("p1")
	moved.card = "https://elsewhere.example/card.json"
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(&moved, secret(t, "other")))
}

func TestNamesOfOthersAreNotInvited(t *testing.T) {
	w, id := room(t)
	for _, name := range []string{"host", "room", "guest-7"} {
		w.Refused("malformed", opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: name, Key: x(secret(t, name))}}})
	}
	w.Refused("already_exists", opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "p9", Key: x(secret(t, "invitation of p3"))}}})
	w.Refused("not_found", "eve", host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "p9", Key: x(secret(t, "eve"))}}})
}

func TestAShortCodeAdmitsManyUntilItsSeatsAreTaken(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	code, err := host.CodeKey(machinetest.Genesis, "BLUE-0123")
	if err != nil {
		t.Fatal(err)
	}
	same, err := host.CodeKey(machinetest.Genesis, " blue ol23")
	if err != nil || x(same) != x(code) {
		t.Error("a code depends on how it is written", err)
	}
	w.Refused("malformed", opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code)})
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code), Seats: new(2)})
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(w.person("a"), secret(t, "a guess")))
	if _, err := w.read().Admits(x(code), true); err != nil {
		t.Error("the code admits nobody", err)
	}
	if _, err := w.read().Admits(x(code), false); codeOf(err) != host.CodeBadInvitation {
		t.Error("a code can be guessed as an invitation", err)
	}
	a, b := w.redeem(w.person("a"), code), w.redeem(w.person("b"), code)
	if got := []host.Seated{w.seated("a", a), w.seated("b", b), w.seated("a", a)}; got[0].Participant != "guest-1" || got[1].Participant != "guest-2" || got[2] != got[0] {
		t.Fatalf("%+v", got)
	}
	refuse := func(who string) {
		t.Helper()
		if _, err := w.Do(w.nodes[0], host.KindRedeem, w.redeem(w.person(who), code)); codeOf(err) != host.CodeBadInvitation {
			t.Errorf("%s: %v", who, err)
		}
	}
	refuse("c")
	if _, err := w.read().Admits(x(code), true); codeOf(err) != host.CodeBadInvitation {
		t.Error("the code still admits somebody", err)
	}
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code), Seats: new(9)})
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Listed: new(true)})
	w.seated("d", w.redeem(w.person("d"), code))                             // what is not named stays
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Seats: new(0)}) // stopped
	refuse("c")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code), Seats: new(9)})
	w.Now = at(t, "2026-12-24T00:00:00Z") + 1
	refuse("c")
}

func TestOneCodeIsPresentedOnlySoOften(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	w.Sound = true
	code := secret(t, "code")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code), Seats: new(1)})
	w.seated("first", w.redeem(w.person("first"), code))
	late := w.redeem(w.person("late"), code)
	for n := 1; ; n++ {
		_, err := w.Do(w.nodes[0], host.KindRedeem, late)
		if codeOf(err) == machine.CodeOverQuota {
			if r, _ := machine.IsRefusal(err); n < 500 || !r.Passes() {
				t.Errorf("after %d attempts: %v", n, err)
			}
			return
		}
		if codeOf(err) != host.CodeBadInvitation || n > 700 {
			t.Fatalf("attempt %d: %v", n, err)
		}
	}
}

func TestAKnockAdmitsWhoHoldsItsKeyOnceTheOpenerSaysYes(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	yes, no := secret(t, "knock"), secret(t, "another knock")
	w.Refused("not_found", w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: x(yes), Name: "Eve"})
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Listed: new(true)})
	if all, next, err := w.read().Listed("", 9); next != "" || err != nil || len(all) != 1 || all[0] != (host.Listing{Coalition: id, Goal: "Hold the fair"}) {
		t.Fatalf("%+v, %v", all, err)
	}
	for _, k := range []string{x(yes), x(no), x(yes)} {
		w.Must(w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: k, Name: "Eve"})
	}
	var shown host.Shown
	if err := w.Query(host.QueryGet, opener, host.GetParams{Coalition: id}, &shown); err != nil || len(shown.Knocks) != 2 || shown.Knocks[0].Name != "Eve" || shown.Waiting == nil {
		t.Fatalf("%+v, %v", shown, err)
	}
	eve := w.person("eve")
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(eve, yes))
	stands := func(key string, waits, admitted bool) {
		t.Helper()
		if w, a, err := w.read().Knocks(id, key); w != waits || a != admitted || err != nil {
			t.Errorf("waits %t, admitted %t, %v", w, a, err)
		}
	}
	stands(x(yes), true, false)
	asked := func(who string) (asks []machine.Ask) {
		t.Helper()
		asks, err := w.Machine.Asks(w.Tx, w.Ctx(), who)
		if err != nil {
			t.Error(err)
		}
		return asks
	}
	if asks := asked(opener); len(asks) != 2 || asks[0].Subject != id || asks[0].Kind != string(host.KindRespond) || asks[0].Title != `Let Eve into the Coalition "Hold the fair"` || len(asked("op")) != 0 {
		t.Errorf("%+v", asks)
	}
	w.Refused("not_found", "eve", host.KindRespond, host.Respond{Coalition: id, Knock: x(yes), Yes: true})
	w.Must(opener, host.KindRespond, host.Respond{Coalition: id, Knock: x(yes), Yes: true})
	w.Must(opener, host.KindRespond, host.Respond{Coalition: id, Knock: x(no)})
	stands(x(yes), false, true)
	stands(x(no), false, false)
	w.Must(w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: x(yes), Name: "Eve"}) // its answer was lost
	if asks := asked(opener); len(asks) != 0 {
		t.Errorf("answered, and still asked: %+v", asks)
	}
	w.Refused("not_found", opener, host.KindRespond, host.Respond{Coalition: id, Knock: x(no), Yes: true})
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(eve, no))
	if s := w.seated("eve", w.redeem(eve, yes)); s.Participant != "guest-1" {
		t.Errorf("%+v", s)
	}
	w.Refused("bad_invitation", w.nodes[0], host.KindRedeem, w.redeem(w.person("mallory"), yes))
	stands(x(yes), false, false)
}

func TestWhoKnocksAtANodesCoalitionWaitsForItsOperator(t *testing.T) {
	w := newWorld(t)
	w.found()
	var made host.Created
	decode(t, w.Must(w.nodes[0], host.KindCreate, host.Create{Charter: canon.MustMarshal(charter("p1"))}), &made)
	w.signAll()
	w.Must(w.nodes[1], host.KindAdmit, host.Admit{Coalition: made.Coalition, Listed: new(true)})
	w.Must(w.nodes[2], host.KindKnock, host.Knock{Coalition: made.Coalition, Key: x(secret(t, "knock")), Name: "Eve"})
	if asks, err := w.Machine.Asks(w.Tx, w.Ctx(), "op"); err != nil || len(asks) != 1 {
		t.Errorf("%+v, %v", asks, err)
	}
	if last := w.Events[len(w.Events)-1]; last.Type != "coalition.knocked" || !slices.Equal(last.To, []string{"op"}) {
		t.Errorf("%+v", last)
	}
	w.Must("op", host.KindRespond, host.Respond{Coalition: made.Coalition, Knock: x(secret(t, "knock")), Yes: true})
}

func TestNobodyKnocksWhereNobodyCouldJoin(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Listed: new(true)})
	w.Now = at(t, "2026-12-24T00:00:00Z") + 1
	if all, _, err := w.read().Listed("", 9); len(all) != 0 || err != nil {
		t.Errorf("%+v, %v", all, err)
	}
	w.Refused("not_found", w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: x(secret(t, "late")), Name: "Eve"})
}

func TestOnlySoManyKnockAtATime(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Listed: new(true)})
	for i := range host.MaxKnocks {
		w.Must(w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: x(secret(t, fmt.Sprint(i))), Name: "Eve"})
	}
	w.Refused("busy", w.nodes[0], host.KindKnock, host.Knock{Coalition: id, Key: x(secret(t, "late")), Name: "Eve"})
}

func TestAGuestTakesPartLikeAnybody(t *testing.T) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1")
	code := secret(t, "code")
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(code), Seats: new(1)})
	w.seated("guest-1", w.redeem(w.person("guest-1"), code))
	w.must(id, "guest-1", member)
	w.must(id, "guest-1", w.consent(id, coalition.SubjectCharter, id, 1))
	w.must(id, "guest-1", hello)
}

func TestAnInvitationCanLimitTheRolesThatSomebodyTakes(t *testing.T) {
	w := newWorld(t)
	w.found()
	c := charter("p1")
	c["roles"] = []any{map[string]any{"id": "member"}, map[string]any{"id": "organizer"}}
	id := w.open(c, "p1")
	key := secret(t, "another invitation")
	w.Must(opener, host.KindInvite, host.Invite{Coalition: id, Invitations: []host.Invited{{Participant: "p9", Key: x(key), Roles: []string{"member"}}}})
	p := w.person("p9")
	w.seated("p9", w.redeem(p, key))
	w.Must(opener, host.KindAdmit, host.Admit{Coalition: id, Code: x(secret(t, "code")), Seats: new(1), Roles: []string{"member"}})
	guest := w.person("guest-1")
	w.seated("guest-1", w.redeem(guest, secret(t, "code")))
	join := func(p *person, role string) coalition.Code {
		j, err := p.owner.SignJoin(id, p.id, coalition.Join{CardURL: p.card, RolesRequested: []string{role}, Surfaces: []string{}, Vault: "local"})
		if err != nil {
			t.Fatal(err)
		}
		_, code := w.send(w.say(p, w.envelope(p, id, everybody), j))
		return code
	}
	for _, who := range []*person{p, guest} {
		if code := join(who, "organizer"); code != coalition.NotAuthorized {
			t.Errorf("another role: %q", code)
		}
		if code := join(who, "member"); code != "" {
			t.Errorf("the role that was offered: %q", code)
		}
	}
}

func FuzzCodeKey(f *testing.F) {
	for _, code := range []string{"K7QM-2XWP", "", "o0 iIlL1", "é\xff-"} {
		f.Add(code)
	}
	f.Fuzz(func(t *testing.T, code string) {
		key, err := host.CodeKey(machinetest.Genesis, code)
		if err != nil {
			t.Fatal(err)
		}
		spoken, err := host.CodeKey(machinetest.Genesis, " "+strings.ToUpper(code)+"-")
		if err != nil || x(spoken) != x(key) {
			t.Error("a code depends on how it is written", err)
		}
		other, err := host.CodeKey(machinetest.Genesis, code+"7")
		if err != nil || x(other) == x(key) {
			t.Error("two codes are one", err)
		}
	})
}
