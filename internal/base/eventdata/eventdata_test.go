package eventdata

import "testing"

func TestAMachineThatDeclaresAnEventMustDeclareEachWithItsType(t *testing.T) {
	Declare[int]("counter.added")
	for _, c := range []struct {
		event string
		data  any
		ok    bool
	}{
		{"counter.added", 1, true},
		{"counter.added", new(1), true},
		{"counter.added", "1", false},
		{"counter.removed", 1, false},
		{"counters.removed", 1, true},
	} {
		if err := Check(c.event, c.data); (err == nil) != c.ok {
			t.Errorf("%s with %T: %v", c.event, c.data, err)
		}
	}
}
