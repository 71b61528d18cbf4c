// A single silence or a wrong clock must not change the judgement of a member.

package peers

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
)

func TestAMemberIsLostOnceAndBackOnce(t *testing.T) {
	var s Standings
	var lost, back []int
	for i, answers := range []bool{true, false, true, false, false, false, false, true, true} { // the first silence is a restart
		l, b := s.set(map[string]Answer{"a": {Answers: answers, Says: &api.Standing{Lag: uint64(i)}}, "b": {Answers: true}})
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
	var s Standings
	for i := range uint64(StuckAfter + 1) {
		s.set(map[string]Answer{
			"idle":   {Answers: true, Says: &api.Standing{}},
			"busy":   {Answers: true, behind: true, Says: &api.Standing{AppliedIndex: i}},
			"down":   {},
			"stuck":  {Answers: true, behind: true, Says: &api.Standing{}},
			"choked": {behind: true},
		})
	}
	for id, a := range s.of {
		if (a.Stuck >= StuckAfter) != (id == "stuck" || id == "choked") {
			t.Errorf("%s: %+v", id, a)
		}
	}
}

func TestObserversDoNotMoveTheMedianOfTheClocks(t *testing.T) {
	var s Standings
	liar := Answer{Answers: true, observer: true, Ahead: time.Hour}
	s.set(map[string]Answer{"voter": {Answers: true}, "a": liar, "b": liar, "c": liar})
	if ahead := s.ClockAhead(); ahead != 0 {
		t.Errorf("this node's clock seems %v ahead", ahead)
	}
}
