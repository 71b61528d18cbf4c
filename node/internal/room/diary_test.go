package room

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

func TestTheDiaryKeepsAWithdrawnTimeAndARemovedJob(t *testing.T) {
	t.Parallel()
	work := coalitionstart.Job{Title: "Sing", Everybody: true, Time: &coalitionstart.Time{Start: "2030-01-05T18:00:00Z"}}
	described := states("p1", document{Describe: 1, Work: &work})
	described.id = "sing"
	s := inOrder(schedules(1), described, states("p1", document{Describe: 1, For: "sing", Status: statusRemoved}), schedules())
	var got []string
	for _, d := range s.diary.of(s.member("p2")) {
		got = append(got, d.Job)
	}
	if s.when != "" || s.job("sing") != nil || !slices.Equal(got, []string{"", "sing"}) {
		t.Errorf("got %q", got)
	}
	if later := s.diary.of(&member{id: "p3", joined: &event{seq: 9}}); len(later) > 0 {
		t.Errorf("a later guest has %v", later)
	}
}

func TestTheDiaryKeepsATurnThatWasGivenBackBeforeAnyPlan(t *testing.T) {
	t.Parallel()
	work := coalitionstart.Job{Title: "Host", Places: 1, Time: &coalitionstart.Time{Start: "2030-01-05T18:00:00Z"}}
	described := states("p1", document{Describe: 1, Work: &work})
	described.id = "turn"
	id := inOrder(described).job("turn").pending[0].needID
	wishes := func(want string) *event { return states("p2", document{Job: 1, NeedID: id, Want: want}) }
	s := inOrder(described, &event{from: "host", body: coalition.Need{NeedID: id}}, wishes(wishTake), wishes(wishRefuse))
	if own, other := s.diary.of(s.member("p2")), s.diary.of(s.member("p1")); len(own) != 1 || len(other) != 0 {
		t.Errorf("the guest has %v, and the owner %v", own, other)
	}
}
