package member

import "context"

// Quarantine asks the host to stop a participant's talk and offers, or to accept them again.
// The participant's decisions count either way.
type Quarantine struct {
	Participant string `json:"participant"`
	Reason      string `json:"reason,omitempty"` // all members see it
	Release     bool   `json:"release,omitempty"`
}

// Quarantine starts or ends a quarantine, and returns the position of its notice in the log.
func (o *Operator) Quarantine(ctx context.Context, coalitionID string, q Quarantine) (seq uint64, err error) {
	var notice struct {
		Seq uint64 `json:"seq"`
	}
	err = o.door.once(ctx, q, &notice, "admin", "coalitions", coalitionID, "quarantine")
	return notice.Seq, err
}
