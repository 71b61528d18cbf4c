package takeover

// A refused start records nothing, so its request would stay approved, and its workers would try it for ever. The
// cluster therefore withdraws an unstarted request whose permit fails, which every release's workers understand.
// Safety does not wait for that: the start makes the same check.

import (
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// mayRevoke reports whether a yes may have ceased to count with an event. A domain's owners decide whose grants do.
func mayRevoke(e machine.Event) bool {
	switch e.Type {
	case "registry.revoked", "registry.rotated", "registry.retired", "registry.granted", "registry.ungranted",
		"registry.domain_set", "registry.domain_reset":
		return true
	}
	_, claims := e.Data.(authority.Claim)
	return claims
}

// beginReview starts a sweep over the permits of requests, if there are any.
func (s *step) beginReview() error {
	if some, _, err := machine.Page(s.Tx, byPermit+byRequest, "", 1); err != nil || len(some) == 0 {
		return err
	}
	return voiding.BeginRevoked(s.Tx)
}

// revokeCovered takes a revoked standing approval from the requests that it has covered. The mark stays for good, as
// their records do.
func (s *step) revokeCovered(r *standingRecord) error {
	if !r.Requests {
		return nil
	}
	if err := s.Put([]byte(byRevoked+r.name()), []byte{1}); err != nil {
		return err
	}
	return s.beginReview()
}

// sweepLapsed does this entry's share of withdrawing.
func (s *step) sweepLapsed() error {
	err := permitEnds.Settle(s.Tx, s.Now+1, s.Work, func(of string) error {
		s.Work.Spend(recordWork)
		if subject, isTicket := strings.CutPrefix(of, byTicket); isTicket {
			return s.expireTicket(subject)
		}
		name, isRequest := strings.CutPrefix(of, byRequest)
		if _, err := s.unschedule(of); err != nil || !isRequest {
			return err
		}
		return s.review(name)
	})
	if err != nil {
		return err
	}
	return voiding.ContinueRevoked(s.Tx, s.Work, s.review, byPermit+byRequest)
}

func (s *step) review(name string) error {
	r, err := machine.Load[requestRecord](s, byRequest+name)
	if r == nil {
		return err
	}
	return s.withdrawLapsed(r)
}

// withdrawLapsed withdraws a request if it has not been started, and its permit fails.
func (s *step) withdrawLapsed(r *requestRecord) error {
	if !r.Unused() {
		return nil
	}
	why, err := s.checkPermit(r.key())
	if why == nil {
		return err
	}
	s.Work.Spend(voidWork)
	r.Status, r.Lapsed, r.Why = Withdrawn, why.Code, why.Message
	return s.changeRequest(r)
}

// checkStart refuses the start of a request whose permit fails. A restart gets already_started, because either of the
// other codes tells a program that the call has not run.
func (s *step) checkStart(r *requestRecord) error {
	why, err := s.checkPermit(r.key())
	if why == nil {
		return err
	}
	if r.Result != "" {
		why = machine.Refuse(CodeStarted, "find out whether the call has run, and report that",
			"the request %q has been started, and cannot start again: %s", r.ID, why.Message).With("lapsed", why.Code)
	}
	return why.With("request", r.Request)
}
