package hosting

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
)

// Enroll invites a business, a machine or an edge. It makes the invitation's key.
func (s *Service) Enroll(ctx context.Context, b host.Enroll) (a2a.Created, error) {
	keys, codes, err := invite([]string{b.Participant})
	if err != nil {
		return a2a.Created{}, err
	}
	b.Key = keys[0].Key
	at, err := act(ctx, s, host.KindEnroll, b)
	if err != nil {
		return a2a.Created{}, err
	}
	codes[0].Participant = at.Participant
	return s.invited(at.Coalition, codes)
}
