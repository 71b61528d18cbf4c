package member

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// RoomOverview is the host's description of the room that this Coalition is (docs/reference/rooms.md).
// It is nil if the host has none for this member. The host does not sign it.
func (m *Member) RoomOverview(ctx context.Context) (overview json.RawMessage, err error) {
	err = m.door.try(ctx, func(ctx context.Context, node *url.URL) (err error) {
		overview, err = m.door.call(ctx, http.MethodGet, node.JoinPath("v1", "room", "overview"), nil)
		if errors.As(err, new(passing)) {
			return err
		}
		return nil // other hosts refuse an unknown route in many ways
	})
	return overview, err
}

// namesSeat reports whether an observation gives a seat its name in a room, as the owner's first one does.
func namesSeat(e Event) bool {
	if e.Type != coalition.TypeObserve {
		return false
	}
	o, _ := bodyOf(e.Type, e.Payload).(coalition.Observe)
	var d struct{ Seat int }
	return o.Source == "document" && json.Unmarshal([]byte(o.Content), &d) == nil && d.Seat == 1
}

// noteWindow remembers a need whose window is the whole life of the Coalition, and so states no time.
func (v *View) noteWindow(n coalition.Need) {
	at := func(text string) time.Time {
		t, _ := coalition.ParseTime(text) // the schema has checked it
		return t
	}
	fromStart := at(n.Window.Start).Before(at(v.Charter.CreatedAt).Add(time.Minute))
	if fromStart && !at(n.Window.End).Before(at(v.Charter.Deadline)) {
		v.timeless = append(v.timeless, n.NeedID)
	}
}

// StatedWindow is a task's signed window. It is nil if that is just the life of the Coalition, or the task is unknown.
func (v *View) StatedWindow(task string) *coalition.Window {
	i := slices.IndexFunc(v.Needs, func(n coalition.Need) bool { return n.NeedID == task })
	if i < 0 || slices.Contains(v.timeless, task) {
		return nil
	}
	return new(v.Needs[i].Window)
}
