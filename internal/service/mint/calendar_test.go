package mint

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/machine"
)

const hall = `{"template":"resource","name":"Hall","time_zone":"Europe/Berlin","duration":60,"limit":4,
	"windows":[{"start":"09:00","end":"12:00"},{"start":"13:00","end":"05:00"}]}`

func span(text string) Span {
	s, _, err := ParseSpan(text)
	return must(s, err)
}

func TestAnEventIsCoveredByWholeSlotsOnTheResourcesClock(t *testing.T) {
	t.Parallel()
	thing, _ := minted(t, hall)
	at := func(text string) time.Time { return must(time.Parse("2006-01-02T15:04Z07", text)) }
	for _, c := range []struct {
		name, from, until, want string
		minutes                 uint64
	}{
		{"two slots", "2030-01-08T14:00+01", "2030-01-08T16:00+01", "2030-01-08 14:00-16:00", 120},
		{"off the grid", "2030-01-08T14:30+01", "2030-01-08T15:10+01", "2030-01-08 14:00-16:00", 120},
		{"no end", "2030-01-08T14:00+01", "2030-01-08T14:00+01", "2030-01-08 14:00-15:00", 60},
		{"another zone's date", "2030-07-08T19:00-05", "2030-07-08T20:00-05", "2030-07-09 02:00-03:00", 60},
		{"a leap year's end", "2040-12-31T22:00+01", "2041-01-01T02:00+01", "2040-12-31 22:00 to 2041-01-01 02:00", 240},
		{"a skipped hour", "2030-03-31T01:00+01", "2030-03-31T04:00+02", "2030-03-31 01:00-04:00", 120},
		{"a repeated hour", "2030-10-27T02:30+02", "2030-10-27T02:15+01", "2030-10-27 02:00-03:00", 120},
		{"before opening", "2030-01-08T08:59+01", "2030-01-08T10:00+01", "", 0},
		{"past closing", "2030-01-08T11:00+01", "2030-01-08T12:01+01", "", 0},
		{"across a break", "2030-01-08T11:00+01", "2030-01-08T14:00+01", "", 0},
	} {
		got, open := thing.Calendar(nil).Cover(at(c.from), at(c.until))
		if open != (c.want != "") || open && (got.Label() != c.want || got.Minutes() != c.minutes) {
			t.Errorf("%s: %s, %d minutes, open: %v", c.name, got.Label(), got.Minutes(), open)
		}
	}
}

func TestAHoldBlocksOnlyItsOwnTimeAndCountsUntilItIsOver(t *testing.T) {
	t.Parallel()
	s := seat(t, hall)
	for _, c := range [][2]string{
		{"2030-01-08 14:00-15:00", ""},
		{"2030-01-08 13:00-16:00", "taken. Free on 2030-01-08: 00:00-05:00, 09:00-12:00, 13:00-14:00, 15:00-24:00"},
		{"2030-01-09 14:00-02:00", ""},
		{"2030-01-10 01:00-02:00", "taken"},
		{"01:00-02:00", "taken"},
		{"02:00-03:00", ""},
		{"2030-02-01 23:00-03:00", "taken"},
		{"09:00-11:00", "needs a date"},
		{"2030-01-04 14:00-15:00", "passed"},
		{"2030-01-11 11:00-14:00", "opening hours"},
		{"2030-01-08 15:00-16:00", ""},
		{"2030-01-12 14:00-15:00", "limit"},
	} {
		_, err := s.client.Hold(t.Context(), span(c[0]), nil)
		if (err == nil) != (c[1] == "") || err != nil && !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: %v, want %q", c[0], err, c[1])
		}
	}
	s.thing.now = func() time.Time { return time.Date(2030, 1, 8, 14, 0, 0, 0, time.UTC) }
	must(s.client.Hold(t.Context(), span("2030-01-12 14:00-15:00"), nil))
	if _, err := s.client.Hold(t.Context(), Span{Date: "2030-02-30"}, nil); code(err) != machine.CodeMalformed {
		t.Errorf("a date that does not exist: %v", err)
	}
}

func TestPrerequisitesAreSignedForOneDate(t *testing.T) {
	t.Parallel()
	s := seat(t, strings.Replace(hall, `"limit"`, `"prerequisites":["key"],"limit"`, 1))
	_, err := s.client.Hold(t.Context(), span("2030-01-08 14:00-15:00"), func(ctx context.Context, o Operation) (string, error) {
		delete(o.Arguments, "date")
		return s.Ask(ctx, o)
	})
	if code(err) != CodeUnsigned {
		t.Error(err)
	}
}

func TestASeatHoldsAllOfAnEventOrSaysWhatIsFree(t *testing.T) {
	t.Parallel()
	s := seat(t, strings.Replace(rig, `"limit":2`, `"limit":3`, 1))
	need := func(from, until, want, said string) {
		t.Helper()
		s.task.NeedID = from + s.Book
		s.task.Window = coalition.Window{Start: "2030-01-" + from + ":00Z", End: "2030-01-" + until + ":00Z"}
		s.step(lifecycle.StatusOpen, "", want)
		if got := s.sent[len(s.sent)-1].(coalition.Observe).Content; !strings.Contains(got, said) {
			t.Errorf("the seat says %q, want %q", got, said)
		}
	}
	const held = ", held 10:00-12:00"
	need("08T11:00", "08T13:00", "mint_no_slot, Observe", "Free on 2030-01-08: 09:00-12:00")
	s.step(lifecycle.StatusOpen, "", CodeNoSlot)
	need("08T10:00", "08T12:00", "Offer, Observe"+held, "Tue 8 Jan 2030, 10:00 UTC to Tue 8 Jan 2030, 12:00 UTC")
	need("09T10:00", "09T12:00", "Offer, Observe"+held+held, "Wed 9 Jan")
	need("09T09:00", "09T11:00", "mint_no_slot, Observe"+held+held, "Free on 2030-01-09: 09:00-10:00")
	s.Book = BookSlot
	need("09T09:00", "09T11:00", "Offer, Observe"+held+held+", held 09:00-10:00", "10:00 UTC, which is only part of")
}

func TestADeviceRipplesAtEitherBound(t *testing.T) {
	t.Parallel()
	s := seat(t, strings.Replace(rack, `"threshold":30`, `"lower_threshold":-25,"threshold":-15`, 1))
	for _, c := range []struct {
		value float64
		alarm string
	}{{-25, ""}, {-26, "-26 C, below its threshold of -25"}, {-27, ""}, {-5, "-5 C, above its threshold of -15"}} {
		must(0, s.thing.Record(map[string]float64{"temp": c.value}))
		if c.alarm == "" {
			s.step(lifecycle.StatusCommitted, "p1", "Observe")
			continue
		}
		s.step(lifecycle.StatusCommitted, "p1", "Observe, Ripple")
		if got := s.sent[1].(coalition.Ripple).Change; got != "Rack: temp is "+c.alarm {
			t.Error(got)
		}
	}
}

func FuzzParseSpan(f *testing.F) {
	for _, text := range []string{"9:00", "2030-01-08", "2030-01-08T22:00-02:00", "24:00-00:00", ""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, timed, err := ParseSpan(text)
		if err == nil && (s.Start >= day || s.End < s.Start || s.End > s.Start+day || !timed && s.Date == "") {
			t.Errorf("%q is %+v", text, s)
		}
	})
}
