package toolcall

import (
	"encoding/json"
	"fmt"
	"strings"
)

// The SDKs bind a call to more than its own arguments, in fields whose names begin with $.
// docs/reference/sdk-calls.md lists them.

// EarlierField is the argument in which a request that is asked again shows its earlier decisions.
const EarlierField = "$earlier"

// Earlier is the value of [EarlierField], or nil.
func (c Call) Earlier() json.RawMessage {
	var values map[string]json.RawMessage
	_ = json.Unmarshal(c.Arguments, &values) // anything but an object has no fields
	return values[EarlierField]
}

// History is a warning for those who are asked about a call again, and empty for any other call.
// web/src/ui/history.ts agrees with it.
func (c Call) History() string {
	var earlier []struct {
		Status, Result string
		Restored       bool
	}
	if json.Unmarshal(c.Earlier(), &earlier) != nil || len(earlier) == 0 {
		return ""
	}
	results, restored := map[string]bool{}, false
	for _, e := range earlier {
		results[e.Result], restored = true, restored || e.Restored
	}
	switch {
	case results["ran"]:
		return "asked again, and has already run"
	case results["unknown"], restored:
		return "asked again, and may already have run"
	case results["failed"]:
		return "asked again after a failure, which may have taken effect"
	}
	return fmt.Sprintf("asked again, last %s", Name(Cut(earlier[len(earlier)-1].Status, 20)))
}

// rank puts the fields that rarely matter for a decision behind the others.
func rank(field string) int {
	switch field {
	case "$function", "$thread", "$types", EarlierField:
		return 1
	}
	return 0
}

// The words that divide the scope of an SDK's call.
const (
	sameMark  = "(same)"  // NAME=VALUE of each field that must not vary
	anyMark   = "(any)"   // the names of those that may, or *
	belowMark = "(below)" // the names of those that must stay within the paths
)

// describeVarying is [Scope.Describe] for the scope of an SDK's call. ok is false for any other scope.
// web/src/standing/varying.ts agrees with it.
func (s Scope) describeVarying(tool string) (line string, ok bool) {
	ofAnAgent := tool == "shell" || tool == "fetch" // a model chooses their words
	if ofAnAgent || s.Named || s.Prefix || len(s.Words) == 0 || s.Words[0] != sameMark && s.Words[0] != anyMark {
		return "", false
	}
	groups, mark := map[string][]string{}, ""
	for _, word := range s.Words {
		switch {
		case word == sameMark || word == anyMark || word == belowMark:
			mark = word
		case mark == sameMark:
			groups[mark] = append(groups[mark], Escape(word))
		default:
			groups[mark] = append(groups[mark], Name(word))
		}
	}
	var clauses []string
	if free := strings.Join(groups[anyMark], ", "); free == "*" {
		clauses = append(clauses, "any arguments")
	} else if free != "" {
		clauses = append(clauses, "any "+free)
	}
	if len(s.Paths) > 0 {
		clauses = append(clauses, strings.Join(groups[belowMark], ", ")+" in "+pathNames(s.Paths))
	}
	if same := groups[sameMark]; len(same) > 0 {
		clauses = append(clauses, "only with "+strings.Join(same, " "))
	}
	return Name(tool) + ": " + strings.Join(clauses, "; "), true
}

func pathNames(paths []string) string {
	quoted := make([]string, len(paths))
	for i, path := range paths {
		quoted[i] = Name(path)
	}
	return strings.Join(quoted, ", ")
}
