package schema

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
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
	for _, rule := range rules {
		if err := c.dropLater(rule, "atLeastOne"); err != nil {
			return nil, nil, err
		}
	}
	return known, rules, err
}

// later takes a tag that names a version, and reports whether that is above the compiler's.
func (c compiler) later(rules tags, name string) (bool, error) {
	since, err := rules.count(name, 0)
	return c.version != 0 && uint64(since) > c.version, err
}

// dropLater takes the tag NAMESince, and removes the values of later versions from the list in the tag NAME.
func (c compiler) dropLater(rules tags, name string) error {
	since := name + "Since"
	added, err := rules.list(since)
	for _, item := range added {
		value, version, _ := strings.Cut(item, "=")
		later, err := c.later(tags{since: version}, since)
		if err != nil {
			return err
		}
		if later {
			rules[name] = strings.Join(slices.DeleteFunc(strings.Split(rules[name], ","), func(v string) bool { return v == value }), ",")
		}
	}
	return err
}

// restoreEarlier takes each tag NAMEBefore, and puts its value in the place of NAME for the versions before it.
func (c compiler) restoreEarlier(rules tags) error {
	for _, tag := range slices.Sorted(maps.Keys(rules)) {
		name, found := strings.CutSuffix(tag, "Before")
		if !found {
			continue
		}
		written, _ := rules.take(tag)
		version, value, _ := strings.Cut(written, ":")
		later, err := c.later(tags{tag: version}, tag)
		switch {
		case err != nil:
			return err
		case later && value == "":
			delete(rules, name)
		case later:
			rules[name] = value
		}
	}
	return nil
}
