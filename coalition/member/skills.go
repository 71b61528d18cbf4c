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
	return m.skills(ctx, func(ctx context.Context, _, route *url.URL) ([]byte, error) {
		return m.door.call(ctx, http.MethodGet, route, nil)
	})
}

// skillsCall asks one node at its route for skills.
type skillsCall func(ctx context.Context, node, route *url.URL) ([]byte, error)

func (m *Member) skills(ctx context.Context, ask skillsCall) ([]coalition.Skill, error) {
	var out struct {
		Skills []coalition.Skill `json:"skills"`
	}
	err := m.door.try(ctx, func(ctx context.Context, node *url.URL) error {
		answer, err := ask(ctx, node, node.JoinPath("v1", "skills"))
		if err != nil {
			return err
		}
		return readBody(answer, &out)
	})
	return out.Skills, err
}
