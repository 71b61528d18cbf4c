package a2a

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/deliberd/deliberd/coalition/host"
)

// quarantiner is a [Host] that can quarantine a participant.
type quarantiner interface {
	Quarantine(ctx context.Context, coalitionID string, body json.RawMessage) (host.Accepted, error)
}

func quarantine(ctx context.Context, host quarantiner, r *http.Request, body json.RawMessage) (any, error) {
	return host.Quarantine(ctx, r.PathValue("id"), body)
}
