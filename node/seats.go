package node

import (
	"context"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/hosting"
)

// seatKeysDir holds the keys that encrypt hosted seats, in the data directory. No backup includes it.
const seatKeysDir = "seat-keys"

// openSeats starts this node's part in keeping hosted seats: every voter has one, with or without an HTTP API.
func (n *Node) openSeats() (err error) {
	n.seats, err = seats.Open(seats.Config{
		Cluster: n.cluster, Node: n.keys.ID(), Dir: n.cfg.path(seatKeysDir), Host: n.coalitions.Load(), Log: n.log,
		Read: n.readCoalitions, Settled: n.attestation.settled, CatchUp: n.catchUpAttested, Act: n.askAttested, Voters: n.committee,
		Call: func(ctx context.Context, node string, request []byte) ([]byte, error) {
			return n.host.Call(ctx, node, seats.Protocol, request)
		},
	})
	if err != nil {
		return fmt.Errorf("%s: %w", seatKeysDir, err)
	}
	n.host.Handle(seats.Protocol, n.seats.Serve)
	n.wg.Go(func() { n.repeat(time.Second, n.seats.Fetch) })
	n.wg.Go(func() { n.repeat(time.Second, n.seats.Erase) })
	return nil
}

func (n *Node) knowsViewer(ctx context.Context, secret []byte) (bool, error) {
	return n.seats.Viewer(secret).Known(ctx)
}

// hostWithRooms lets the MCP tools pass a person's answers to their room.
type hostWithRooms struct {
	*hosting.Service
	rooms roomview.Rooms
}

func (h hostWithRooms) Rooms() roomview.Rooms { return h.rooms }

// openHosted makes what serves hosted Coalition members over HTTP.
func (n *Node) openHosted() error {
	search, err := coalitions.NewProvider(n.cfg.SearchURL)
	if err != nil {
		return err
	}
	served := n.coalitions.Load()
	n.hosted = coalitions.NewNode(coalitions.NodeConfig{
		Config:       coalitions.Config{Search: search, Record: served.Record},
		Host:         hostWithRooms{served, n.rooms.Load()},
		Authenticate: served.Authenticate, Tokens: n.tokens, Seats: seats.RefTo(n.seats), Replicates: n.replicatesSeats, OnCall: n.metrics.Call, Log: n.log,
	})
	return nil
}

func (n *Node) replicatesSeats() (bool, error) {
	version, err := n.finalVersion()
	return version >= 2, err
}

// finalVersion is the state-machine version of the final state.
func (n *Node) finalVersion() (version uint64, err error) {
	if err := n.whole(); err != nil {
		return 0, err
	}
	err = n.store.ViewFinal(func(tx machine.Tx) error {
		version, err = n.fsm.Version(tx)
		return err
	})
	return version, err
}
