package mint

import (
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

const day = mintconfig.Day

// Span is what one hold takes, on the resource's clock. With a date it is one or more slots, and its end
// counts on past midnight. Without a date it is one slot on every day.
type Span struct {
	Date string `json:"date,omitempty"`
	mintconfig.Window
}

func parseDate(text string) (time.Time, error) {
	date, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return date, machine.Refuse(machine.CodeMalformed, "write it like 2030-01-15", "%.32q is not a date", text)
	}
	return date, nil
}

// ParseSpan reads a date, a time, or both. The time is 09:00 or 09:00-11:00, and an end that is not after the
// start is on the next day. Without an end, End equals Start. timed reports whether there is a time.
func ParseSpan(text string) (s Span, timed bool, err error) {
	hours := strings.TrimSpace(strings.NewReplacer("T", " ", "–", "-").Replace(text))
	if first, rest, _ := strings.Cut(hours, " "); !strings.Contains(first, ":") {
		s.Date, hours = first, rest
		if _, err := parseDate(first); err != nil || hours == "" {
			return s, false, err
		}
	}
	from, until, ranged := strings.Cut(hours, "-")
	if !ranged {
		until = from
	}
	start, startOK := mintconfig.ParseClock(from)
	end, endOK := mintconfig.ParseClock(until)
	if !startOK || !endOK || start == day || strings.Count(from, ":") > 1 { // 14:00:00-05:00 has an offset, not an end
		return s, false, machine.Refuse(machine.CodeMalformed,
			"write it like 14:00 or 14:00-16:00, on the resource's clock", "%.32q is not a time", hours)
	}
	if ranged && end <= start {
		end += day
	}
	s.Start, s.End = start, end
	return s, true, nil
}

// Clock writes a slot as 09:00-10:00.
func Clock(w mintconfig.Window) string {
	return fmt.Sprintf("%02d:%02d-%02d:%02d", w.Start/60, w.Start%60, w.End/60, w.End%60)
}

// Label writes a span with its date.
func (s Span) Label() string {
	const layout = "2006-01-02 15:04"
	switch {
	case s.Date == "":
		return "every day " + Clock(s.Window)
	case s.End <= day:
		return s.Date + " " + Clock(s.Window)
	}
	return s.wall(s.Start).Format(layout) + " to " + s.wall(s.End).Format(layout)
}

// wall is what the resource's clock shows some minutes after the midnight of the span's date, as a time in UTC.
func (s Span) wall(minute int) time.Time {
	date, _ := parseDate(s.Date) // checked where it entered
	return date.Add(time.Duration(minute) * time.Minute)
}

func (s Span) overlaps(o Span) bool {
	if s.Date != "" && o.Date != "" {
		if s.End <= day && o.End <= day { // the usual case, without reading the dates
			return s.Date == o.Date && s.Start < o.End && o.Start < s.End
		}
		return s.wall(s.Start).Before(o.wall(o.End)) && o.wall(o.Start).Before(s.wall(s.End))
	}
	if s.Date != "" {
		s, o = o, s
	}
	if s.End <= o.Start { // s is daily, and next comes on the following day
		return s.Start+day < o.End
	}
	return s.Start < o.End
}

// Dated is a span with the moments at which it begins and ends.
type Dated struct {
	Span
	From, Until time.Time
}

// Minutes is how long it really lasts, also when the clocks change.
func (d Dated) Minutes() uint64 { return uint64(max(0, d.Until.Sub(d.From)/time.Minute)) }

// reaches is the first moment at which a zone's clock shows wall or later. Unlike time.Date it is defined for
// times that are skipped or repeated, so neighbouring slots neither overlap nor leave a gap.
func reaches(wall time.Time, zone *time.Location) time.Time {
	since := wall.Add(-24 * time.Hour).In(zone)
	for {
		_, offset := since.Zone()
		_, change := since.ZoneBounds()
		at := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		switch {
		case at.Before(since):
			return since
		case at.Before(change) || !change.After(since):
			return at
		}
		since = change
	}
}
