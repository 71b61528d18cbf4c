package hosting

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/coalition/host"
)

// RoomStep takes a step in a room unless some node has, and signs its message.
// If the host's rules refuse the message, the error is a [*coalition.Refusal].
func (s *Service) RoomStep(ctx context.Context, b host.RoomStep) (host.Stepped, error) {
	if err := s.speaks(b.Coalition); err != nil {
		return host.Stepped{}, err
	}
	begun := time.Now()
	out, err := act(ctx, s, host.KindRoomStep, b)
	if r := host.RefusalOf(err, ""); r != nil {
		return out, r
	}
	if err != nil || out.Event == "" {
		return out, err
	}
	spoken, err := s.speak(ctx, b.Coalition, out.Event)
	switch {
	case err != nil:
	case spoken.Refused != nil:
		err = spoken.Refused
	case !out.Repeated:
		_, err = s.said(ctx, b.Coalition, out.Event, begun)
	}
	return out, err
}
