package room

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// needKind says which result a need gets, and how long it takes by rule.
type needKind struct {
	name    string
	minutes uint64
	words   *lazyregexp.Regexp
}

func anyOf(words string) *lazyregexp.Regexp { return lazyregexp.New(`(?i)\b(` + words + `)\b`) }

// needKinds are tried in order. The last takes the rest.
var needKinds = []needKind{
	{"budget", 45, anyOf(`budget|costs?|money|prices?|funds?|expenses?|pay`)},
	{"image", 30, anyOf(`posters?|pictures?|images?|logos?|illustrations?|flyers?|banners?|artworks?`)},
	{"place", 60, anyOf(`places?|venues?|rooms?|restaurants?|hotels?|locations?|where|halls?|caf[eé]s?|sites?`)},
	{"schedule", 30, anyOf(`schedule|times?|timetable|dates?|agenda|when|itinerary|programme`)},
	{"draft", 90, anyOf(`drafts?|write|letters?|invitations?|invites?|e-?mails?|announcements?|speech|reports?|messages?|posts?`)},
	{"list", 30, anyOf(`lists?|bring`)},
}

func kindOf(title string) needKind {
	for _, k := range needKinds {
		if k.words.MatchString(title) {
			return k
		}
	}
	return needKinds[len(needKinds)-1]
}

// usualNeeds fill a room whose goal names fewer than two.
var usualNeeds = []string{"Find a place", "Plan the schedule"}

func (a *agenda) addNeeds() {
	if a.pack != nil && len(a.pack.Templates) > 0 || len(a.needs) >= len(usualNeeds) {
		return
	}
	for _, title := range usualNeeds {
		if !slices.ContainsFunc(a.needs, func(n *need) bool { return kindOf(n.Description).name == kindOf(title).name }) {
			need := coalition.Need{NeedID: a.idOf("need", title), Description: title, Requirements: []string{}, Window: coalition.Window{Start: a.charter.CreatedAt, End: a.charter.Deadline}}
			a.hostStep("need/"+title, coalition.TypeNeed, everybody, need)
			return // one at a time keeps their order
		}
	}
}

// successorID is the id of the need that replaces one that is done.
func successorID(n *need) string {
	sum := sha256.Sum256([]byte("successor " + n.NeedID))
	return ulidOf(n.NeedID, sum[:])
}

// succeed publishes a successor for each need that was done when a change touched it.
func (a *agenda) succeed() {
	for _, n := range a.needsIn(lifecycle.StatusDone) {
		if n.successor == nil && slices.ContainsFunc(a.changes, func(c change) bool {
			return c.done && slices.Contains(c.needs, n.NeedID) && a.member(c.from).sees(n.event)
		}) {
			next := n.Need
			next.NeedID = successorID(n)
			a.hostStep("successor/"+n.NeedID, coalition.TypeNeed, n.scope, next)
		}
	}
}

func (n *need) origin() *need {
	for n.predecessor != nil {
		n = n.predecessor
	}
	return n
}

// offer has every worker offer on every need, and withdraw from those that it has declined.
func (a *agenda) offer() {
	for _, n := range a.unplanned() {
		for _, m := range a.workers() {
			if !m.sees(n.event) || !a.may(m, pack.MayOffer) || !a.may(m, pack.MayCommit) {
				continue
			}
			old, declined := a.offerOf(m.id, n.NeedID), n.declined[m.id]
			if old == nil {
				a.seatStep(a.idOf("offer", n.NeedID, m.id), func(ctx context.Context, id string) error { return a.firstOffer(ctx, id, m, n) })
			} else if declined != nil && slices.ContainsFunc(a.tasks.offers[n.NeedID], func(o lifecycle.Offer) bool { return n.declined[o.By] == nil }) {
				a.withdraw(n, *old)
			}
		}
	}
}

// withdraw replaces an offer with one that has expired: the protocol has no other way.
func (a *agenda) withdraw(n *need, o lifecycle.Offer) {
	o.Offer.ValidUntil = a.charter.CreatedAt
	a.seatStep(a.idOf("withdraw", o.Event), func(ctx context.Context, id string) error { return a.send(ctx, o.By, id, n.scope, o.Offer) })
}

func (r *room) firstOffer(ctx context.Context, id string, m *member, n *need) error {
	vault, err := r.vault(ctx, m.id)
	if err != nil {
		return err
	}
	cost, offers := costOf(n, vault)
	if !offers {
		return r.pass(ctx, m.id, id)
	}
	return r.send(ctx, m.id, id, n.scope, coalition.Offer{
		OfferID: fmt.Sprint("offer-", id), Target: coalition.Target{Kind: "need", ID: n.NeedID}, Capacity: 1, Cost: cost, ValidUntil: r.charter.Deadline,
	})
}

const leastMinutes = 5

// costOf is a person's estimate for a need, from their brief.
func costOf(n *need, vault seats.Values) (cost coalition.Cost, offers bool) {
	cost = coalition.Cost{Minutes: kindOf(n.Description).minutes, Effort: "medium"}
	var preferred string
	if _ = json.Unmarshal(vault[keyPrefer], &preferred); preferred == n.origin().NeedID { // "" if unanswered
		cost.Minutes, cost.Effort = cost.Minutes*3/4, "low"
	} else if preferred != "" {
		cost.Minutes, cost.Effort = cost.Minutes*3/2, "high"
	}
	cost.Minutes = capped(cost.Minutes, vault)
	return cost, cost.Minutes > 0
}

// capped limits one offer to the time that its person would give to a job; 0 if that is none.
func capped(minutes uint64, vault seats.Values) uint64 {
	var hours float64
	if json.Unmarshal(vault[keyHours], &hours) != nil {
		hours = maxHours
	}
	if hours <= 0 {
		return 0
	}
	return max(leastMinutes, min(minutes, uint64(min(hours, maxHours)*60)))
}
