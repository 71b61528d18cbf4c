package schema

import (
	"cmp"
	"reflect"
	"sync"
)

var versions sync.Map // version -> *sync.Map: reflect.Type -> *Schema

// InVersion is [In] as a version of the state machine has it: without the members that later
// versions introduced. It therefore refuses a text exactly as that version's release does.
func InVersion(t reflect.Type, version uint64) (*Schema, error) {
	all, ok := versions.Load(version)
	if !ok {
		all, _ = versions.LoadOrStore(version, new(sync.Map))
	}
	return cached(all.(*sync.Map), t, compiler{version: version})
}

// members is membersOf without the members of later versions.
func (c compiler) members(t reflect.Type) (known []member, rules []tags, err error) {
	all, rules, err := membersOf(t)
	for _, m := range all {
		later, err := c.later(tags{"since": cmp.Or(m.field.Tag.Get("since"), "0")}, "since")
		if err != nil {
			return nil, nil, err
		}
		if !later {
			known = append(known, m)
		}
	}
	return known, rules, err
}

// later takes a tag that names a version, and reports whether that is above the compiler's.
func (c compiler) later(rules tags, name string) (bool, error) {
	since, err := rules.count(name, 0)
	return c.version != 0 && uint64(since) > c.version, err
}
