package room

import "testing"

func TestAGuestMayAskForAChosenPlaceIfItsHolderCanRefuse(t *testing.T) {
	t.Parallel()
	s := inOrder(states("p1", document{Chosen: 1, Only: true}), states("p1", document{Job: 1, NeedID: "n", Want: wishTake}))
	if n := s.need("n"); s.taker(n) == nil || s.keptFrom(s.member("p2"), n) {
		t.Error("a decider's place cannot be asked for")
	}
}
