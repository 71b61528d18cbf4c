package member

import (
	"context"
	"net/http"
	"net/url"

	"github.com/deliberd/deliberd/coalition"
)

// Skills lists the texts that the host offers this member's agent: the skills of the Coalition's
// pack, and lessons. The host does not sign them. It fails at a host without GET /v1/skills.
func (m *Member) Skills(ctx context.Context) ([]coalition.Skill, error) {
	var out struct {
		Skills []coalition.Skill `json:"skills"`
	}
	err := m.door.try(ctx, func(ctx context.Context, node *url.URL) error {
		answer, err := m.door.call(ctx, http.MethodGet, node.JoinPath("v1", "skills"), nil)
		if err != nil {
			return err
		}
		return readBody(answer, &out)
	})
	return out.Skills, err
}
