package room

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
)

// A resource's holds are in the log. To change one, a node starts the minted server on those holds,
// calls one tool, and logs the outcome as a booking. The id of that event is derived from the number of
// the resource's earlier bookings, so of two nodes that start from the same holds only one changes them.

// resources are the seated resources that have accepted the charter.
func (s *snapshot) resources() []*device {
	return slices.DeleteFunc(slices.Clone(s.minted), func(d *device) bool {
		m := s.member(d.seat)
		return d.config.Template != mintconfig.Resource || m == nil || m.left || !m.accepted
	})
}

func (r *room) nextBooking(d *device) string { return r.idOf("booking", d.seat, d.bookings) }

// canBook is false once the owner has left with their key, or a stop has taken the place of a booking.
func (r *room) canBook(d *device) bool {
	return !r.member(d.owner).left && r.logged[r.nextBooking(d)] == nil
}

// These words are read only in an explicit change to a need that a resource serves, never in talk.
var (
	unusable    = anyOf(`can['’]?t|cannot|can not|unable|no longer|won['’]t be able|unavailable|not available|closed|broken|booked out|cancell?ed`)
	otherTime   = anyOf(`moved?|postponed?|times?|slots?|days?|dates?|earlier|later`)
	firstPerson = anyOf(`i (can['’]?t|cannot|can not|am unable|can no longer|won['’]t be able) (do|make|come|help|take|to|any)|i['’]m unable`)
)

// namedIn reports whether a text has a word of a device's label.
func (d *device) namedIn(text string) bool {
	return slices.ContainsFunc(strings.Fields(strings.ToLower(d.label)), func(word string) bool {
		return len(word) >= 3 && word != "the" && strings.Contains(strings.ToLower(text), strings.TrimSuffix(word, "s"))
	})
}

// changesTo lists the changes to a need and to those that it replaces, the latest first.
func (s *snapshot) changesTo(n *need) (all []change) {
	for _, c := range slices.Backward(s.changes) {
		if c.public() && slices.ContainsFunc(c.needs, func(id string) bool { return s.need(id) != nil && s.need(id).origin() == n.origin() }) {
			all = append(all, c)
		}
	}
	return all
}

// recalled reports whether the owner's latest change to a need says that the resource cannot serve it.
func (s *snapshot) recalled(d *device, n *need) bool {
	for _, c := range s.changesTo(n) {
		if c.from == d.owner {
			return d.namedIn(c.text) && unusable.MatchString(c.text) && !otherTime.MatchString(c.text) && !firstPerson.MatchString(c.text)
		}
	}
	return false
}

// outdated reports whether a hold no longer fits its need: that has changed, or the slot has passed unused.
func (r *room) outdated(d *device, h *hold) bool {
	unused := h.Status == mint.Held || slices.Contains(r.unplanned(), h.need)
	return !h.need.current() || !r.stands(d, h) || r.recalled(d, h.need) || unused && !r.now.Before(h.until) ||
		slices.ContainsFunc(r.changes, func(c change) bool { return !c.done && c.seq > h.taken.seq && slices.Contains(c.needs, h.need.NeedID) })
}

// holdFor is the hold on which a resource may offer and commit; nil if there is none.
func (r *room) holdFor(d *device, n *need) *hold {
	for _, h := range d.live() {
		if h.need == n && !r.outdated(d, h) && (h.Status == mint.Confirmed || r.canBook(d)) {
			return h
		}
	}
	return nil
}

