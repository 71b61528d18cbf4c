package authority

import (
	"strings"

	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// Evaluation begins the domain of a grant that lets an agent report outcomes: evaluation.risk.*
// is for the domains below risk. Such a grant obeys the claim on the domain that follows.
const Evaluation = "evaluation."

// Claim is the body of membership.claim and the data of membership.claimed.
type Claim struct {
	Pattern string   `json:"pattern" is:"domain-pattern" doc:"A domain, or a domain and everything below it (acme.*). A pattern that is already claimed is reset after 7 days."`
	Owners  []string `json:"owners" is:"principal" minItems:"1" maxItems:"64" uniqueItems:"true" doc:"The operators whose principals count there. Each must approve."`

	// By has the operators that have approved, for the machines that react. It is neither sent nor logged.
	By []string `json:"-"`
}

// Check implements [machine.Checker].
func (c Claim) Check() error {
	if c.Pattern == "*" {
		return machine.Refuse(machine.CodeMalformed, "claim a name of your own, such as acme.*", "nobody can claim all domains")
	}
	if Encloses(Evaluation+"*", c.Pattern) {
		return machine.Refuse(machine.CodeMalformed, "claim the domain itself; its evaluation grants follow that claim",
			"%s is reserved for evaluation grants", c.Pattern)
	}
	return nil
}

// Encloses reports whether a pattern covers every domain that another pattern, or a domain, covers.
func Encloses(outer, inner string) bool {
	if outer == "*" || outer == inner {
		return true
	}
	base, below := strings.CutSuffix(outer, ".*")
	return below && (inner == base || strings.HasPrefix(inner, base+"."))
}

// Overlap reports whether two patterns cover a common domain.
func Overlap(a, b string) bool { return Encloses(a, b) || Encloses(b, a) }

// Claims is what membership asks the registry about domains.
type Claims interface {
	// CheckClaim refuses a claim that the registry could not follow.
	CheckClaim(Claim) error
	// PreviewClaim says in sentences what a claim would change.
	PreviewClaim(Claim) ([]string, error)
	// Defects lists the records that cannot be used or changed, ascending.
	Defects(machine.Ctx) ([]Defect, error)
	// Barred lists who can ask under a rule in this state, and cannot in a later one.
	Barred(now, later machine.Ctx) ([]Barred, error)
	// NextAgreement reports whether an action has left the change of a record pending. next is an agreement that
	// it awaits, or nil if nobody can give one.
	NextAgreement(ctx machine.Ctx, first scratch.Action) (next *scratch.Action, pending bool, _ error)
	// OwnedBy lists the patterns that an operator owns, ascending.
	OwnedBy(operator string) ([]string, error)
}

// ClaimsOf is the store of claims behind a world; nil if the world has none.
func ClaimsOf(w machine.World) Claims {
	c, _ := roster.RegistryOf(w).(Claims)
	return c
}
