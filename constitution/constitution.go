package constitution

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Limits of a constitution.
const (
	MaxText   = 32 << 10 // bytes of the file
	MaxRules  = 64       // boundaries, and as many preferences
	MaxRule   = 512      // bytes of a rule, condition or trigger
	MaxDepth  = 32       // of nested operators in one
	MaxNamed  = 16       // facts in one
	MaxCost   = 5000     // of all together, in CEL's units: a comparison of numbers takes 2 or 3, one of texts up to 28
	MaxFacts  = 64       // declared, and as many values of an ordered one
	MaxString = 256      // bytes of a fact that is a text
	MaxCases  = 1 << 20  // bytes of a file of cases
	maxLine   = 256      // bytes of a name or description
)

// Codes of refusals, besides machine.CodeMalformed and CodeOutOfRange.
const (
	CodeTooLarge      = "too_large"               // a text or list beyond its limit
	CodeBadRule       = "bad_rule"                // no rule, or its types do not fit
	CodeUnknownFact   = "unknown_fact"            // a name outside the vocabulary, or not known at that point
	CodeTooCostly     = "rule_too_costly"         // the estimated cost up to this rule is above MaxCost
	CodeContradiction = "contradiction"           // boundaries that no position can keep together
	CodeViolated      = "constitution_violated"   // see Report.Refusal
	CodeMissingFacts  = "missing_facts"           // see Constitution.CheckTask
	CodeSameID        = machine.CodeAlreadyExists // an id or name that is taken
)

// Constitution is a checked constitution. It does not change, and goroutines
// may share it.
type Constitution struct {
	Name        string       `json:"name"`
	Version     int          `json:"version"`
	Authors     []string     `json:"authors"`
	Ratified    string       `json:"ratified,omitempty"` // RFC 3339
	Facts       []Fact       `json:"facts"`              // declared besides the standard ones, ascending
	Boundaries  []Boundary   `json:"hard_boundaries"`
	Preferences []Preference `json:"soft_preferences"`
	Amendment   *Amendment   `json:"amendment,omitempty"`
	// Method is the method that every round must have: "merit", "specification", or empty for any.
	Method string `json:"method,omitempty"`
	// Influence is the influence that every round must have: "one-vote", or empty for any.
	Influence string `json:"influence,omitempty"`
	// Quorum is nil if the file has neither a quorum block nor an electorate.
	Quorum *Quorum `json:"quorum,omitempty"`
	// Elo is "literal" if ratings follow §6.1 as it is written, and empty for the zero-sum rule.
	Elo string `json:"elo,omitempty"`
	// Calibration is how miscalibration lowers the weight of arguments (§6.2).
	Calibration reputation.Discount `json:"calibration"`
	Named       []Fact              `json:"named"` // by boundaries and preferences, ascending: what a position, its task and the cluster have to tell

	facts vocabulary
	work  int
}

// Boundary is a rule that every position keeps, or is rejected.
type Boundary struct {
	ID          string `json:"id"`
	Rule        string `json:"rule"`
	Description string `json:"description,omitempty"`

	rule *expression
}

// Preference moves a position's strength.
type Preference struct {
	ID          string `json:"id"`
	Rule        string `json:"rule"`
	Description string `json:"description,omitempty"`
	Delta       int64  `json:"delta_nano"` // the most it moves, at 1e-9
	Condition   string `json:"condition,omitempty"`

	rule, condition *expression
}

// Amendment is when and how the constitution is put to a vote.
type Amendment struct {
	Trigger    string `json:"trigger"`
	Process    string `json:"process"`  // supermajority_vote or majority_vote
	Cooldown   string `json:"cooldown"` // after a vote
	CooldownMS int64  `json:"cooldown_ms"`
	Deadline   string `json:"deadline"` // how long a vote lasts at most
	DeadlineMS int64  `json:"deadline_ms"`

	trigger *expression
}

// Work estimates what one Check takes, for [machine.Work].
func (c *Constitution) Work() int { return c.work }