// offerHolds has each resource hold the time of the unplanned needs that require it, and offer on those that it holds.
func (a *agenda) offerHolds() {
	for _, d := range a.resources() {
		idle := a.canBook(d)
		for _, n := range a.unplanned() {
			if h := a.holdFor(d, n); h != nil {
				a.seatStep(a.idOf("offer", h.ID), func(ctx context.Context, id string) error {
					return a.send(ctx, d.seat, id, n.scope, coalition.Offer{
						OfferID: "offer-" + id, Target: coalition.Target{Kind: "need", ID: n.NeedID}, Capacity: 1,
						Cost: coalition.Cost{Minutes: h.dated().Minutes(), Effort: "low"}, ValidUntil: a.charter.Deadline, // a plan takes no offer that ends before its decision
					})
				})
			} else if idle && d.serves(n) && !a.recalled(d, n) {
				if span, found := a.spanFor(d, n); found {
					idle = false
					a.book(d, n, span, func(ctx context.Context, server *mint.Client, ask mint.Signer) (mint.Hold, error) {
						return server.Hold(ctx, span.Span, ask)
					})
				}
			}
		}
	}
}

// keepBookings brings each resource's offers, holds and tasks in step with the plans and the changes.
func (a *agenda) keepBookings() {
	for _, d := range a.resources() {
		before := len(a.steps)
		if a.withdrawOffers(d); len(a.steps) == before { // an offer goes before its hold does
			a.settle(d)
		}
		if len(a.steps) == before {
			a.serve(d)
		}
		if len(a.steps) == before {
			a.replan(d)
		}
	}
}

// replan reopens a proposed job whose hold does not fit it, so that nobody agrees to a booking for another time.
// It also reopens, once, a job that was planned before the resource could offer.
func (a *agenda) replan(d *device) {
	for _, n := range a.needsIn(lifecycle.StatusProposed, lifecycle.StatusDecided, lifecycle.StatusCommitted) {
		ripple := func(ctx context.Context, id string) error {
			return a.send(ctx, d.seat, id, n.scope, coalition.Ripple{Change: replanned, Invalidates: []string{n.NeedID}})
		}
		switch t := a.tasks.byID[n.NeedID]; {
		case !d.serves(n) || a.overtaken(n):
		case t.Status == lifecycle.StatusProposed && n.planned == d.seat && !a.keeps(d, n):
			a.seatStep(a.idOf("replan", n.NeedID, t.Revision), ripple)
		case a.relieves(d, n):
			a.seatStep(a.idOf("relieve", n.NeedID, d.seat), ripple)
		}
	}
}

// relieves reports whether a resource that has not offered for a job could take it from somebody who did not ask for it.
func (r *room) relieves(d *device, n *need) bool {
	holder := r.holder(n)
	if holder == "" || n.offered[d.seat] > 0 || r.rank(n, holder) <= rankHeld || !r.canBook(d) || r.recalled(d, n) {
		return false
	}
	settled := r.tasks.byID[n.NeedID].Status != lifecycle.StatusProposed
	if settled && d.owner != r.owner() && d.owner != holder { // any guest can mint a resource that names every job
		return false
	}
	_, found := r.spanFor(d, n)
	return found
}

// withdrawOffers replaces each offer that has lost its hold with one that has expired.
func (a *agenda) withdrawOffers(d *device) {
	for _, n := range a.unplanned() {
		h := a.holdFor(d, n)
		for _, o := range a.tasks.offers[n.NeedID] {
			if o.By == d.seat && (h == nil || o.Event != a.idOf("offer", h.ID)) {
				a.withdraw(n, o)
			}
		}
	}
}

// settle confirms or cancels one hold. While the deciders choose a plan, its holds stay as they are.
func (a *agenda) settle(d *device) {
	for _, h := range d.live() {
		t, action := a.tasks.byID[h.need.NeedID], "cancel"
		switch a.until(h.until); {
		case !a.canBook(d) || t.Status == lifecycle.StatusProposed:
			continue
		case a.outdated(d, h) || t.Assignee != "" && t.Assignee != d.seat:
		case t.Assignee == d.seat && h.Status == mint.Held:
			action = "confirm"
		default:
			continue
		}
		a.book(d, h.need, h.dated(), func(ctx context.Context, server *mint.Client, ask mint.Signer) (mint.Hold, error) {
			return server.Settle(ctx, action, h.Hold, ask)
		})
		return
	}
}

