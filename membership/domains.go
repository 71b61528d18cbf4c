package membership

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// DomainClaim is the body of membership.claim and the data of membership.claimed.
type DomainClaim = authority.Claim

const changeClaim = "claim"

// KindClaim proposes that some operators own a domain. The registry stores the claim.
var KindClaim = declareChange(changeClaim, "Claim a domain for its owners; may need other operators' approval.", rule[DomainClaim]{
	since:    feature.Authority,
	event:    "membership.claimed",
	subject:  func(b DomainClaim) string { return b.Pattern },
	consents: func(b DomainClaim) []string { return b.Owners },
	annotate: func(b *DomainClaim, by []string) { b.By = by },
	check:    (*step).checkDomainClaim,
	apply:    (*step).withdrawOverlapping,
})

func (s *step) checkDomainClaim(b DomainClaim) error {
	claims := authority.ClaimsOf(s.World)
	if claims == nil {
		return machine.Refuse(machine.CodeUnknownKind, "assemble the state machine with package standard",
			"this state machine's registry keeps no claims")
	}
	return claims.CheckClaim(b)
}

// withdrawOverlapping ends the pending claims that can no longer be made.
func (s *step) withdrawOverlapping(b DomainClaim) error {
	return s.withdrawChanges(func(c *changeRecord) bool {
		return c.What == changeClaim && authority.Overlap(c.Subject, b.Pattern)
	})
}

// ownershipNotes says what becomes of the domains of an operator that retires.
func (s *step) ownershipNotes(operator, successor string) ([]string, error) {
	claims := authority.ClaimsOf(s.World)
	if claims == nil {
		return nil, nil
	}
	patterns, err := claims.OwnedBy(operator)
	if err != nil || len(patterns) == 0 {
		return nil, err
	}
	owned := strings.Join(patterns, ", ")
	note := operator + " stops owning " + owned + "; a domain without owners stays closed until it is claimed again"
	if successor != "" {
		note = successor + " takes the place of " + operator + " as an owner of " + owned
	}
	return []string{note, "unless " + operator + " approves this, verifiers treat it as a reset of those records that pins do not guard"}, nil
}
