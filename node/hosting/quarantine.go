package hosting

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Quarantine starts or ends a participant's quarantine, and returns where the log says so.
// The request is a [host.Quarantine] without its Coalition.
func (s *Service) Quarantine(ctx context.Context, id string, request json.RawMessage) (host.Accepted, error) {
	var body host.Quarantine
	if err := canon.Decode(request, &body); err != nil {
		return host.Accepted{}, machine.Refuse(machine.CodeMalformed,
			`send {"participant"}, optionally with "reason" and "release"`, "%s", canon.Detail(err))
	}
	if err := s.speaks(id); err != nil {
		return host.Accepted{}, err
	}
	body.Coalition = id
	asked, err := act(ctx, s, host.KindQuarantine, body)
	if err != nil {
		return host.Accepted{}, err
	}
	spoken, err := s.speak(ctx, id, asked.Event)
	if err != nil {
		return host.Accepted{}, err
	}
	if spoken.Refused != nil {
		return host.Accepted{}, spoken.Refused
	}
	return spoken.Accepted, s.cfg.Settled(ctx)
}
