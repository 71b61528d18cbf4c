package deliberatic_test

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// A refusal's code and data are stored, so the advice must not add to them.
func TestAConstitutionWithAFieldOfALaterVersionIsRefusedWithThatVersion(t *testing.T) {
	for _, c := range []struct {
		version             uint64
		field, value, since string
	}{
		{1, "influence", "one-vote", "3"},
		{2, "influence", "one-vote", "3"},
		{2, "elo", "literal", "4"},
		{3, "elo", "literal", "4"},
		{3, "quorum", "{}", "4"},
		{3, "electorate", "domain", "4"},
	} {
		r := newRig(t)
		r.Version = c.version
		_, err := r.Do("op", deliberatic.KindRatify, obj{"text": "name: e\nversion: 1\n" + c.field + ": " + c.value})
		fix := "leave " + c.field + " out, or upgrade the cluster to state-machine version " + c.since
		want := machine.Refuse(machine.CodeMalformed, fix, "line 3, column 1: there is no member %q here", c.field).
			With("line", 3).With("column", 1)
		if !reflect.DeepEqual(err, want) {
			t.Errorf("version %d refuses %s with %#v", c.version, c.field, err)
		}
	}
}
