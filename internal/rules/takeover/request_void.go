package takeover

import (
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// voidWork is the µs that it takes to void one request.
const voidWork = 200

// sweepVoided does this entry's share of voiding. Whatever could still start before a restore or a
// recovery may have run in the entries that are lost.
func (s *step) sweepVoided() error {
	return voiding.Continue(s.Tx, s.Work, func(name string) error {
		r, err := machine.Load[requestRecord](s, byRequest+name)
		if r == nil {
			return err
		}
		if due, err := s.awaitsVoiding(r); err != nil || !due {
			return err
		}
		s.Work.Spend(voidWork)
		r.Status, r.Result = Voided, Unknown
		return s.changeRequest(r)
	}, unfinished)
}

// awaitsVoiding reports whether an unfinished sweep has yet to void a request.
func (s *step) awaitsVoiding(r *requestRecord) (bool, error) {
	if r.Finished || r.Status != Pending && !r.Permits() {
		return false, nil
	}
	return voiding.Covers(s.Tx, r.Seq)
}

// checkSwept refuses a request that is yet to be voided. The same action or query succeeds after the sweep.
func (s *step) checkSwept(r *requestRecord) error {
	if due, err := s.awaitsVoiding(r); err != nil || !due {
		return err
	}
	return machine.Refuse(machine.CodeBusy, "try again in a moment",
		"a restore or recovery is voiding the request %q", r.ID).Passing()
}
