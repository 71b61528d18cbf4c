package room

import (
	"slices"
	"testing"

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
