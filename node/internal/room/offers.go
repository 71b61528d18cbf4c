package room

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// offer brings each worker's offers for the unplanned needs in line with what its person has said.
func (a *agenda) offer(ctx context.Context) {
	open := a.unplanned()
	if len(open) == 0 {
		return
	}
	for _, m := range a.workers() {
		vault := a.stored(ctx, m)
		for _, n := range open {
			if a.err == nil && m.sees(n.event) && a.mayWork(m) {
				a.alignOffer(m, n, vault)
			}
		}
	}
}

func (a *agenda) alignOffer(m *member, n *need, vault seats.Values) {
	cost, offers := a.costOf(m, n, vault)
	offer := coalition.Offer{
		OfferID: "offer-" + a.idOf("offer", n.NeedID, m.id), Target: coalition.Target{Kind: "need", ID: n.NeedID}, Capacity: 1, Cost: cost, ValidUntil: a.charter.Deadline,
	}
	switch old := a.offerOf(m.id, n.NeedID); {
	case old != nil && old.Offer.OfferID != offer.OfferID && n.wishes[m.id] != wishRefuse: // the person has sent it through /v1/agent/offer
	case old != nil && !offers:
		a.withdraw(n, *old)
	case offers && (old == nil || old.Offer.Cost != cost || old.Offer.ValidUntil != offer.ValidUntil):
		a.seatStep(a.idOf("offer", n.NeedID, m.id, n.offered[m.id]), func(ctx context.Context, id string) error { return a.send(ctx, m.id, id, n.scope, offer) })
	}
}

// withdraw replaces an offer with one that has expired: the protocol has no other way.
func (a *agenda) withdraw(n *need, o lifecycle.Offer) {
	o.Offer.ValidUntil = a.charter.CreatedAt
	a.seatStep(a.idOf("withdraw", o.Event), func(ctx context.Context, id string) error { return a.send(ctx, o.By, id, n.scope, o.Offer) })
}

// costOf is a worker's offer for a need. Its minutes are 0 unless the person has given an estimate.
func (s *snapshot) costOf(m *member, n *need, vault seats.Values) (cost coalition.Cost, offers bool) {
	hours, preferred := float64(maxHours), ""
	_ = json.Unmarshal(vault[keyHours], &hours) // an unanswered question keeps its default
	_ = json.Unmarshal(vault[keyPrefer], &preferred)
	cost = coalition.Cost{Minutes: n.minutes[m.id], Effort: "medium"}
	if hours > 0 {
		cost.Minutes = min(cost.Minutes, uint64(min(hours, maxHours)*60))
	}
	if n.wantedBy(m.id) || preferred == n.origin().NeedID {
		cost.Effort = "low"
	} else if preferred != "" {
		cost.Effort = "high"
	}
	if m.kind == kindHelper { // only a person can tell that a job needs no hands
		return cost, n.meantFor == m.id
	}
	return cost, s.suits(n, m, s.absent(m, vault)) && (hours > 0 || n.wantedBy(m.id))
}

// suits reports whether a person may be given a need. Their answer about the event says nothing of a
// job's own time, so such a job goes only to somebody who has answered about it.
func (s *snapshot) suits(n *need, m *member, absent bool) bool {
	switch wish := n.wishes[m.id]; {
	case !m.replied() || m.unreliable() || m.declines(n) || s.waitsOutside(m, n):
		return false
	case n.job.Time != nil && wish == "":
		return false
	}
	return n.wantedBy(m.id) || !absent || !s.atEvent(n.job)
}
