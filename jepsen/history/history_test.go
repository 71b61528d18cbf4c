package history

import (
	"fmt"
	"testing"
)

func TestAnActionIsOrderedIfAnyLogHasIt(t *testing.T) {
	h := History{Logs: map[string][]Event{"n1": {{ActionID: "a"}, {}}, "n2": {{ActionID: "b"}}}}
	if got := fmt.Sprint(h.Ordered()); got != "map[a:true b:true]" {
		t.Error(got)
	}
}

func TestAFrozenRoundCountsOnceAndWaitsForAnOutcome(t *testing.T) {
	a, b := Event{Type: "deliberatic.frozen", Subject: "a"}, Event{Type: "deliberatic.frozen", Subject: "b"}
	if got := fmt.Sprint(Frozen([]Event{b, a, a, {Subject: "a"}, {Subject: "b", Outcome: "won"}, {Subject: "c"}})); got != "[b a] [a]" {
		t.Error(got)
	}
}

func TestAPeerHasItsRecordedNameOrElseItsID(t *testing.T) {
	r := NewRecorder()
	r.With(func(h *History) { h.IDs["id1"] = "n1" })
	if got := fmt.Sprint(r.History().Names([]string{"id1", "stranger"})); got != "[n1 stranger]" {
		t.Error(got)
	}
}
