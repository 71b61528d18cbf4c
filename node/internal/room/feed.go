package room

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/service/surface"
)

// described is the view that one feed has, and what it was made from.
type described struct {
	fields surface.Fields
	viewer member      // only its id and roles
	seat   *seats.Seat // nil: not hosted
	size   uint64      // of the log
	ended  bool
	until  time.Time // when time alone changes the view; zero: never

	keeping        Keeping
	talk, activity int // lengths of those lists
}

// Describe is a member's [View] as JSON. It is nil outside rooms, and for enrolled participants,
// who see only their own tasks. It calls no other node. memo belongs to one feed: most events
// only add to a list, and then the rest of the view is not made again.
func (s *Service) Describe(r host.Reader, id, participant string, memo *any) (surface.Fields, error) {
	if last, ok := (*memo).(*described); ok && last.update(r, id) {
		return last.fields, nil
	}
	*memo = nil
	snap, err := s.snapshot(r, id)
	m := snap.viewer(participant)
	if err != nil || m == nil {
		return nil, err
	}
	seat, err := s.cfg.Seats.Member(r, id, participant)
	if err != nil {
		return nil, err
	}
	var vault seats.Values
	if seat != nil {
		vault = seat.Peek()
	}
	view := snap.describe(m, vault, timeOf(r.Now))
	view.Model = s.cfg.Model != nil && snap.charter.Budget != nil
	view.Voice, view.Photo = s.cfg.offeredInputs(r, id, snap.charter)
	if view.Keeping, err = keepingOf(r, id); err != nil {
		return nil, err
	}
	next, err := snap.encode(m, view)
	if err == nil && (seat == nil || seat.Ended() || vault != nil) { // else the seat key may still arrive
		next.seat, *memo = seat, next
	}
	return next.fields, err
}

func (s *snapshot) encode(m *member, v View) (*described, error) {
	text, err := json.Marshal(v)
	d := &described{
		fields: surface.Split(text), viewer: member{id: m.id, roles: m.roles}, size: uint64(len(s.events)), ended: s.head.Ended, until: s.tasks.expires,
		talk: len(v.Talk), activity: len(v.Activity), keeping: v.Keeping,
	}
	if v.Phase == Brief && (d.until.IsZero() || s.briefCloses().Before(d.until)) {
		d.until = s.briefCloses()
	}
	if at := s.lapses(); v.When.State != timeChoose && !at.IsZero() && (d.until.IsZero() || at.Before(d.until)) {
		d.until = at
	}
	return d, err
}

// update reports false if the view must be made again, as after an error.
func (d *described) update(r host.Reader, id string) bool {
	head, err := r.Head(id)
	if err != nil || head == nil || head.Ended != d.ended || head.Size > d.size+maxActivity || d.seat != nil && !d.seat.SameVault(r) {
		return false
	}
	if keeping, err := keepingOf(r, id); err != nil || keeping != d.keeping {
		return false
	}
	var fresh []*event
	if head.Size > d.size {
		err = r.Log(id, coalition.HostParticipant, d.size, func(e host.Delivery) (bool, error) {
			fresh = append(fresh, eventOf(e.Message, catalog.Core())) // a result is not shown from here
			return true, nil
		})
	}
	return err == nil && d.extend(fresh, timeOf(r.Now))
}

// extend adds up to maxActivity events, and reports true, if they only add to lists that have room for them.
func (d *described) extend(fresh []*event, now time.Time) bool {
	if slices.ContainsFunc(fresh, changesView) || !d.until.IsZero() && !now.Before(d.until) {
		return false
	}
	part := &snapshot{events: fresh}
	more := View{Talk: part.lines(&d.viewer)}
	if part.showRecords(&d.viewer, &more); d.talk+len(more.Talk) > maxShown || d.activity+len(more.Activity) > maxActivity || len(more.Search) > 0 {
		return false
	}
	d.fields, d.size = maps.Clone(d.fields), d.size+uint64(len(fresh)) // the feed compares with the old fields
	d.talk += appendItems(d.fields, "talk", more.Talk)
	d.activity += appendItems(d.fields, "activity", more.Activity)
	return true
}

// changesView reports whether an event can change more of a view than its talk and activity.
func changesView(e *event) bool {
	switch body := e.body.(type) {
	case nil, coalition.Observe, coalition.Say:
		return false
	case coalition.Tool:
		return body.Tool == toolPlan
	}
	return true
}

// appendItems adds to a list that is encoded already, and returns how many.
func appendItems[T any](fields surface.Fields, key string, items []T) int {
	if len(items) == 0 {
		return 0
	}
	text, _ := json.Marshal(items) // structs of strings
	if old := fields[key]; len(old) > len("[]") {
		text = slices.Concat(old[:len(old)-1], []byte(","), text[1:])
	}
	fields[key] = text
	return len(items)
}
