// Package advice edits the advice of an error, which is a list of clauses joined by "; ".
package advice

import (
	"slices"
	"strings"
)

// Add appends a clause.
func Add(fix, clause string) string { return strings.TrimPrefix(fix+"; "+clause, "; ") }

// Without drops the clauses that contain any of the phrases.
func Without(fix string, phrases ...string) string {
	clauses := slices.DeleteFunc(strings.Split(fix, "; "), func(clause string) bool {
		return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(clause, p) })
	})
	return strings.Join(clauses, "; ")
}
