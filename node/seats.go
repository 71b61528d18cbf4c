// The cluster holds the keys of Coalition members that have no agent of their own, in hosted seats.

package node

import (
	"context"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/node/hosting"
)

// seatKeysDir holds the keys that encrypt hosted seats, in the data directory. No backup includes it.
const seatKeysDir = "seat-keys"

// mountSeats starts this node's part in keeping hosted seats: every voter has one, with or without an HTTP API.
func mountSeats(m mount, h *coalitionHost, network peerNetwork) (*seats.Service, error) {
	service, err := seats.Open(seats.Config{
		Cluster: m.cluster, Node: m.self, Dir: m.cfg.path(seatKeysDir), Host: h.service, Log: m.log,
		Read: h.read, Settled: h.core.Settled, CatchUp: h.core.CatchUpAttested, Act: h.core.Act, Voters: h.core.Committee,
		Call: func(ctx context.Context, node string, request []byte) ([]byte, error) {
			return network.Call(ctx, node, seats.Protocol, request)
		},
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", seatKeysDir, err)
	}
	network.Handle(seats.Protocol, service.Serve)
	m.runEvery(time.Second, service.Fetch)
	m.runEvery(time.Second, service.Erase)
	return service, nil
}

// hostWithRooms lets the MCP tools pass a person's answers to their room.
type hostWithRooms struct {
	*hosting.Service
	rooms roomview.Rooms
}

func (h hostWithRooms) Rooms() roomview.Rooms { return h.rooms }

// mountHosted makes what serves hosted Coalition members over HTTP.
func mountHosted(m mount, c coalitionServices, tokens *hosted.Store) (*coalitions.Node, error) {
	search, err := coalitions.NewProvider(m.cfg.SearchURL)
	if err != nil {
		return nil, err
	}
	served := c.host.service
	return coalitions.NewNode(coalitions.NodeConfig{
		Config:       coalitions.Config{Search: search, Record: served.Record},
		Host:         hostWithRooms{served, c.rooms},
		Authenticate: served.Authenticate, Tokens: tokens, Seats: seats.RefTo(c.seats),
		OnCall: m.onCall, Log: m.log,
	}), nil
}

func (c coalitionServices) knowsViewer(ctx context.Context, secret []byte) (bool, error) {
	return c.seats.Viewer(secret).Known(ctx)
}
