package node

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
)

func TestAMemberIsLostOnceAndBackOnce(t *testing.T) {
	var s standings
	var lost, back []int
	for i, answers := range []bool{true, false, true, false, false, false, false, true, true} { // the first silence is a restart
		l, b := s.set(map[string]answered{"a": {answers: answers, says: &api.Standing{Lag: uint64(i)}}, "b": {answers: true}})
		if slices.Equal(l, []string{"a"}) {
			lost = append(lost, i)
		}
		if slices.Equal(b, []string{"a"}) {
			back = append(back, i)
		}
	}
	if !slices.Equal(lost, []int{4}) || !slices.Equal(back, []int{7}) {
		t.Errorf("lost at %v, back at %v", lost, back)
	}
}

func TestOnlyAVoterThatIsBehindWithoutProgressIsStuck(t *testing.T) {
	var s standings
	for i := range uint64(stuckAfter + 1) {
		s.set(map[string]answered{
			"idle":   {answers: true, says: &api.Standing{}},
			"busy":   {answers: true, behind: true, says: &api.Standing{AppliedIndex: i}},
			"down":   {},
			"stuck":  {answers: true, behind: true, says: &api.Standing{}},
			"choked": {behind: true},
		})
	}
	for id, a := range s.of {
		if (a.stuck >= stuckAfter) != (id == "stuck" || id == "choked") {
			t.Errorf("%s: %+v", id, a)
		}
	}
}

func TestObserversDoNotMoveTheMedianOfTheClocks(t *testing.T) {
	var s standings
	liar := answered{answers: true, observer: true, ahead: time.Hour}
	s.set(map[string]answered{"voter": {answers: true}, "a": liar, "b": liar, "c": liar})
	if ahead := s.clockAhead(); ahead != 0 {
		t.Errorf("this node's clock seems %v ahead", ahead)
	}
}
