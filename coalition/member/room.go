package member

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
)

// RoomOverview is the host's description of the room that this Coalition is (docs/reference/rooms.md).
// It is nil if the host has none for this member. The host does not sign it.
func (m *Member) RoomOverview(ctx context.Context) (overview json.RawMessage, err error) {
	err = m.door.try(ctx, func(ctx context.Context, node *url.URL) (err error) {
		overview, err = m.door.call(ctx, http.MethodGet, node.JoinPath("v1", "room", "overview"), nil)
		if errors.As(err, new(passing)) {
			return err
		}
		return nil // other hosts refuse an unknown route in many ways
	})
	return overview, err
}
