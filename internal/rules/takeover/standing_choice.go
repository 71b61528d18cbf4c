package takeover

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// An approver can accept less than the offer. What stands is what all approvers have accepted.

const (
	choiceSince = 4  // the state-machine version from which they can
	compareWork = 20 // µs to intersect two scopes
)

// partsToKeep is what an offer keeps of its call, so that narrower scopes can be proposed.
func (s *step) partsToKeep(parts []toolcall.Scope) []toolcall.Scope {
	if s.Version < choiceSince || !fits(parts) {
		return nil
	}
	return parts
}

func fits(scopes []toolcall.Scope) bool {
	return len(canon.MustMarshal(scopes)) <= toolcall.MaxScopeBytes
}

// choice reads the scopes that an approver signs. narrower is nil if they are the whole offer.
func (s *step) choice(r *standingRecord, signed []toolcall.Scope) (narrower []toolcall.Scope, offered bool) {
	if slices.EqualFunc(signed, r.Scopes, toolcall.Scope.Equal) {
		return nil, true
	}
	return signed, s.Version >= choiceSince && fits(signed) && toolcall.Within(signed, r.Scopes)
}

// signedByAll is empty if the approvers' choices have nothing in common.
func (s *step) signedByAll(r *standingRecord) []toolcall.Scope {
	scopes := r.Scopes
	for _, id := range r.By {
		if narrower := r.Accepted[id].Scopes; narrower != nil {
			s.Work.Spend(compareWork * len(scopes) * len(narrower))
			scopes = toolcall.Intersect(scopes, narrower)
		}
	}
	for len(scopes) > 1 && !fits(scopes) {
		scopes = scopes[:len(scopes)-1]
	}
	return scopes
}

// forgetChoices drops what only an offer needs.
func (r *standingRecord) forgetChoices() {
	r.Parts = nil
	for id, a := range r.Accepted { // order: each is changed on its own
		a.Scopes = nil
		r.Accepted[id] = a
	}
}
