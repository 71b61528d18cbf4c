package policy

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// usage is an entry of [Rule.Commands], such as "git status [-s --short]".
type usage struct {
	words   []wildcard
	options []string // nil: any
}

func parseUsage(text string) (u usage, err error) {
	words, rest, limited := strings.Cut(text, "[")
	options, closed := strings.CutSuffix(strings.TrimSpace(rest), "]")
	if limited {
		u.options = append([]string{"--"}, strings.Fields(options)...)
	}
	if strings.TrimSpace(words) == "" || strings.ContainsAny(words, `;&|$'"()]`) || limited != closed || slices.ContainsFunc(u.options, func(o string) bool { return o[0] != '-' }) {
		return u, fmt.Errorf("`commands` has %q; give the first words of one command, without quotes, and then perhaps its options as in [-s --short]", text)
	}
	for word := range strings.FieldsSeq(words) {
		u.words = append(u.words, newWildcard(word, wordWildcards))
	}
	return u, nil
}

// fits reports whether a command begins with the words, and has no other options.
func (u usage) fits(words []string) bool {
	n := min(len(u.words), len(words))
	return slices.EqualFunc(u.words, words[:n], wildcard.matches) && !slices.ContainsFunc(words[n:], u.forbids)
}

// forbids reports whether a word is an option that is not listed. Listed letters can be joined, also with a number.
func (u usage) forbids(word string) bool {
	name, _, _ := strings.Cut(word, "=")
	if u.options == nil || !strings.HasPrefix(word, "-") || slices.Contains(u.options, word) || strings.HasPrefix(word, "--") && name != "--" && slices.Contains(u.options, name) {
		return false
	}
	return strings.ContainsFunc(word[1:], func(r rune) bool {
		return r == '-' || (r < '0' || r > '9') && !slices.Contains(u.options, "-"+string(r))
	})
}

// touches reports whether a command has the words in order, as `sudo /bin/git -C x push` has those of `git push`.
func (u usage) touches(words []string) bool {
	left := u.words
	for _, word := range words {
		if len(left) > 0 && (left[0].matches(word) || len(left) == len(u.words) && left[0].matches(filepath.Base(word))) {
			left = left[1:]
		}
	}
	return len(left) == 0
}
