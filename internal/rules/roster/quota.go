package roster

import "github.com/deliberd/deliberd/machine"

// The registry takes the requests for an operator's quota, and stores the result. In between, the quota is one of
// membership's pending changes. Each machine reacts to the other's event.

// Quota is the body of such a change, and the data of membership.quota_approved.
type Quota struct {
	Principal string         `json:"principal"`
	Quota     *machine.Quota `json:"quota,omitempty"` // nil: the default
	Approvals []string       `json:"-"`
}

// QuotaRequest is the data of registry.quota_requested.
type QuotaRequest Quota

// QuotaVote is how a change of a quota stands.
type QuotaVote struct {
	Quota
	Needed int
	Done   bool
}

// QuotaVotes is membership's state as the registry reads it.
type QuotaVotes interface {
	Pending() ([]QuotaVote, error)
	// With is how the vote on a quota stands once an operator has asked for it.
	With(operator string, q Quota) (QuotaVote, error)
}

// QuotaVotesOf is nil in a state machine that is assembled with another membership.
func QuotaVotesOf(ctx machine.Ctx) QuotaVotes {
	if w, ok := ctx.World.(interface{ QuotaVotes(machine.Ctx) QuotaVotes }); ok {
		return w.QuotaVotes(ctx)
	}
	return nil
}
