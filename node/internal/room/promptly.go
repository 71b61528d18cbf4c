package room

import (
	"context"
	"errors"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// A request first waits until its node has all that any node has acknowledged, which is a round
// trip through the cluster. A plain line does without: it depends only on its sender's membership,
// and the state machine checks that in the log's order.

// knownSeat is [routes.firstSeat] without that wait, if this node knows the seat in a running room.
func (h *routes) knownSeat(ctx context.Context, r request) (*seats.Seat, error) {
	var seat *seats.Seat
	var record *host.OpenRoom
	if text := httpapi.Bearer(r.Request); hosted.IsToken(text) {
		_ = h.cfg.Read(func(state host.Reader) (err error) { // firstSeat reports errors
			if seat, err = h.cfg.Seats.Viewer(hosted.ViewerSecret(text)).Oldest(state); err == nil && seat != nil && seat.Joined && !seat.Ended() {
				record, err = state.Room(seat.Coalition)
			}
			return err
		})
	}
	if record == nil {
		return h.firstSeat(ctx, r)
	}
	api.Vouch(ctx)
	return seat, nil
}

// sayPromptly is [caller.say] for a caller whose room may be out of date.
func (h *routes) sayPromptly(c *caller, ctx context.Context, in SayRequest) (any, error) {
	if len(in.Needs) > 0 || in.Share {
		if err := c.refresh(ctx); err != nil {
			return nil, err
		}
		return c.say(ctx, in)
	}
	out, err := c.say(ctx, in)
	if _, refused := errors.AsType[*coalition.Refusal](err); refused {
		if why := c.refresh(ctx); why != nil { // such as the room's end
			return nil, why
		}
	}
	return out, err
}
