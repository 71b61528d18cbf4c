package constitution

import (
	"slices"
	"strings"
)

// Type is what a fact can be.
type Type string

// The types of facts.
const (
	Bool    Type = "bool"
	Number  Type = "number"  // a double
	String  Type = "string"  // at most MaxString bytes; equal or not, nothing else
	Ordered Type = "ordered" // one of a list of values, the lowest first
)

// Source is who answers for a fact.
type Source string

// The sources of facts.
const (
	FromPosition Source = "position" // the author declares it with the position
	FromTask     Source = "task"     // who opens the round: task.x is the member x of the round's task
	FromCluster  Source = "cluster"  // the state machine knows it; nobody declares it
	FromRound    Source = "round"    // how the round decides: not given, but demanded, see [Needs]
	FromHistory  Source = "history"  // counted since the last amendment, for the next one's trigger
)

// Fact is a name that rules may use.
type Fact struct {
	Name   string   `json:"name"`
	Type   Type     `json:"type"`
	Values []string `json:"values,omitempty"` // of an ordered fact
	From   Source   `json:"from"`
}

// standard is the vocabulary without a facts section, ascending by name.
var standard = []Fact{
	{"accuracy", Number, nil, FromPosition},
	{"consensus_path", Ordered, []string{"fast", "conflict"}, FromRound},
	{"consent.explicit", Bool, nil, FromPosition},
	{"human_impact", Bool, nil, FromPosition},
	{"human_review", Bool, nil, FromRound},
	{"irreversible_action", Bool, nil, FromPosition},
	{"pii_access", Bool, nil, FromPosition},
	{"quorum", Ordered, []string{"majority", "supermajority"}, FromRound},
	{"resource_cost", Number, nil, FromPosition},
	{"specialist.domain", String, nil, FromCluster},
	{"specialist_agent", Bool, nil, FromCluster},
	{"task.allocated_tokens", Number, nil, FromTask},
	{"task.domain", String, nil, FromTask},
	{"task.stakes", Ordered, []string{"low", "medium", "high", "critical"}, FromTask},
	{"token_budget", Number, nil, FromPosition},
	{vindicatedDissents, Number, nil, FromHistory},
}

// vindicatedDissents is what an amendment's trigger asks for.
const vindicatedDissents = "vindicated_dissents"

// vocabulary is ascending by name.
type vocabulary []Fact

func (v vocabulary) find(name string) (Fact, bool) {
	i, ok := slices.BinarySearchFunc(v, name, func(f Fact, name string) int { return strings.Compare(f.Name, name) })
	if !ok {
		return Fact{}, false
	}
	return v[i], true
}

// clash names a fact that could not stand beside a new one: the same, or one
// that would have to be a value and hold members at once.
func (v vocabulary) clash(name string) string {
	for _, f := range v {
		if f.Name == name || strings.HasPrefix(f.Name, name+".") || strings.HasPrefix(name, f.Name+".") {
			return f.Name
		}
	}
	return ""
}

// Kind writes the type as one reads it: an ordered one as low < medium < high.
func (f Fact) Kind() string {
	if f.Type == Ordered {
		return strings.Join(f.Values, " < ")
	}
	return string(f.Type)
}

// wants says what a value of the fact looks like.
func (f Fact) wants() string {
	switch f.Type {
	case Bool:
		return "true or false"
	case Number:
		return "a number"
	case String:
		return "a text"
	}
	return "one of " + strings.Join(f.Values, ", ")
}

// FactsFrom lists the facts of one source that the rules name. A nil constitution names none.
func (c *Constitution) FactsFrom(source Source) []Fact {
	if c == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.Named), func(f Fact) bool { return f.From != source })
}
