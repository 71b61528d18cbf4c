package roomview

import (
	"cmp"
	"slices"
)

// A guest who changes their answer to No gives back their jobs at the event, on whichever surface they answer.
// The room's page shows that before it sends anything, so testdata/giveback.json states the rule for both languages.

// GivesBack reports whether new answers about times give back a job, unless the same answer names that job.
func (o *Overview) GivesBack(job Job, answers map[string]string) bool {
	held, done := false, false
	for _, p := range job.Places {
		if p.Seat == o.You.Seat {
			held = held || p.State != "done"
			done = done || p.State == "done"
		}
	}
	requested := o.You.Jobs[job.ID] == "take" && !done
	return (held || requested) && !job.Apart && o.cancels(answers)
}

// cancels reports whether new answers about times turn the viewer into somebody who is not coming.
func (o *Overview) cancels(answers map[string]string) bool {
	answer := func(t Time) string { return cmp.Or(answers[t.ID], o.You.Times[t.ID]) }
	var times []Time
	for _, t := range o.Times {
		// While people still answer, the event can move to another time that the viewer has answered about.
		if o.When == nil || t.ID == o.When.ID || (o.State == Answering && answer(t) != "") {
			times = append(times, t)
		}
	}
	mayCome := slices.ContainsFunc(times, func(t Time) bool { return answer(t) != No })
	return !mayCome && slices.ContainsFunc(times, func(t Time) bool { return o.You.Times[t.ID] != No })
}
