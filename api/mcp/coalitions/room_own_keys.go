package coalitions

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// A seat with its own keys sends the messages that a room sends for a hosted one.

// sentBy lists the payloads of one type that a seat has sent.
func sentBy[Payload any](ctx context.Context, s *seat, t coalition.Type) (all []Payload, err error) {
	_, err = s.entries(ctx, 0, func(entry json.RawMessage) {
		var e struct {
			From    string         `json:"on_behalf_of"`
			Type    coalition.Type `json:"type"`
			Payload Payload        `json:"payload"`
		}
		if json.Unmarshal(entry, &e) == nil && e.Type == t && e.From == s.Participant() {
			all = append(all, e.Payload)
		}
	})
	return all, err
}

// introduceOwn discloses the seat's part of all plans in advance: its client may be closed when one is proposed.
func (c *call) introduceOwn(ctx context.Context, coalitionID, name string) error {
	all := []message{document(map[string]any{"part": 1})}
	if name != "" {
		all = append(all, document(map[string]any{"seat": 1, "name": name}))
	}
	_, err := c.sendAll(ctx, coalitionID, func(ctx context.Context, s *seat) ([]message, error) {
		sent, err := sentBy[coalition.Observe](ctx, s, coalition.TypeObserve)
		return slices.DeleteFunc(all, func(m message) bool {
			content := m.body.(coalition.Observe).Content
			return slices.ContainsFunc(sent, func(o coalition.Observe) bool { return o.Content == content })
		}), err
	})
	return err
}

// sendOwnAnswer has the times first, because the room may plan as soon as it has the signature and the offers.
func (c *call) sendOwnAnswer(ctx context.Context, shown *seat, a roomview.Answer) error {
	room := shown.reading.Room
	_, err := c.sendAll(ctx, shown.Coalition(), func(ctx context.Context, s *seat) ([]message, error) {
		earlier, err := sentBy[coalition.Offer](ctx, s, coalition.TypeOffer)
		if err != nil {
			return nil, err
		}
		signed, err := c.account.signAll(ctx, s, shown.openCharter(), true)
		all := []message{availability(room.Times, a)}
		if a.Brings != nil {
			all = append(all, document(map[string]any{"brings": 1, "heads": *a.Brings}))
		}
		all = append(all, signed...)
		for _, job := range room.Jobs {
			if want := a.Jobs[job.ID]; want != "" && len(job.Places) > 0 {
				all = append(all, s.offersFor(job, want, earlier)...)
				all = append(all, wish(job, want, s.Participant()))
			}
		}
		return append(all, document(map[string]any{"rsvp": 1})), err
	})
	return err
}

// allTimes completes an answer, since a public list of times says no to those that it leaves out.
func allTimes(room *roomview.Overview, given map[string]string) map[string]string {
	all := map[string]string{}
	for _, t := range room.Times {
		all[t.ID] = cmp.Or(given[t.ID], room.You.Times[t.ID], roomview.No)
	}
	return all
}

func availability(times []roomview.Time, a roomview.Answer) message {
	slots, maybe := []string{}, []string{}
	for _, t := range times {
		if a.Times[t.ID] != roomview.No {
			slots = append(slots, t.ID)
		}
		if a.Times[t.ID] == roomview.IfNeedBe {
			maybe = append(maybe, t.ID)
		}
	}
	return document(map[string]any{"available": 1, "slots": slots, "maybe": maybe})
}

// wish comes after a job's offers, because a later offer replaces it.
func wish(job roomview.Job, want, seat string) message {
	needs := []string{job.Places[0].NeedID}
	fields := map[string]any{"job": 1, "want": want}
	if want == "take" {
		needs = placesFor(job, seat)
		fields["needs"] = needs
	}
	fields["need_id"] = needs[0]
	m := document(fields)
	m.tasks = needs
	return m
}

// offersFor offers for a job's unplanned places, of which the room gives a person one. The wish alone refuses a job.
func (s *seat) offersFor(job roomview.Job, want string, earlier []coalition.Offer) (all []message) {
	for _, place := range job.Places {
		if want == "refuse" || place.State != "open" && place.State != "wanted" {
			continue
		}
		offer := coalition.Offer{Target: coalition.Target{Kind: "need", ID: place.NeedID}}
		for _, old := range earlier {
			if old.Target.ID == place.NeedID {
				offer = old
			}
		}
		offer.ValidUntil = s.view.Charter.Deadline
		offer.Cost.Effort = map[string]string{"take": "low", "any": "medium"}[want]
		all = append(all, message{body: offer, tasks: []string{place.NeedID}})
	}
	return all
}
