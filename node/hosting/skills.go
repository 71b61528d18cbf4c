package hosting

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

// Skills lists what the host offers a viewer's agent: see [host.Reader.Skills].
func (s *Service) Skills(ctx context.Context, viewer a2a.Caller) (all []coalition.Skill, err error) {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	err = s.cfg.Read(func(r host.Reader) error {
		all, err = r.Skills(viewer.CoalitionID, viewer.Participant)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, s.cfg.Settled(ctx)
}
