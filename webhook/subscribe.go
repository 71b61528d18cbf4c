package webhook

import (
	"cmp"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

func (s *step) add(b Add) (Webhook, error) {
	return s.begin(Webhook{URL: b.URL, Form: cmp.Or(b.Form, Log), Types: b.Types, Subject: b.Subject, Wait: b.Wait}, b.After)
}

func (s *step) addSlack(b AddSlack) (Webhook, error) {
	if b.Team != "" {
		if err := s.connect(b); err != nil {
			return Webhook{}, err
		}
	}
	return s.begin(Webhook{URL: b.URL, Form: Slack, Types: b.Types, Console: b.Console, Team: b.Team}, nil)
}

func (s *step) addPush(b AddPush) (Webhook, error) {
	return s.begin(Webhook{URL: b.URL, Form: Push, Push: &b.Keys}, nil)
}

// begin completes and stores a new webhook. Its URL may hold a secret: no event tells it.
func (s *step) begin(w Webhook, after *uint64) (Webhook, error) {
	if taken, err := machine.Has(s, byID+s.ID); err != nil {
		return Webhook{}, err
	} else if taken && s.Version >= feature.Authority { // ids of actions are unique only for one actor
		return Webhook{}, spare.Offer(s.Step, machine.Refuse(machine.CodeAlreadyExists, "use a new ULID for the action", "there is a webhook %s already", s.ID))
	}
	p, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return Webhook{}, err
	}
	w.ID, w.Owner, w.Operator = s.ID, s.Actor, cmp.Or(p.Operator, s.Actor)
	w.Wait, w.Created = cmp.Or(w.Wait, "attested"), s.Now
	s.bind(&w)
	for _, limit := range []struct {
		index, id string
		most      int
	}{{byOwner, w.Owner, MaxEach}, {byPayer, w.Operator, MaxAll}} {
		n, err := machine.Count(s, limit.index+limit.id+boundary, limit.most)
		if err != nil {
			return Webhook{}, err
		}
		if n == limit.most {
			return Webhook{}, machine.Refuse(CodeTooMany, "remove one with webhook.remove, or let one send more types of events", "%s has %d webhooks", limit.id, n).With("limit", n)
		}
	}
	if w.Place, err = s.place(0, after); err != nil {
		return Webhook{}, err
	}
	for _, k := range w.indexes() {
		if err := s.Put([]byte(k), []byte{1}); err != nil {
			return Webhook{}, err
		}
	}
	s.Emit("webhook.added", w.ID, Named{w.ID}, w.Owner)
	s.Began(w.Owner)
	return w.shown(), s.save(w)
}

func (w Webhook) indexes() []string {
	keys := []string{byOwner + w.Owner + boundary + w.ID, byPayer + w.Operator + boundary + w.ID}
	if w.ofLead() {
		keys = append(keys, ofLeads+w.Operator+boundary+w.ID)
	}
	return keys
}

func (s *step) save(w Webhook) error { return machine.Save(s, byID+w.ID, w) }

// place begins behind a leaf, by default behind the last one there is.
func (s *step) place(run uint64, after *uint64) (Place, error) {
	head, ok, err := s.World.Checkpoint(s.Seq - 1)
	if err == nil && (!ok || head.Size == 0) {
		err = fmt.Errorf("local state is corrupt: entry %d has no checkpoint", s.Seq-1)
	}
	if err != nil {
		return Place{}, err
	}
	end := head.Size - 1
	if after == nil {
		return Place{run, end, end}, nil
	}
	if *after > end {
		return Place{}, machine.Refuse(machine.CodeOutOfRange, "leave it out to begin now", "the decision log ends with leaf %d, and after is %d", end, *after).With("last", end)
	}
	return Place{run, *after, *after}, nil
}

// own is a webhook of the actor's, or of somebody whom he answers for.
func (s *step) own(id string) (Webhook, error) {
	w, err := machine.Load[Webhook](s, byID+id)
	if err != nil {
		return Webhook{}, err
	}
	if w == nil || w.Owner != s.Actor && w.Operator != s.Actor {
		return Webhook{}, machine.Refuse(machine.CodeNotFound, "list yours with webhook.list", "%s has no webhook %s", s.Actor, id)
	}
	return *w, nil
}

func (s *step) remove(b Named) (Webhook, error) {
	w, err := s.changeable(b.Webhook)
	if err != nil {
		return w, err
	}
	for _, k := range append(w.indexes(), byID+w.ID) {
		if err := s.Delete([]byte(k)); err != nil {
			return w, err
		}
	}
	s.Emit("webhook.removed", w.ID, b, w.Owner)
	s.Ended(w.Owner)
	return w.shown(), nil
}

func (s *step) resume(b Resume) (Webhook, error) {
	w, err := s.changeable(b.Webhook)
	if err == nil && w.Team != "" { // its owner may no longer lead
		err = s.needLead()
	}
	if err != nil {
		return w, err
	}
	if w.KID == "" || w.Problem == KeyEnded {
		s.bind(&w)
	}
	w.Failing, w.Problem, w.Paused = 0, "", false
	w.Run++
	if b.After != nil {
		if w.Place, err = s.place(w.Run, b.After); err != nil {
			return w, err
		}
	}
	s.Emit("webhook.resumed", w.ID, Named{w.ID}, w.Owner)
	return w.shown(), s.save(w)
}

// test begins a run, so that the receiver is called at once, however often it has
// failed, and what is said of it afterwards is new.
func (s *step) test(b Named) (Tested, error) {
	w, err := s.changeable(b.Webhook)
	if err != nil {
		return Tested{}, err
	}
	if w.Paused {
		return Tested{}, machine.Refuse(CodePaused, "go on with webhook.resume first", "webhook %s is paused", w.ID)
	}
	now, err := s.place(w.Run, nil)
	if err != nil {
		return Tested{}, err
	}
	w.Run++
	w.Failing, w.Problem = 0, ""
	s.Emit(TestedEvent, w.ID, b, w.Owner)
	return Tested{w.ID, now.Last}, s.save(w)
}
