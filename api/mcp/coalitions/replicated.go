package coalitions

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

// replicated is the store of a viewer token, for one call. Its slots are Coalition ids.
type replicated struct {
	who    *hosted.Participant
	viewer seats.Viewer
	seats  []*seats.Seat
	owners map[string]coalition.Key // of the unlocked slots
	guess  func() (wait int64)      // counts the attempt at a short code
}

func (r *replicated) load(ctx context.Context) (err error) {
	r.seats, err = r.viewer.Seats(ctx)
	if only := r.who.OnlyCoalition; only != "" {
		r.seats = slices.DeleteFunc(r.seats, func(s *seats.Seat) bool { return s.Coalition != only })
	}
	r.owners = map[string]coalition.Key{}
	return err
}

func (r *replicated) slots() (ids []string, _ error) {
	for _, s := range r.seats {
		ids = append(ids, s.Coalition)
	}
	return ids, nil
}

// seat is nil for a slot that is not in use.
func (r *replicated) seat(slot string) *seats.Seat {
	if i := slices.IndexFunc(r.seats, func(s *seats.Seat) bool { return s.Coalition == slot }); i >= 0 {
		return r.seats[i]
	}
	return nil
}

func (r *replicated) config(slot string) member.Config {
	cfg := member.Config{Storage: r.viewer.Scratch(slot), HTTP: r.who.HTTP()}
	if s := r.seat(slot); s != nil {
		cfg.Hosted = &s.Hosted
	}
	return cfg
}

func (r *replicated) unlock(ctx context.Context, slot string) (err error) {
	r.owners[slot], err = r.seat(slot).Unlock(ctx)
	return err
}

func (r *replicated) ownerKey(slot string) (coalition.Key, error) { return r.owners[slot], nil }

func (r *replicated) release(ctx context.Context, slot string) error {
	return r.seat(slot).Release(ctx)
}

func (r *replicated) slot(string) string { return "" } // a seat has no place before it is redeemed

// checkUnlimited refuses a further seat to an OAuth grant, which is for one participant.
func (r *replicated) checkUnlimited() error {
	if r.who.OnlyCoalition == "" {
		return nil
	}
	return machine.Refuse(string(coalition.NotAuthorized),
		"call my_view with that id; to join another, your user connects this server again and pastes the invitation there",
		"this connection is only for your seat in Coalition %s", r.who.OnlyCoalition)
}

// redeem takes the seat that an invitation leads to.
func (r *replicated) redeem(ctx context.Context, i member.Invitation) (slot string, err error) {
	ask := a2a.Redemption{Invitation: i.Code}
	if i.Short {
		if wait := r.guess(); wait > 0 {
			return "", refuse(coalition.RateLimited, "you may try %d short codes an hour", perHour).With("wait_ms", wait)
		}
		ask = a2a.Redemption{Code: i.Code}
	}
	if only := r.who.OnlyCoalition; only != "" {
		if r.seat(only) == nil || !r.seat(only).SameCoalition(ctx, ask) {
			return "", r.checkUnlimited()
		}
		return only, nil
	}
	s, err := r.viewer.Redeem(ctx, ask)
	if err != nil {
		return "", err
	}
	return s.Coalition, r.load(ctx)
}

func (r *replicated) vault(ctx context.Context, slot string, changes seats.Values) (seats.Values, error) {
	if changes == nil {
		return r.seat(slot).Vault(ctx)
	}
	return r.seat(slot).Store(ctx, changes)
}
