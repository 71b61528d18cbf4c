package releases_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// moving lists the fields, as METHOD.PATH without array indexes, that must still be
// there but may have another value, because they describe the build or the moment.
var moving = map[string]bool{
	"event.finality":                    true, // what was known when the event was sent
	"membership.members.fsm_version":    true, // raised as the nodes start
	"membership.members.members.speaks": true,
	"bounce.get.events_after":           true, // of an open run: the end of the log
	"registry.get.account.at_ms":        true, // a quota's account drains with time
	"registry.get.account.used.actions": true,
	"registry.get.account.used.bytes":   true,
	"agent.inbox.asks.body_schema":      true, // the build's, not stored; package surface guards it
	"agent.inbox.version":               true, // a hash that covers the schemas
}

// compare reports where a result differs from the recorded one.
func (f *fixture) compare(what, method string, got, want json.RawMessage) {
	f.t.Helper()
	if found := differences(method, decode(f.t, got), decode(f.t, want)); len(found) > 0 {
		f.t.Errorf("%s:\n\t%s", what, strings.Join(found, "\n\t"))
	}
}

// decode keeps the digits of numbers.
func decode(t *testing.T, text []byte) (value any) {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&value); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return value
}

// differences lists what got lacks or has changed. Objects may have gained fields.
func differences(path string, got, want any) (found []string) {
	if moving[path] {
		return nil
	}
	switch want := want.(type) {
	case object:
		got, ok := got.(object)
		if !ok {
			break
		}
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if value, ok := got[name]; ok {
				found = append(found, differences(path+"."+name, value, want[name])...)
			} else {
				found = append(found, fmt.Sprintf("%s.%s is missing, want %v", path, name, want[name]))
			}
		}
		return found
	case []any:
		got, ok := got.([]any)
		if !ok || len(got) != len(want) {
			break
		}
		for i := range want {
			found = append(found, differences(path, got[i], want[i])...)
		}
		return found
	default:
		if got == want {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s is %v, want %v", path, got, want)}
}

func TestOnlyNewFieldsAreNoDifference(t *testing.T) {
	t.Parallel()
	const recorded = `{"a":[{"b":1}],"c":null}`
	for today, want := range map[string]int{
		recorded:                              0,
		`{"a":[{"b":1,"new":2}],"c":null}`:    0,
		`{"a":[{"B":1}],"c":null}`:            1,
		`{"a":[{"b":"1"}],"c":null}`:          1,
		`{"a":[{"b":1},{"b":1}],"c":null}`:    1,
		`{"a":{"b":1},"c":[]}`:                2,
		`{"a":[{"b":1.0000000000000000001}]}`: 2,
	} {
		if got := differences("m", decode(t, []byte(today)), decode(t, []byte(recorded))); len(got) != want {
			t.Errorf("%s against %s: got %q, want %d differences", today, recorded, got, want)
		}
	}
}
