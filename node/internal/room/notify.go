package room

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/push"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/webhook"
)

// Notifications keep their state in the member's vault. So it is encrypted, a new leader has it,
// and it ends with the seat.
const (
	keyBrowsers = "room:browsers" // push subscriptions, the oldest first
	keyTold     = "room:told"     // the situation that they were last told of
)

const (
	maxBrowsers = 4    // of one seat; a further one replaces the oldest
	maxPushURL  = 2048 // bytes
)

// situation is what a member is notified of. It has no string, since a vault's strings block web searches.
type situation struct {
	Waits map[string]bool `json:"waits"` // for what the room waits for them
	Plan  uint64          `json:"plan"`  // seq of the latest agreed proposal
	Time  uint64          `json:"time"`  // seq at which the event last got a time
	// Queued is set when they go on the waiting list, and cleared when they get a place.
	Queued bool `json:"queued,omitempty"`
}

// notice is a push message. It has none of the room's texts.
type notice struct {
	Kind  string `json:"kind"`
	Room  string `json:"room"`
	Seat  string `json:"seat"`
	Waits bool   `json:"waits,omitempty"`
	News  string `json:"news,omitempty"` // agreed, time or waiting_list
}

// situationOf is what a member should know now. A plan or a time that is withdrawn stays as told.
func (s *snapshot) situationOf(seat string, told situation, now time.Time) situation {
	next := situation{Waits: map[string]bool{}, Plan: told.Plan, Time: told.Time}
	for _, a := range s.awaited(now) {
		if a.Seat == seat {
			next.Waits[a.For] = true
		}
	}
	if m := s.member(seat); m != nil {
		next.Queued = m.waiting > 0 || told.Queued && !slices.Contains(s.guests.admitted, m)
	}
	if s.when != "" {
		next.Time = max(next.Time, s.moved)
	}
	if len(s.needsIn(lifecycle.StatusProposed)) > 0 {
		return next
	}
	for _, n := range s.needsIn(lifecycle.StatusDecided, lifecycle.StatusCommitted, lifecycle.StatusDone) {
		if n.proposal != nil && n.proposal.public() {
			next.Plan = max(next.Plan, n.proposal.seq)
		}
	}
	return next
}

// since reports whether a situation has anything new, and returns the notice for it.
func (now situation) since(told situation) (n notice, due bool) {
	switch {
	case now.Time > told.Time:
		n.News = "time"
	case now.Queued != told.Queued:
		n.News = "waiting_list"
	case now.Plan > told.Plan:
		n.News = "agreed"
	}
	for what := range now.Waits {
		n.Waits, due = true, !told.Waits[what]
	}
	return n, due || n.News != ""
}

// browsersOf bounds the list, since a member can also write it through /v1/agent/vault.
func browsersOf(vault seats.Values) (all []webhook.AddPush) {
	if json.Unmarshal(vault[keyBrowsers], &all) != nil {
		return nil
	}
	return all[max(0, len(all)-maxBrowsers):]
}

func otherBrowsers(vault seats.Values, url string) []webhook.AddPush {
	return slices.DeleteFunc(browsersOf(vault), func(b webhook.AddPush) bool { return b.URL == url })
}

// subscribe adds a browser's push subscription, or removes it if the request has no keys.
func (c *caller) subscribe(ctx context.Context, in webhook.AddPush) (any, error) {
	vault, err := c.hosted.Vault(ctx)
	if err != nil {
		return nil, err
	}
	browsers := otherBrowsers(vault, in.URL)
	switch adds := in.Keys != (webhook.PushKeys{}); {
	case in.URL == "" || len(in.URL) > maxPushURL || adds && !push.Usable(in.Keys):
		return nil, machine.Refuse(machine.CodeMalformed, "send url, and keys with p256dh, auth and vapid in base64url", "this is no push subscription")
	case adds:
		if err := c.cfg.Push.CheckURL(in.URL); err != nil {
			return nil, machine.Refuse(machine.CodeMalformed, "use a push service at a public https address", "the node does not send to this address: %v", err)
		}
		browsers = append(browsers, in)
	}
	seen := c.situationOf(c.me.id, situation{}, c.now) // the member is looking at the room
	_, err = c.hosted.Store(ctx, seats.Values{keyBrowsers: canon.MustMarshal(browsers), keyTold: canon.MustMarshal(seen)})
	return struct{}{}, err
}
