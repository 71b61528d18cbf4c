package agentcall

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// describeFound judges the commands whose files are not known by what the last find before them selects.
func (c *Call) describeFound(place *places.Project) {
	last := -1
	for i := range c.Parts {
		p := &c.Parts[i]
		if p.about.Command.Found != nil {
			last = i
			continue
		}
		if last < 0 || !opensUnknown(*p) {
			continue
		}
		find, does := c.Parts[last], &p.about.Command.Does
		if last == i-1 && p.about.Wrapped && !p.about.once && !find.Opaque && find.about.Command.Found.Disposable {
			isFound := func(word string) bool { return word == "{}" }
			*does &^= effects.Destroy &^ effects.Describe(effects.Command{Words: p.Words, Disposable: isFound}).Does
		}
		if query, ok := foundQuery(find, *p); ok {
			query.PathPattern = filterOf(c.Parts[last+1 : i])
			if p.about.search = place.Search(query); p.about.search.Prints(place.Secret) {
				*does = *does&^effects.Read | effects.Secrets
			}
		}
	}
}

// filterOf is the pattern of a grep that stands first in a pipe between find and a command, or "".
func filterOf(between []Part) string {
	if len(between) == 0 {
		return ""
	}
	p := between[0]
	if !p.about.Piped || p.Opaque || len(p.Words) == 0 || p.Words[0] != "grep" ||
		slices.ContainsFunc(between, func(p Part) bool { return !p.about.Piped }) {
		return ""
	}
	if search := recursive(p); search != nil && !strings.Contains(search.Pattern, "^") { // find's paths begin otherwise
		return search.Pattern
	}
	return ""
}

// recursive is what a grep would print of the files below a directory.
func recursive(grep Part) *effects.Search {
	return effects.Describe(effects.Command{Words: slices.Insert(slices.Clone(grep.Words), 1, "-r")}).Search
}

// opensUnknown reports whether a command reaches the content of a file that is only known when it runs.
func opensUnknown(p Part) bool {
	isFile := func(i int) bool { return i < len(p.Words) && slices.Contains(p.about.Command.Files, p.Words[i]) }
	return slices.ContainsFunc(p.about.Unknown, isFile) && !p.about.Wrapper && !onlyNames(p.Words, p.about.Command)
}

// foundQuery is the search that a find and a command on its files amount to.
func foundQuery(find, p Part) (q places.Query, ok bool) {
	found, search := find.about.Command.Found, p.about.Command.Search
	q = places.Query{
		Roots: resolveAll(find.about.Dirs, found.Roots), Include: found.Names,
		Hidden: true, Ignored: true, Follow: find.about.Command.Follows,
	}
	switch filepath.Base(p.Words[0]) {
	case "grep", "egrep", "fgrep":
		search = recursive(p)
	case "rg":
	default: // a command such as chmod on all files is not after the secret ones
		return q, p.about.reads || len(found.Names) > 0
	}
	if search != nil && len(p.about.Unknown) == 1 { // another such word may be the pattern
		q.Pattern = search.Pattern
	}
	return q, search != nil
}
