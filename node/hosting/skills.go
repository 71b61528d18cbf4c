package hosting

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/sys/token"
)

// Skills lists what the host offers a viewer's agent: see [host.Reader.Skills].
func (s *Service) Skills(ctx context.Context, viewer a2a.Caller) (all []coalition.Skill, err error) {
	return s.SkillsWith(ctx, viewer, nil)
}

// SkillsWith adds the lessons of the earlier seats that had these tokens, which may have expired.
func (s *Service) SkillsWith(ctx context.Context, viewer a2a.Caller, earlier []string) ([]coalition.Skill, error) {
	var ids []string
	for _, token := range earlier {
		if hosted.IsToken(token) {
			ids = append(ids, seats.ViewerID(hosted.ViewerSecret(token)))
		} else {
			ids = append(ids, hashOf(token))
		}
	}
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	var all []coalition.Skill
	err := s.cfg.Read(func(r host.Reader) (err error) {
		if token.CoalitionLimit(ctx) != "" {
			all, err = r.SkillsWithin(viewer.CoalitionID, viewer.Participant)
		} else {
			all, err = r.SkillsWith(viewer.CoalitionID, viewer.Participant, ids)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, s.cfg.Settled(ctx)
}
