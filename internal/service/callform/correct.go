package callform

// Whoever corrects a request's arguments need not be the program that has made it. The correction therefore keeps what
// that program has hidden, and what it has named.

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/secret"
)

// naming are the fields in which the other SDKs say whose call it is.
var naming = []string{"$function", "$self", "$context", "$thread"}

// CorrectedBy returns next, a form that [Describe] has made with these secrets, as the correction of f.
func (f Form) CorrectedBy(key secret.Key, next Form, secrets []string) (Form, error) {
	still := next.secretNames()
	exposed := slices.DeleteFunc(f.secretNames(), func(name string) bool { return slices.Contains(still, name) })
	next, err := hide(key, next.Call, next.real, append(exposed, secrets...))
	if err != nil {
		return next, err
	}
	for _, field := range naming {
		if shown, ok := f.Shown[field]; ok {
			next.Shown[field] = shown
		}
	}
	types := f.kinds()
	maps.DeleteFunc(types, func(pointer, _ string) bool {
		field, _, _ := strings.Cut(strings.TrimPrefix(pointer, "/"), "/")
		return !slices.Contains(naming, field)
	})
	if len(types) > 0 {
		next.Shown["$types"] = canon.MustMarshal(types)
	}
	return next, nil
}

// secretNames lists the names under which the program's own arguments have secrets.
func (f Form) secretNames() []string {
	shown, _, _ := Form{Shown: f.Shown}.own()
	return hiddenNames("", shown)
}

func hiddenNames(name string, shown any) (names []string) {
	switch v := shown.(type) {
	case map[string]any:
		for name, field := range v {
			names = append(names, hiddenNames(name, field)...)
		}
	case []any:
		for _, item := range v {
			names = append(names, hiddenNames(name, item)...)
		}
	case string:
		if hidden.MatchString(v) {
			return []string{name}
		}
	}
	return names
}
