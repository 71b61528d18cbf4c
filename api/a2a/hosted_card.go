package a2a

import (
	"context"
	"encoding/json"
	"net/http"
)

// cardKeeper is a [Host] that keeps the agent cards of hosted seats.
type cardKeeper interface {
	HostedCard(ctx context.Context, id, participant string) (json.RawMessage, error)
}

func (d *Door) hostedCard(w http.ResponseWriter, r *http.Request) {
	done, err := d.turns.Take(r.Context(), 0)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	defer done()
	askHost(d, w, r, func(ctx context.Context, host cardKeeper) (any, error) {
		return host.HostedCard(ctx, r.PathValue("coalition"), r.PathValue("participant"))
	})
}
