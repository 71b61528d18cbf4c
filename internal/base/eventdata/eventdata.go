// Package eventdata lists the Go type of the data of each event that programs get typed. The SDKs' types are
// generated from it. A machine declares either all its events or none, and package machinetest checks that.
package eventdata

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// declared is written only while packages are initialized.
var declared = map[string]reflect.Type{}

// Declare says that the data of these events are a T, or a pointer to one. Call it from an init function.
func Declare[T any](events ...string) {
	for _, event := range events {
		declared[event] = reflect.TypeFor[T]()
	}
}

// Events lists the declared events in order.
func Events() []string { return slices.Sorted(maps.Keys(declared)) }

// Of is the type of an event's data; nil if it is not declared.
func Of(event string) reflect.Type { return declared[event] }

// Covers reports whether a machine declares its events.
func Covers(machine string) bool {
	return slices.ContainsFunc(Events(), func(event string) bool { return strings.HasPrefix(event, machine+".") })
}

// Check returns an error if an event differs from what its machine has declared.
func Check(event string, data any) error {
	want, got := Of(event), reflect.TypeOf(data)
	if want != nil && (got == want || got == reflect.PointerTo(want)) {
		return nil
	}
	if machine, _, _ := strings.Cut(event, "."); !Covers(machine) {
		return nil
	}
	return fmt.Errorf("%s has data of type %v; say so with eventdata.Declare, and regenerate the SDKs", event, got)
}
