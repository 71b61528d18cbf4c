package effects

import "strings"

// Set is some of the effects below. The empty set says that nothing is known.
type Set uint16

// The effects. Read and Plan claim that a call does nothing else, so they never come with another.
const (
	Read    Set = 1 << iota // changes nothing, and runs no program that its arguments name
	Plan                    // is an agent's own bookkeeping: it plans, asks the user or starts a subagent
	Publish                 // sends work or a message to other people's systems
	Merge                   // merges one branch into another
	Deploy                  // changes a running system
	Spend                   // moves money, or creates something that is billed
	Secrets                 // shows or changes credentials
	Destroy                 // deletes or overwrites what may not be recoverable
	Shared                  // may move a ref that other people build on, unless git says otherwise
)

// Risky has the effects that a mistake makes expensive.
const Risky = Publish | Merge | Deploy | Spend | Secrets | Destroy | Shared

// names is in the order of the constants.
var names = []string{"read", "plan", "publish", "merge", "deploy", "spend", "secrets", "destroy", "shared"}

// Named returns the effect that a policy calls by this name, or the empty set.
func Named(name string) Set {
	for i, known := range names {
		if known == name {
			return 1 << i
		}
	}
	return 0
}

// Names lists the effects as a policy calls them.
func (s Set) Names() (found []string) {
	for i, name := range names {
		if s&(1<<i) != 0 {
			found = append(found, name)
		}
	}
	return found
}

func (s Set) String() string { return strings.Join(s.Names(), ", ") }
