package coalitionstart

import (
	"cmp"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Time is when an event takes place, in RFC 3339 with its author's offset.
type Time struct {
	Start  string `json:"start"`
	End    string `json:"end,omitempty"`     // only if somebody gave one
	AllDay bool   `json:"all_day,omitempty"` // Start is at 00:00:00, and End, for several days, at 23:59:59
	Zone   string `json:"zone,omitempty"`    // the IANA name of the zone in which it takes place
}

// zoneNamed is nil unless the name is one of IANA's.
func zoneNamed(name string) *time.Location {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || zone == time.Local {
		return nil
	}
	return zone
}

// newTime takes an end that equals the start for none.
func newTime(start, end time.Time, allDay bool) Time {
	if allDay {
		start, end = dayStart(start), dayEnd(end)
		if start.Format(time.DateOnly) == end.Format(time.DateOnly) {
			end = start
		}
	}
	t := Time{Start: start.Format(time.RFC3339), AllDay: allDay}
	if end.Unix() != start.Unix() {
		t.End = end.Format(time.RFC3339)
	}
	return t
}

func dayStart(t time.Time) time.Time {
	at := time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
	if at.Day() != t.Day() { // the clocks skip this midnight
		_, offset := at.Zone()
		return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.FixedZone("", offset))
	}
	return at
}

func dayEnd(t time.Time) time.Time { return endOf(t.Year(), int(t.Month()), t.Day(), t) }

// parse keeps the offset as written, whatever the node's own zone.
func parse(text string) (time.Time, error) {
	if _, err := coalition.ParseTime(text); err != nil {
		return time.Time{}, err
	}
	return time.ParseInLocation(time.RFC3339, text, time.UTC)
}

func (t Time) starts() time.Time {
	at, _ := parse(t.Start) // CheckTimes refuses what does not parse
	return at
}

// Ends is the last moment that a checked time is known to cover: its end, the end of its day, or else its start.
func (t Time) Ends() time.Time {
	at, _ := parse(cmp.Or(t.End, t.Start))
	if t.AllDay {
		return dayEnd(at)
	}
	return at
}

// CheckTimes returns the times in their normal form, sorted and distinct. It refuses one that
// has passed or ends more than 366 days from now. Nil stays nil, and empty stays empty.
func CheckTimes(times []Time, now time.Time) ([]Time, error) {
	if len(times) > MaxTimes {
		return nil, machine.Refuse(machine.CodeMalformed, "remove some", "there can be at most %d times to choose from", MaxTimes)
	}
	times = slices.Clone(times)
	for i, t := range times {
		start, badStart := parse(t.Start)
		end, badEnd := parse(cmp.Or(t.End, t.Start))
		zone := zoneNamed(t.Zone)
		if zone != nil && !t.AllDay { // clients that know no zones show the offset
			start, end = start.In(zone), end.In(zone)
		}
		times[i] = newTime(start, end, t.AllDay)
		times[i].Zone = t.Zone
		switch ends := times[i].Ends(); {
		case badStart != nil || badEnd != nil:
			return nil, machine.Refuse(machine.CodeMalformed, "write it like 2030-01-05T18:00:00+01:00", "the start or end of time %d is not an RFC 3339 time", i+1)
		case t.Zone != "" && zone == nil:
			return nil, machine.Refuse(machine.CodeMalformed, "choose another, such as Europe/Lisbon",
				"the time zone %.64q is unknown", t.Zone)
		case end.Before(start) || ends.Before(times[i].starts()):
			return nil, machine.Refuse(machine.CodeMalformed, "give a later end, or none", "time %d ends before it starts", i+1)
		case !ends.After(now):
			return nil, machine.Refuse(machine.CodeMalformed, "choose a later one", "time %d has passed", i+1)
		case ends.Sub(now) > maxLife || now.Sub(start) > maxLife:
			return nil, machine.Refuse(machine.CodeMalformed, "check its year", "time %d is more than 366 days away", i+1)
		}
	}
	order := func(a, b Time) int { return cmp.Or(a.starts().Compare(b.starts()), a.Ends().Compare(b.Ends())) }
	slices.SortStableFunc(times, order)
	return slices.CompactFunc(times, func(a, b Time) bool { return order(a, b) == 0 }), nil
}
