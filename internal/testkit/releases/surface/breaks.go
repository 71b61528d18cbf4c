package surface

import (
	"maps"
	"slices"
	"strings"
)

// Breaks lists what a program written against a release would miss today, sorted.
func Breaks(release, today Surface) []string {
	var all []string
	for _, item := range slices.Sorted(maps.Keys(release)) {
		now, ok := today[item]
		if !ok {
			all = append(all, item+": is gone")
			continue
		}
		for _, b := range breaks(release[item], now) {
			all = append(all, item+": "+b)
		}
	}
	return all
}

// breaks compares the facts of one item. Parameters may accept more and require
// less than they did; everything else must still hold as it was.
func breaks(then, now Facts) (found []string) {
	for fact := range then {
		subject, holds, _ := strings.Cut(fact, " ")
		if !now[fact] && !(isParam(subject) && now.accepts(subject, holds)) {
			found = append(found, "lost "+fact)
		}
	}
	for fact := range now {
		subject, holds, _ := strings.Cut(fact, " ")
		if isParam(subject) && holds == required && !then[fact] && then[parent(subject)+" object"] {
			found = append(found, "newly requires "+subject)
		}
	}
	slices.Sort(found)
	return found
}

func isParam(subject string) bool { return strings.HasPrefix(subject, "params") }

func parent(subject string) string { return subject[:max(strings.LastIndexByte(subject, '.'), 0)] }

// jsonTypes together are anything but null, which means an absent parameter.
var jsonTypes = []string{"string", "number", "boolean", "object", "array"}

// accepts reports whether a parameter takes what it took, because it now takes more.
func (f Facts) accepts(subject, took string) bool {
	lacks := func(jsonType string) bool { return !f[subject+" "+jsonType] }
	return took == required || f[subject+" "+anything] || !slices.ContainsFunc(jsonTypes, lacks) ||
		took == "integer" && f[subject+" number"] ||
		strings.HasPrefix(took, `="`) && f[subject+" string"]
}
