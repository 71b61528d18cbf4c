package toolcall

import (
	"path"
	"slices"
	"strings"
)

// Limits of the scopes of one call.
const (
	MaxScopes     = 16
	MaxPaths      = 16      // of one scope
	MaxScopeBytes = 8 << 10 // of all scopes that are offered, as JSON
)

// Scope is a set of calls of one tool. It also describes one thing that a call does, such as
// one command of a shell line; Prefix is then false.
type Scope struct {
	Words  []string `json:"words,omitempty" maxItems:"1024" doc:"The words of a command, the hosts of a fetch, or the names of the arguments that are paths."`
	Prefix bool     `json:"prefix,omitempty" doc:"Any further words may follow."`
	Named  bool     `json:"named,omitempty" doc:"The words name the arguments that are paths, and all other arguments are free."`
	Paths  []string `json:"paths,omitempty" maxItems:"16" doc:"Clean paths with slashes. Each includes everything below it."`
}

// Covers reports whether a part of a call is in the scope. It compares whole words and whole
// path elements, and covers no path that is not clean.
func (s Scope) Covers(part Scope) bool {
	words := part.Words
	if s.Prefix && len(words) > len(s.Words) {
		words = words[:len(s.Words)]
	}
	outside := func(file string) bool { return !s.reaches(file) }
	return !part.Prefix && part.Named == s.Named && slices.Equal(words, s.Words) && (len(part.Paths) == 0) == (len(s.Paths) == 0) && !slices.ContainsFunc(part.Paths, outside)
}

// reaches reports whether a path is clean, and is one of the scope's paths or below one.
func (s Scope) reaches(file string) bool {
	return file == path.Clean(file) &&
		slices.ContainsFunc(s.Paths, func(dir string) bool { return file == dir || strings.HasPrefix(file, dir+"/") })
}

// Covered reports whether there are parts, and each is in one of the scopes.
func Covered(parts, scopes []Scope) bool {
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(part Scope) bool {
		return !slices.ContainsFunc(scopes, func(s Scope) bool { return s.Covers(part) })
	})
}

// markMeaning is empty unless a word is one of the marks that begin a scope and say what kind of
// part it is for. web/src/standing/scope.ts has the same.
func markMeaning(word string) string {
	switch word {
	case "(read)":
		return "classed as only reading" // by the requester
	case "(names)":
		return "sees no file's content"
	case "(check)":
		return "a task that is named as a build, test or lint"
	case "(computes)":
		return "code classed as only computing"
	case "(help)":
		return "only with --help or --version"
	case "(fetches)":
		return "only GET or HEAD requests"
	case "(unusual)":
		return "goes further than the command usually does"
	case "(edit)":
		return "writes files"
	case "(publish)":
		return "publishes"
	case "(merge)":
		return "merges"
	case "(deploy)":
		return "deploys"
	case "(spend)":
		return "spends money"
	case "(secrets)":
		return "reaches secrets"
	case "(destroy)":
		return "can destroy work"
	case "(code)":
		return "can run code in its arguments"
	case "(unsandboxed)":
		return "runs outside the sandbox"
	}
	return ""
}

// Describe is one escaped line, such as `shell: npm test … in /home/kim/shop`.
func (s Scope) Describe(tool string) string {
	if line, ok := s.describeVarying(tool); ok {
		return line
	}
	names := func(texts []string, separator string) string {
		quoted := make([]string, len(texts))
		for i, text := range texts {
			if quoted[i] = Name(text); text == "…" || text == "in" || s.Named && markMeaning(text) != "" {
				quoted[i] = `"` + text + `"`
			}
		}
		return strings.Join(quoted, separator)
	}
	words, heading := s.Words, Name(tool)
	// The caller chooses the names of arguments, so those are never marks.
	for ; !s.Named && len(words) > 0 && markMeaning(words[0]) != ""; words = words[1:] {
		heading += ", " + markMeaning(words[0])
	}
	line := strings.TrimSuffix(heading+": "+names(words, " "), " ")
	switch {
	case s.Prefix && len(words) == 0 && tool == "shell" && !s.Named:
		line += " any command"
	case s.Prefix:
		line += " …"
	case len(words)+len(s.Paths) == 0:
		line += " any arguments"
	}
	if len(s.Paths) > 0 {
		line += " in " + names(s.Paths, ", ")
	}
	if s.Named && len(s.Words) > 0 && len(words)+len(s.Paths) > 0 {
		line += ", with any other arguments"
	}
	return line
}
