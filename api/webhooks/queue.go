package webhooks

import (
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/deliberatic/pulse"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/webhook"
)

// message is one event for one receiver.
type message struct {
	leaf uint64
	body []byte
	ends time.Time // after which it is not sent; zero: never
}

const (
	mostAhead = 32       // messages that are read ahead for a receiver
	bytesEach = 64 << 10 // after which no further one is
	leavesMax = 2048     // that one look reads
)

// look fills the queues of receivers that wait for nothing. Those who have got equally
// far, as most have, share the reading. Who is furthest comes first: many who begin
// with the distant past hold up nobody else.
func (s *Sender) look() (more bool, err error) {
	groups := map[uint64][]*receiver{}
	now := time.Now()
	for _, r := range s.receivers { // order: each by itself
		if !r.away && len(r.queue) == 0 && !now.Before(r.next) && (r.failures == 0 || !now.Before(r.notBefore)) {
			groups[r.at.Through] = append(groups[r.at.Through], r)
		}
	}
	left := leavesMax
	for _, after := range slices.Backward(slices.Sorted(maps.Keys(groups))) {
		group := groups[after]
		err := s.cfg.Read(after, func(l Leaf) (bool, error) {
			reading, texts := group[:0], texts{}
			for _, r := range group {
				goesOn, err := s.offer(r, l, texts)
				if err != nil {
					return false, err
				}
				if goesOn {
					reading = append(reading, r)
				}
			}
			group = reading
			left--
			return len(group) > 0 && left > 0, nil
		})
		if err != nil || left == 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// texts are one leaf as it has been written, by form and finality: many receivers
// share them.
type texts map[[2]string][]byte

// offer gives a receiver one leaf. It reports whether it takes the next one too.
func (s *Sender) offer(r *receiver, l Leaf, known texts) (goesOn bool, err error) {
	if r.Wait == string(api.Attested) && l.Finality != api.Attested {
		return false, nil
	}
	l.Finality = api.Finality(r.Wait) // what was asked for: every node sends the same
	if form, err := formOf(r.Webhook, l); err != nil {
		return false, err
	} else if form != "" {
		m, err := s.message(r, form, l, known)
		if err != nil {
			return false, err
		}
		if m.body != nil {
			r.queue = append(r.queue, m)
		}
	}
	size := 0
	for _, m := range r.queue {
		size += len(m.body)
	}
	r.at.Through = l.Index
	return len(r.queue) < mostAhead && size < bytesEach, nil
}

// message tells a receiver of a leaf. It has no body where the form has none.
func (s *Sender) message(r *receiver, form webhook.Form, l Leaf, known texts) (m message, err error) {
	if form == webhook.Push {
		return push(r.Webhook, l)
	}
	key := [2]string{string(form), r.Wait}
	if form == webhook.Slack { // it depends on the owner
		key[1] = r.ID
	}
	if known[key] == nil {
		known[key], err = s.write(r.Webhook, form, l)
	}
	return message{leaf: l.Index, body: known[key]}, err
}

// formOf is how a webhook gets a leaf: "" if it does not want it, or if its owner may
// not read it.
func formOf(w webhook.Webhook, l Leaf) (webhook.Form, error) {
	form, typ := w.Form, l.Type
	if form == webhook.Pulse {
		typ = pulse.TypeOf(l.Type)
	}
	switch {
	case l.Type == webhook.TestedEvent && l.Subject == w.ID:
		if form == webhook.Pulse {
			form = webhook.Log
		}
	case l.Type == "" || typ == "" || !w.Wants(typ) || w.Subject != "" && w.Subject != l.Subject:
		return "", nil
	}
	may, err := l.MayRead(w.Owner)
	if err == nil && !may && w.Team != "" { // [channel] passes on only the team's own calls
		may, err = l.MayRead(w.Operator)
	}
	if err != nil || !may {
		return "", err
	}
	return form, nil
}

// write makes the body that tells of a leaf; nil where the form has none.
func (s *Sender) write(w webhook.Webhook, form webhook.Form, l Leaf) ([]byte, error) {
	if form == webhook.Slack {
		return slack(w, l)
	}
	if form == webhook.Pulse {
		e, err := l.Pulse()
		if err != nil || e == nil {
			return nil, err
		}
		return canon.Marshal(e)
	}
	return canon.Marshal(cloudevent.New(cloudevent.Leaf{Index: l.Index, Hash: l.Hash, Stamp: l.StampMS}, "deliberd://"+s.cfg.Cluster, l.Type, l.Subject, l.Record))
}