// serve takes a resource's tasks from the confirmed hold to done. The booking is their result.
func (a *agenda) serve(d *device) {
	for _, n := range a.needsIn(lifecycle.StatusDecided, lifecycle.StatusCommitted) {
		t, h := a.tasks.byID[n.NeedID], a.holdFor(d, n)
		switch result := a.idOf("result", t.Commitment); {
		case t.Assignee != d.seat || a.overtaken(n):
		case h == nil:
			a.seatStep(a.idOf("unheld", t.ID, t.Revision), func(ctx context.Context, id string) error {
				return a.send(ctx, d.seat, id, n.scope, coalition.Ripple{Change: d.label + " is not held for this job any more.", Invalidates: []string{t.ID}})
			})
		case t.Commitment == "":
			a.commit(n)
		case t.Status == lifecycle.StatusDecided:
			a.approveOwn(n)
		case a.logged[result] == nil:
			a.seatStep(result, func(ctx context.Context, id string) error {
				return a.send(ctx, d.seat, id, n.scope, d.result(h).observe())
			})
		default:
			done := n.done(d.seat)
			done.Evidence = append(done.Evidence, coalition.Evidence{Kind: "hold", Ref: h.ID, VerifiedBy: d.seat})
			a.seatStep(a.idOf("done", t.Commitment), func(ctx context.Context, id string) error { return a.send(ctx, d.seat, id, n.scope, done) })
		}
	}
}

func (d *device) result(h *hold) document {
	const kind = "schedule"
	text := fmt.Sprintf("%s is booked: %s (%s).", d.label, h.label(), cmp.Or(d.config.TimeZone, h.from.Format("UTC-07:00")))
	data := resultData{Items: []resultItem{{Title: d.label + " is booked: " + h.label(), Start: h.from.Format(time.RFC3339), End: h.until.Format(time.RFC3339), Where: d.label}}}
	return document{
		Result: 1, NeedID: h.need.NeedID, Kind: kind, Title: h.need.Description, Source: "rules", Text: text, Sources: []string{h.need.id, h.taken.id},
		Components: data.tree(kind, h.need.Description), Data: canon.MustMarshal(data),
	}
}

// book adds the step that makes one call to a resource's server and logs it. The server gets
// no key: only the owner's signature of that one operation.
func (a *agenda) book(d *device, n *need, span mint.Dated, call func(context.Context, *mint.Client, mint.Signer) (mint.Hold, error)) {
	a.seatStep(a.nextBooking(d), func(ctx context.Context, id string) error {
		thing, owner, err := a.thing(ctx, d, nil)
		if err != nil {
			return err
		}
		thing.SetClock(func() time.Time { return a.now.In(span.From.Location()) })
		if err := thing.Restore(mint.State{Approval: a.approval(d), Holds: d.state()}); err != nil {
			return err
		}
		server, err := thing.Connect(ctx, nil)
		if err != nil {
			return err
		}
		defer server.Close()
		b := booking{Booking: 1, NeedID: n.NeedID, From: span.From, Until: span.Until}
		b.Hold, err = call(ctx, server, func(ctx context.Context, o mint.Operation) (_ string, err error) {
			b.Signed = &o
			b.Signature, err = mint.SignedBy(owner)(ctx, o)
			return b.Signature, err
		})
		if err != nil {
			return err
		}
		return a.send(ctx, d.seat, id, everybody, coalition.Observe{Source: "document", Content: string(canon.MustMarshal(b))})
	})
}

// approval is the owner's signature of a device's manifest; "" if the log has none.
func (r *room) approval(d *device) string {
	if e := r.logged[r.idOf("approval", d.id)]; e != nil {
		if approved, is := e.body.(*document); is {
			return approved.Approval
		}
	}
	return ""
}
