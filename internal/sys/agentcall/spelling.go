package agentcall

import (
	"slices"
	"strings"
)

// Spelled lists the part's words, and the words within those that may be a command line, as after sh -c.
func Spelled(p Part) []string {
	for n := range min(2, len(p.Words)) {
		if slices.Contains(textOnly, strings.Join(p.Words[:n+1], " ")) {
			return p.Words
		}
	}
	return strings.Fields(strings.Join(p.Words, " "))
}

// textOnly lists the commands whose arguments are patterns or messages.
var textOnly = []string{"grep", "rg", "git commit", "git log", "gh pr", "gh issue"}
