package node

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/node/internal/room"
)

// RoomConfig configures rooms (docs/coalition/rooms.md). Set the same at every voter. Zero values take the defaults.
type RoomConfig struct {
	Model  string  // NAME[@BASE_URL]; "": rooms work by rules alone
	Budget float64 // US dollars for the model calls of one room; 1
	Price  float64 // US dollars for a million tokens; 10

	ImageModel string  // NAME[@BASE_URL] of an images endpoint. "": rooms draw no pictures
	ImagePrice float64 // US dollars for a picture; 0.1

	StandingGoal      string // turns the standing room on
	StandingPack      string
	StandingLife      time.Duration // 15 minutes
	StandingGathering time.Duration // 5 minutes
	StandingSeats     int           // 12
}

// openRooms starts this node's part in running rooms: every voter has one, with or without an HTTP API.
func (n *Node) openRooms() (err error) {
	c := n.cfg.Rooms
	cfg := room.Config{
		Host: n.coalitions.Load(), Seats: n.seats, Read: n.readCoalitions, CatchUp: n.catchUpAttested, Act: n.askAttested, Replicates: n.replicatesSeats,
		Leads:  func() bool { return n.path.Status().Leader == n.keys.ID() },
		Budget: cmp.Or(c.Budget, 1), Price: cmp.Or(c.Price, 10), ImagePrice: cmp.Or(c.ImagePrice, 0.1), OnCall: n.metrics.Call, Log: n.log,
		Standing: room.StandingConfig{Goal: c.StandingGoal, Pack: c.StandingPack, Life: c.StandingLife, Gathering: c.StandingGathering, Seats: c.StandingSeats},
	}
	if cfg.Model, err = roomModel(c.Model); err != nil {
		return err
	}
	if cfg.ImageModel, err = roomModel(c.ImageModel); err != nil {
		return err
	}
	if search, err := coalitions.NewProvider(n.cfg.SearchURL); err != nil {
		return err
	} else if search != nil {
		cfg.Search = search.Pages
	}
	rooms := room.New(cfg)
	n.rooms.Store(rooms)
	n.wg.Go(func() { rooms.Run(n.ctx) })
	return nil
}

// roomModel is nil without a name.
func roomModel(name string) (*llm.Client, error) {
	if name == "" {
		return nil, nil
	}
	spec, err := llm.ParseSpec(name)
	if err != nil {
		return nil, err
	}
	client := llm.New(spec, llm.Options{JSON: true, Attempts: 2})
	return client, client.Err()
}

// describeRoom is the key "room" of a member's feed; nil if it has none.
func (n *Node) describeRoom(r host.Reader, id, participant string, memo *any) (map[string]json.RawMessage, error) {
	return n.rooms.Load().Describe(r, id, participant, memo)
}
