package policy

import (
	"regexp"
	"strings"
	"sync"
)

// wildcard reports whether a whole text matches one of the policy's patterns.
type wildcard func(text string) bool

// The wildcards of a tool's name and of a command's word, as they are after [regexp.QuoteMeta].
var (
	toolWildcards = strings.NewReplacer(`\*`, ".*")
	wordWildcards = strings.NewReplacer(`\*`, ".*", "<n>", "[0-9]+")
)

// newWildcard compiles a pattern only if it has wildcards, and only on first use, because a hook
// reads the whole policy at every call. The pattern must be valid UTF-8, as every YAML string is.
func newWildcard(pattern string, wildcards *strings.Replacer) wildcard {
	if !strings.ContainsAny(pattern, "*<") {
		return func(text string) bool { return text == pattern }
	}
	compiled := sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile("(?s)^" + wildcards.Replace(regexp.QuoteMeta(pattern)) + "$")
	})
	start, end := pattern[:strings.IndexAny(pattern, "*<")], pattern[strings.LastIndexAny(pattern, "*<>")+1:]
	return func(text string) bool {
		return strings.HasPrefix(text, start) && strings.HasSuffix(text, end) && compiled().MatchString(text)
	}
}

func (w wildcard) matches(text string) bool { return w(text) }
