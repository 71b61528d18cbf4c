package coalitioncmd

import (
	"testing"

	"github.com/deliberd/deliberd/coalition"
)

func TestANeedsWindowComesFromItsFlagsItsSentenceOrTheDeadline(t *testing.T) {
	t.Parallel()
	const early, late, deadline = "2037-01-08T17:00:00Z", "2037-01-08T20:00:00+01:00", "2038-01-01T00:00:00Z"
	for _, c := range []struct {
		sentence, from, until, deadline string
		want                            coalition.Window // empty: refused
	}{
		{"cook on Friday", early, late, deadline, coalition.Window{Start: early, End: late}},
		{"cook", early, "", deadline, coalition.Window{Start: early, End: deadline}},
		{"cook", early, "", "", coalition.Window{Start: early, End: "2037-01-09T17:00:00Z"}},
		{"cook tomorrow", early, "", deadline, coalition.Window{}},
		{"cook", late, early, deadline, coalition.Window{}},
		{"cook", "", "soon", deadline, coalition.Window{}},
	} {
		got, err := needWindow(c.sentence, c.from, c.until, func() (string, error) { return c.deadline, nil })
		if (err != nil) != (c.want == coalition.Window{}) || err == nil && got != c.want {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}
