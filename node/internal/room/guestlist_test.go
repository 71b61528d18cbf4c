package room

import "testing"

// limitedTo has p1 and p2 come, in that order, before some further events.
func limitedTo(heads int, then ...*event) *snapshot {
	answers := []*event{
		states("p1", document{Limit: 1, Heads: heads}), states("p1", document{RSVP: 1}), states("p2", document{RSVP: 1}),
	}
	return inOrder(append(answers, then...)...)
}

func brings(seat string, companions int) *event {
	return states(seat, document{Brings: 1, Heads: companions})
}

func TestTheLogGivesTheLastPlaceToOneCompanion(t *testing.T) {
	t.Parallel()
	s := limitedTo(3, brings("p2", 1), brings("p1", 1))
	if s.member("p1").brings != 0 || s.member("p2").waiting != 0 {
		t.Error("a later companion has taken a guest's place")
	}
}

func TestAGuestWhoLosesAPlaceIsFirstInLine(t *testing.T) {
	t.Parallel()
	ann, bob, cem := &member{id: "ann"}, &member{id: "bob"}, &member{id: "cem"}
	l := guestList{limit: 1, admitted: []*member{ann, bob}, waiting: []*member{cem}}
	if l.admit(); l.waiting[0] != bob {
		t.Errorf("%s is first", l.waiting[0].id)
	}
}

func TestCompanionsFillOnlyARoomThatTakesLatecomers(t *testing.T) {
	t.Parallel()
	s := limitedTo(4, brings("p2", 2))
	for late, want := range map[bool]int{false: 0, true: 2} {
		if s.record.LateGuests = late; s.seatedCompanions() != want {
			t.Errorf("with latecomers %t, %d companions count", late, s.seatedCompanions())
		}
	}
}
