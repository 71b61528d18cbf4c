package toolcall

import (
	"slices"
	"strings"
)

// Equal reports whether two scopes are written alike.
func (s Scope) Equal(o Scope) bool {
	return s.Prefix == o.Prefix && s.Named == o.Named && slices.Equal(s.Words, o.Words) && slices.Equal(s.Paths, o.Paths)
}

// Contains reports whether the scope covers every call that inner covers.
func (s Scope) Contains(inner Scope) bool {
	shortest := inner
	shortest.Prefix = false
	return s.Equal(inner) || (s.Prefix || !inner.Prefix) && s.Covers(shortest)
}

// Within reports whether each of the inner scopes lies within one of the outer ones.
func Within(inner, outer []Scope) bool {
	return !slices.ContainsFunc(inner, func(in Scope) bool {
		return !slices.ContainsFunc(outer, func(out Scope) bool { return out.Contains(in) })
	})
}

// Intersect returns scopes that cover only what both a and b cover. They cover all of that, unless
// it takes more than [MaxScopes] scopes or [MaxPaths] paths.
func Intersect(a, b []Scope) (both []Scope) {
	for _, x := range a {
		for _, y := range b {
			if shared, ok := x.intersect(y); ok {
				both = withScope(both, shared)
			}
		}
	}
	return both
}

func (s Scope) intersect(o Scope) (shared Scope, ok bool) {
	switch {
	case s.Contains(o):
		return o, true
	case o.Contains(s):
		return s, true
	}
	shared, other := s.withoutPaths(), o.withoutPaths()
	if shared.Contains(other) {
		shared = other
	} else if !other.Contains(shared) {
		return Scope{}, false
	}
	for _, path := range slices.Concat(s.Paths, o.Paths) {
		if s.reaches(path) && o.reaches(path) && !shared.reaches(path) && len(shared.Paths) < MaxPaths {
			shared.Paths = append(shared.Paths, path)
		}
	}
	return shared, len(shared.Paths) > 0
}

func (s Scope) withoutPaths() Scope {
	s.Paths = nil
	return s
}

// withScope adds a scope to a list in which none contains another, if there is room.
func withScope(list []Scope, s Scope) []Scope {
	if Within([]Scope{s}, list) {
		return list
	}
	if list = slices.DeleteFunc(list, s.Contains); len(list) < MaxScopes {
		list = append(list, s)
	}
	return list
}

// The kinds of a [Narrowing].
const (
	Similar = "similar"
	Exact   = "exact"
)

// Narrowing is a part of an offer that an approver may accept in its place.
type Narrowing struct {
	Kind   string  `json:"kind" enum:"similar,exact" doc:"similar: the call's own commands, with more of their words fixed. exact: only the call's own words and paths."`
	Scopes []Scope `json:"scopes"`
}

// Narrowings proposes what lies between the parts of a call and the scopes that it offers, the
// widest first. Each is narrower than the one before it.
func Narrowings(parts, offered []Scope) (found []Narrowing) {
	var similar, exact []Scope
	for _, part := range parts {
		if at := slices.IndexFunc(offered, func(s Scope) bool { return s.Covers(part) }); at >= 0 {
			similar, exact = withScope(similar, offered[at].toward(part)), withScope(exact, part)
		}
	}
	if !Within(offered, similar) && !Within(similar, exact) {
		found = append(found, Narrowing{Similar, similar})
	}
	if len(exact) > 0 && !Within(offered, exact) {
		found = append(found, Narrowing{Exact, exact})
	}
	return found
}

// toward lengthens a prefix with the words of a part that it covers. It stops before free text, such
// as a commit message, which no later call repeats, and does not end with an option.
func (s Scope) toward(part Scope) Scope {
	for n := len(s.Words); n < len(part.Words) && !strings.ContainsAny(part.Words[n], " \t\n"); n++ {
		if !strings.HasPrefix(part.Words[n], "-") {
			s.Words = part.Words[:n+1]
		}
	}
	return s
}
