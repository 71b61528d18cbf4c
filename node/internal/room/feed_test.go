package room

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/surface"
)

func TestAnExtendedViewEqualsANewOneAndItsDeltasStaySmall(t *testing.T) {
	t.Parallel()
	now, yes := time.Unix(1e9, 0), coalition.Decide{Subject: coalition.Subject{Kind: coalition.SubjectCharter}, Consent: true}
	events := []*event{{from: "p1", body: yes}, {from: "p2", body: yes}, answers("p1")}
	anew := func() *described {
		s := replayed(events...)
		d, _ := s.encode(s.members[0], s.describe(s.members[0], nil, now))
		return d
	}
	view, made, changes := anew(), 0, 0
	for i := range 600 {
		words := fmt.Sprint("words ", i)
		e := []*event{
			{body: coalition.Observe{Source: "chat", Content: words}}, {body: coalition.Say{Text: words}}, {body: coalition.Tool{Tool: "model:talk", Args: words}},
			{body: coalition.Say{Text: "secret"}, scope: self}, {body: nil},
		}[i%5]
		if rare := map[int]any{7: coalition.Tool{Tool: toolPlan, Result: "no plan"}, 17: coalition.Tool{Tool: toolSearch}, 27: &document{Seat: 1, Name: "Tom"}}[i]; rare != nil {
			e.body = rare
		}
		e.id, e.from, events = words, "p2", append(events, e)
		before, want := view.fields, anew()
		if !view.extend([]*event{e}, now) {
			view, made = want, made+1
		}
		if wrong := surface.Diff(nil, "", view.fields, want.fields); wrong != nil || view.size != want.size {
			t.Fatalf("after event %d, at %d of %d, it lacks %s", i, view.size, want.size, surface.AppendPatch(nil, wrong))
		}
		changes += len(surface.Diff(nil, "", before, view.fields))
	}
	if made > 15 || changes > 400 || view.talk > maxShown || view.talk < maxShown*3/4 {
		t.Errorf("it was made %d times, changed in %d places, and has %d lines", made, changes, view.talk)
	}
	if !view.extend(nil, now.Add(time.Hour-1)) || view.extend(nil, now.Add(time.Hour)) {
		t.Error("the view does not last exactly until the brief closes")
	}
}

func TestAViewLastsUntilADecisionExpires(t *testing.T) {
	t.Parallel()
	s, due := replayed(), time.Unix(1e9, 0)
	s.tasks.expires = due
	if d, _ := s.encode(s.members[0], View{}); !d.extend(nil, due.Add(-1)) || d.extend(nil, due.Add(1)) {
		t.Errorf("it lasts until %v", d.until)
	}
}
