package node

import (
	"cmp"
	"encoding/json"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/node/internal/room"
)

// RoomConfig configures rooms (docs/reference/rooms.md). Set the same at every voter. Zero values take the defaults.
type RoomConfig struct {
	Model  string  // NAME[@BASE_URL]; "": rooms work by rules alone
	Budget float64 // US dollars for the model calls of one room; 1
	Price  float64 // US dollars for a million tokens; 10

	ModelInputs string // what Model reads: "text", "images", "audio" or "images,audio". "": ask its server
	VoiceModel  string // NAME[@BASE_URL] of a transcriptions endpoint. "": recordings go to Model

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
		Version: n.finalVersion, Push: outbound.Policy{Networks: n.cfg.WebhookNetworks, Secure: true},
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
	if cfg.VoiceModel, err = roomModel(c.VoiceModel); err != nil {
		return err
	}
	if cfg.ModelInputs, err = n.modelInputs(cfg.Model); err != nil {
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

// modelInputs tells what the rooms' model reads: as configured, or else as its server says once it is up.
func (n *Node) modelInputs(model *llm.Client) (func() llm.Inputs, error) {
	configured, err := llm.ParseInputs(n.cfg.Rooms.ModelInputs)
	var known atomic.Pointer[llm.Inputs]
	known.Store(&configured)
	if model != nil && n.cfg.Rooms.ModelInputs == "" {
		n.wg.Go(func() {
			for wait := time.Second; ; wait = min(2*wait, time.Minute) {
				in, settled := model.Inputs(n.ctx)
				known.Store(&in)
				if settled || httpout.Sleep(n.ctx, wait) != nil {
					return
				}
			}
		})
	}
	return func() llm.Inputs { return *known.Load() }, err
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
