package hosting

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

var _ a2a.Director = (*Service)(nil)

// Coalitions implements a2a.Director.
func (s *Service) Coalitions(ctx context.Context, id string) (json.RawMessage, error) {
	if id == "" {
		return s.cfg.Ask(ctx, string(host.QueryList), host.ListParams{})
	}
	return s.cfg.Ask(ctx, string(host.QueryGet), host.GetParams{Coalition: id})
}

// Plan implements a2a.Director.
func (s *Service) Plan(ctx context.Context, id string, how json.RawMessage) (out a2a.Planned, err error) {
	var body host.Plan
	if err := canon.Decode(how, &body); err != nil {
		return out, machine.Malformed("%s", canon.Detail(err))
	}
	if err := s.speaks(id); err != nil {
		return out, err
	}
	body.Coalition = id
	begun := time.Now()
	planned, err := act(ctx, s, host.KindPlan, body)
	if err != nil {
		return out, err
	}
	spoken, err := s.speak(ctx, id, planned.Event)
	if err != nil {
		return out, err
	}
	if spoken.Refused != nil {
		return out, spoken.Refused
	}
	out.LeftOut = map[string]string{}
	for task, why := range planned.LeftOut { // order: a map again
		out.LeftOut[task] = string(why)
	}
	said, err := s.said(ctx, id, planned.Event, begun)
	out.Accepted = said.Event
	return out, err
}
