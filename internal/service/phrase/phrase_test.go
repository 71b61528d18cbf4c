package phrase

import "testing"

func TestAPeriodKeepsItsAuthorsDaysAndOffsets(t *testing.T) {
	const start = "2027-03-27T00:30:00+01:00"
	for _, c := range []struct {
		end    string
		allDay bool
		want   string
	}{
		{start, false, "Sat 27 Mar 2027, 00:30 UTC+01:00"},
		{start, true, "Sat 27 Mar 2027"},
		{"2027-03-27T02:00:00+01:00", false, "Sat 27 Mar 2027, 00:30 to 02:00 UTC+01:00"},
		{"2027-03-27T02:00:00Z", false, "Sat 27 Mar 2027, 00:30 UTC+01:00 to Sat 27 Mar 2027, 02:00 UTC"},
		{"2027-03-28T23:59:59+02:00", true, "Sat 27 Mar 2027 to Sun 28 Mar 2027"},
		{"soon\n", false, `"` + start + `" to "soon\n"`},
	} {
		if got := Period(start, c.end, c.allDay); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
