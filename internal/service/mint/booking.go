package mint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Booking is the hold behind a resource's offer for one need.
type Booking struct {
	Hold     string    `json:"hold_id,omitempty"`
	Ends     time.Time `json:"ends_at,omitzero"` // when the slot is over
	Minutes  uint64    `json:"minutes,omitempty"`
	Told     string    `json:"told,omitempty"` // what the Coalition last heard of it
	Offered  bool      `json:"offered,omitempty"`
	Declined bool      `json:"declined,omitempty"` // the owner has cancelled the hold: the seat offers no more
}

func (s *Seat) note(need string, b Booking) error {
	s.Memory.Bookings = merged(s.Memory.Bookings, map[string]Booking{need: b})
	return s.save()
}

// book moves one task on by what the server and the Coalition say now.
func (s *Seat) book(ctx context.Context, task Task) error {
	schedule, err := s.client.Schedule(ctx)
	if err != nil {
		return err
	}
	b := s.Memory.Bookings[task.NeedID]
	hold, held := schedule.hold(b.Hold)
	if b.Hold != "" && !held {
		b = Booking{Offered: b.Offered, Declined: true}
		if err := s.note(task.NeedID, b); err != nil {
			return err
		}
	}
	switch {
	case task.Status == lifecycle.StatusOpen || task.Status == lifecycle.StatusNegotiating:
		failed := s.offer(ctx, task, b, schedule)
		return errors.Join(failed, s.tell(ctx, task, failed))
	case task.Status == lifecycle.StatusProposed:
		return nil
	case task.Assignee != s.Participant:
		if !held {
			return nil
		}
		return s.release(ctx, task.NeedID, hold)
	case !held: // assigned on an offer whose hold is gone
		return s.Send(ctx, task.scope(), coalition.Ripple{Change: s.config.Name + " is no longer held for this task", Invalidates: []string{task.NeedID}})
	case task.Status == lifecycle.StatusDecided:
		return s.commit(ctx, task, hold)
	case s.client.thing.now().After(b.Ends):
		return s.Send(ctx, task.scope(), coalition.Done{TaskID: task.NeedID, Evidence: []coalition.Evidence{{Kind: "hold", Ref: hold.ID, VerifiedBy: s.Participant}}})
	}
	return nil
}

func (s Schedule) hold(id string) (Hold, bool) {
	if i := slices.IndexFunc(s.Holds, func(h Hold) bool { return h.ID == id }); i >= 0 {
		return s.Holds[i], true
	}
	return Hold{}, false
}

// offer keeps the seat's offer in step with its hold. The protocol cannot withdraw an offer, so one
// without a hold is replaced by one that has expired.
func (s *Seat) offer(ctx context.Context, task Task, b Booking, schedule Schedule) error {
	var failed error
	if b.Hold == "" && !b.Declined {
		var taken Booking
		if taken, failed = s.take(ctx, task, schedule); failed == nil {
			b = taken
			if err := s.note(task.NeedID, b); err != nil {
				return err
			}
		}
	}
	if b.Offered == (b.Hold != "") {
		return failed
	}
	until := time.Unix(0, 0)
	if b.Offered = !b.Offered; b.Offered {
		until = b.Ends
	}
	err := s.Send(ctx, task.scope(), coalition.Offer{
		OfferID: s.client.thing.Manifest.ArtifactID + "/" + task.NeedID, Target: coalition.Target{Kind: "need", ID: task.NeedID}, Capacity: 1,
		Cost:       coalition.Cost{Minutes: cmp.Or(b.Minutes, uint64(s.config.Duration)), Effort: "low"},
		ValidUntil: until.UTC().Format(time.RFC3339),
	})
	if err != nil {
		return errors.Join(failed, err)
	}
	return errors.Join(failed, s.note(task.NeedID, b))
}

func (s *Seat) take(ctx context.Context, task Task, schedule Schedule) (Booking, error) {
	span, err := s.spanFor(task, schedule.Holds)
	if err != nil {
		return Booking{}, err
	}
	hold, err := s.client.Hold(ctx, span.Span, s.Ask)
	return Booking{Hold: hold.ID, Ends: span.Until, Minutes: span.Minutes()}, err
}

// tell publishes the time that is held, or else what is free, since an offer has no field for either.
func (s *Seat) tell(ctx context.Context, task Task, failed error) error {
	b := s.Memory.Bookings[task.NeedID]
	var news, text string
	if refusal, refused := machine.IsRefusal(failed); refused && refusal.Code == CodeNoSlot {
		news, text = CodeNoSlot, refusal.Message
	} else if b.Minutes > 0 {
		until := b.Ends.In(s.client.thing.Calendar(nil).now.Location())
		from := until.Add(-time.Duration(b.Minutes) * time.Minute)
		news, text = b.Hold, fmt.Sprintf("%s is held for %s", s.config.Name, between(from, until))
		if start, end := task.window(); from.After(start) || until.Before(end) {
			text += ", which is only part of " + between(start.In(from.Location()), end.In(from.Location()))
		}
	}
	if news == "" || news == b.Told {
		return nil
	}
	content := map[string]any{"device": s.config.Name, "readings": []Measurement{}, "need_id": task.NeedID, "text": text}
	err := s.Send(ctx, task.scope(), coalition.Observe{Source: "device", Content: string(canon.MustMarshal(content))})
	refusal, refused := errors.AsType[*coalition.Refusal](err)
	if mute := refused && refusal.Code == coalition.NotAuthorized; err != nil && !mute { // not every role may observe
		return err
	}
	b.Told = news
	return s.note(task.NeedID, b)
}

// commit approves the seat's commitment only after the owner has confirmed the hold.
func (s *Seat) commit(ctx context.Context, task Task, hold Hold) error {
	if task.Commitment == "" {
		task.Commitment = ulid.Make().String()
		if err := s.Send(ctx, task.scope(), coalition.Commit{CommitmentID: task.Commitment, TaskID: task.NeedID, Status: "pending"}); err != nil {
			return err
		}
	}
	if hold.Status != Confirmed {
		if _, err := s.client.Settle(ctx, "confirm", hold, s.Ask); err != nil {
			return err
		}
	}
	return s.Consent(ctx, task.Commitment)
}

func (s *Seat) release(ctx context.Context, need string, hold Hold) error {
	if _, err := s.client.Settle(ctx, "cancel", hold, s.Ask); err != nil {
		return err
	}
	return s.note(need, Booking{Offered: s.Memory.Bookings[need].Offered})
}

// Finish releases the seat's holds that were never confirmed. Call it when the Coalition has ended.
func (s *Seat) Finish(ctx context.Context) error {
	if len(s.Memory.Bookings) == 0 {
		return nil
	}
	schedule, failed := s.client.Schedule(ctx)
	for need, b := range s.Memory.Bookings {
		if hold, ok := schedule.hold(b.Hold); ok && hold.Status == Held {
			failed = errors.Join(failed, s.release(ctx, need, hold))
		}
	}
	return failed
}
