package takeover

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// An approver can accept less than the offer. What stands is what all approvers have accepted.

const compareWork = 20 // µs to intersect two scopes

// partsToKeep is what an offer keeps of its call, so that narrower scopes can be proposed.
func (s *step) partsToKeep(parts []toolcall.Scope) []toolcall.Scope {
	if s.Version < feature.StandingChoice || !fits(parts) {
		return nil
	}
	return parts
}

// response leaves the parts to gate.standing, so that an action responds alike at every version.
func (r *standingRecord) response() Standing {
	standing := r.Standing
	standing.Parts = nil
	return standing
}

func fits(scopes []toolcall.Scope) bool {
	return len(canon.MustMarshal(scopes)) <= toolcall.MaxScopeBytes
}

// choice reads the scopes that an approver signs. narrower is nil if they are the whole offer.
func (s *step) choice(r *standingRecord, signed []toolcall.Scope) (narrower []toolcall.Scope, offered bool) {
	if slices.EqualFunc(signed, r.Scopes, toolcall.Scope.Equal) {
		return nil, true
	}
	return signed, s.Version >= feature.StandingChoice && fits(signed) && toolcall.Within(signed, r.Scopes)
}

// keepChoice stores the actor's narrower scopes apart from the offer, which every gate.use reads.
func (s *step) keepChoice(r *standingRecord, narrower []toolcall.Scope) error {
	switch {
	case s.Version < feature.StandingChoice:
		return nil
	case narrower == nil:
		return s.Delete([]byte(r.choiceKey(s.Actor)))
	}
	return machine.Save(s, r.choiceKey(s.Actor), narrower)
}

// signedByAll is empty if the approvers' choices have nothing in common.
func (s *step) signedByAll(r *standingRecord) ([]toolcall.Scope, error) {
	scopes := r.Scopes
	for _, id := range r.By {
		if !r.Accepted[id].Less {
			continue
		}
		var narrower []toolcall.Scope
		if _, err := machine.Read(s.Tx, r.choiceKey(id), &narrower); err != nil {
			return nil, err
		}
		s.Work.Spend(recordWork + compareWork*len(scopes)*len(narrower))
		scopes = toolcall.Intersect(scopes, narrower)
	}
	for len(scopes) > 1 && !fits(scopes) {
		scopes = scopes[:len(scopes)-1]
	}
	return scopes, nil
}

// forgetChoices drops what only an offer needs.
func (r *standingRecord) forgetChoices() {
	r.Parts = nil
	for id, a := range r.Accepted { // order: each is changed on its own
		a.Less = false
		r.Accepted[id] = a
	}
}
