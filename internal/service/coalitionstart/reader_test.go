package coalitionstart

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestGoalsAreReadAsPeopleTypeThem(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/goals.txt")
	if err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(slices.Collect(strings.Lines(string(text)))[1:], 2) {
		r := read(strings.ReplaceAll(pair[0], "|", "\n"), "", now)
		deadline := r.deadline.Format("Mon 2 Jan")
		if r.deadline.Equal(now.Add(defaultLife)) {
			deadline = "default"
		}
		if got, want := fmt.Sprintf("%d %s %q", r.people, deadline, r.needs), strings.TrimSpace(pair[1]); got != want {
			t.Errorf("%s got %s\nwant %s", pair[0], got, want)
		}
	}
}

func TestALongGoalKeepsItsFirstTwelveNeeds(t *testing.T) {
	t.Parallel()
	goal := "We need a0"
	for i := 1; len(goal) < MaxGoal-6; i++ {
		goal += fmt.Sprint(", a", i)
	}
	if p, err := Read(Request{Goal: goal}, nil, now); err != nil || fmt.Sprint(p.Draft.Needs) != "[a0 a1 a2 a3 a4 a5 a6 a7 a8 a9 a10 a11]" {
		t.Errorf("got %q, %v", p.Draft.Needs, err)
	}
	if _, err := Read(Request{Goal: goal + ", and one more"}, nil, now); err == nil {
		t.Error("a goal that is too long is accepted")
	}
}
