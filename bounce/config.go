package bounce

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of a [Config].
const (
	MaxPasses       = 32
	MaxRetries      = 5
	maxAgentName    = 256  // bytes
	maxInstructions = 4000 // bytes of a task or a lens
)

// Config is what is fixed before a run starts (rule 1).
type Config struct {
	Passes  int      `json:"passes"`            // the budget N, 1 to MaxPasses
	Retries int      `json:"retries"`           // how often a rejected final pass is run again, 0 to MaxRetries
	Agents  []string `json:"agents"`            // two names: the first has the odd passes, the second the even ones and the adjudication
	Lenses  []Lens   `json:"lenses,omitempty"`  // used in turn, one for each pass; by default reviewer and composer
	Markers Markers  `json:"markers,omitempty"` // custom markers
	Task    string   `json:"task,omitempty"`    // what the document is for, told to both agents; 4000 bytes at most
	Format  Format   `json:"format,omitempty"`
}

// Lens is the role in which an agent reads the document. The lenses reviewer, composer,
// security, performance and correctness are built in and need no instructions.
type Lens struct {
	Name         string `json:"name"`
	Instructions string `json:"instructions,omitempty"` // 4000 bytes at most
}

// Adjudicator is the role of the second agent once the final pass has been rejected for the last time.
const Adjudicator = "adjudicator"

var (
	defaultLenses = []Lens{{Name: "reviewer"}, {Name: "composer"}}
	builtinLenses = map[string]string{
		"reviewer":    "Read critically. Find gaps, errors and passages that can be read in two ways.",
		"composer":    "Bring the document to a finish. Work the open points into the text, and object only where it matters.",
		"security":    "Read as an attacker would. Find what can be abused, what leaks and what is trusted without a check.",
		"performance": "Find what will be slow or costly, and what has no bound as the load grows.",
		"correctness": "Test each claim. Find contradictions, unhandled cases and conclusions that do not follow.",
	}
	lensName = lazyregexp.New(`^[a-z][a-z0-9_-]{0,31}$`)
)

// Check refuses with invalid_budget, invalid_agents, invalid_lens, invalid_marker or, for the task and the format, malformed.
func (c Config) Check() error {
	switch {
	case c.Passes < 1 || c.Passes > MaxPasses:
		return machine.Refuse(CodeInvalidBudget, "choose a number in that range; 2 is usual", "a run has 1 to %d passes, not %d", MaxPasses, c.Passes)
	case c.Retries < 0 || c.Retries > MaxRetries:
		return machine.Refuse(CodeInvalidBudget, "choose a number in that range; 1 is usual", "a final pass has 0 to %d retries, not %d", MaxRetries, c.Retries)
	case len(c.Agents) != 2 || c.Agents[0] == c.Agents[1]:
		return machine.Refuse(CodeInvalidAgents, "name the reviewer first, then the composer", "a run needs two agents with different names")
	case len(c.Lenses) > c.Passes && len(c.Lenses) > len(defaultLenses):
		return machine.Refuse(CodeInvalidLens, "allow more passes or name fewer lenses", "%d lenses do not fit into %d passes", len(c.Lenses), c.Passes)
	case !isTextWithin(c.Task, maxInstructions):
		return machine.Refuse(machine.CodeMalformed, "shorten it", "the task must be text of at most %d bytes", maxInstructions)
	}
	for _, name := range c.Agents {
		if name == "" || !isTextWithin(name, maxAgentName) {
			return machine.Refuse(CodeInvalidAgents, "choose another name", "an agent's name must be text of 1 to %d bytes", maxAgentName)
		}
	}
	for _, l := range c.Lenses {
		if err := l.check(); err != nil {
			return err
		}
	}
	return cmp.Or(c.Markers.Check(), c.Format.Check())
}

func isTextWithin(s string, size int) bool { return len(s) <= size && isText(s) }

func (l Lens) check() error {
	switch {
	case !lensName.MatchString(l.Name) || l.Name == Adjudicator:
		return machine.Refuse(CodeInvalidLens, "use up to 32 small letters, digits, - or _, and not adjudicator", "%.40q cannot name a lens", l.Name)
	case l.Instructions == "" && builtinLenses[l.Name] == "":
		return machine.Refuse(CodeInvalidLens, "give it instructions, or use reviewer, composer, security, performance or correctness", "the lens %s is not built in", l.Name)
	case !isTextWithin(l.Instructions, maxInstructions):
		return machine.Refuse(CodeInvalidLens, "shorten them", "the instructions of the lens %s must be text of at most %d bytes", l.Name, maxInstructions)
	}
	return nil
}

func (c Config) lens(pass int) Lens {
	lenses := c.Lenses
	if len(lenses) == 0 {
		lenses = defaultLenses
	}
	return lenses[(pass-1)%len(lenses)]
}
