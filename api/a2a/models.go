package a2a

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/deliberd/deliberd/coalition/host"
)

// meter is a [Host] that charges model calls to a Coalition's budget.
type meter interface {
	ModelCall(ctx context.Context, coalitionID string, body json.RawMessage) (host.Metered, error)
}

func modelCall(ctx context.Context, host meter, r *http.Request, body json.RawMessage) (any, error) {
	return host.ModelCall(ctx, r.PathValue("id"), body)
}
