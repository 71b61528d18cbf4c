// Rooms are mounted on the Coalition host. Their language models are configured here, far from the core.

package node

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/seats"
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

// openRooms makes this node's part in running rooms: every voter has one, with or without an HTTP API.
func openRooms(m mount, h *coalitionHost, seated *seats.Service) (_ *room.Service, err error) {
	c := m.cfg.Rooms
	cfg := room.Config{
		Host: h.service, Seats: seated, Read: h.read, CatchUp: h.core.CatchUpAttested, Act: h.core.Act,
		Push:   outbound.Policy{Networks: m.cfg.WebhookNetworks, Secure: true},
		Leads:  h.core.Leads,
		Budget: cmp.Or(c.Budget, 1), Price: cmp.Or(c.Price, 10), ImagePrice: cmp.Or(c.ImagePrice, 0.1),
		OnCall: m.onCall, Log: m.log,
		Standing: room.StandingConfig{Goal: c.StandingGoal, Pack: c.StandingPack, Life: c.StandingLife, Gathering: c.StandingGathering, Seats: c.StandingSeats},
	}
	if cfg.Model, err = roomModel(c.Model); err != nil {
		return nil, err
	}
	if cfg.ImageModel, err = roomModel(c.ImageModel); err != nil {
		return nil, err
	}
	if cfg.VoiceModel, err = roomModel(c.VoiceModel); err != nil {
		return nil, err
	}
	if cfg.ModelInputs, err = modelInputs(m, cfg.Model); err != nil {
		return nil, err
	}
	if search, err := coalitions.NewProvider(m.cfg.SearchURL); err != nil {
		return nil, err
	} else if search != nil {
		cfg.Search = search.Pages
	}
	return room.New(cfg), nil
}

// modelInputs tells what the rooms' model reads: as configured, or else as its server says once it is up.
func modelInputs(m mount, model *llm.Client) (func() llm.Inputs, error) {
	configured, err := llm.ParseInputs(m.cfg.Rooms.ModelInputs)
	var known atomic.Pointer[llm.Inputs]
	known.Store(&configured)
	if model != nil && m.cfg.Rooms.ModelInputs == "" {
		m.life.Go(func() {
			for wait := time.Second; ; wait = min(2*wait, time.Minute) {
				in, settled := model.Inputs(m.life.Context())
				known.Store(&in)
				if settled || httpout.Sleep(m.life.Context(), wait) != nil {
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
