package member

import (
	"context"

	"github.com/deliberd/deliberd/coalition"
)

// Enrollment describes a participant that is no person's agent. It never decides plans, and
// receives only what is addressed to it and what its own tasks need.
type Enrollment struct {
	Kind        string   `json:"kind"`                  // business, machine or edge
	Participant string   `json:"participant,omitempty"` // "": the kind and a number
	Roles       []string `json:"roles,omitempty"`       // that it may take
	// Sources that an edge may report, by default all, and the widest Scope of its observations.
	Sources []string         `json:"sources,omitempty"`
	Scope   *coalition.Scope `json:"scope,omitempty"`
}

// Enroll invites a business, a machine or an edge.
func (o *Operator) Enroll(ctx context.Context, coalitionID string, e Enrollment) (Invited, error) {
	return o.invited(ctx, e, "admin", "coalitions", coalitionID, "enrollments")
}

// EnrollConnector invites a connector of the Coalition's pack as a business. Without roles it
// may take those of the pack that have the fewest rights.
func (o *Operator) EnrollConnector(ctx context.Context, coalitionID string, pack coalition.Pack, connector string, roles ...string) (Invited, error) {
	body := map[string]any{"pack": pack, "connector": connector, "roles": append([]string{}, roles...)}
	return o.invited(ctx, body, "admin", "coalitions", coalitionID, "connectors")
}
