package doctor

import "github.com/deliberd/deliberd/internal/service/health"

// checkVoters warns of each voter that another operator than its own may run.
func (e *exam) checkVoters() (out []Finding) {
	if e.status == nil {
		return nil
	}
	for _, u := range e.status.Unconfirmed {
		out = append(out, found(Warning, health.ConfirmFix(u), "%s", health.UnconfirmedText(u, e.status.ByzantineTolerance)))
	}
	return out
}
