package mintconfig

import (
	"encoding/json"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var clock = lazyregexp.New(`^ *([0-9]{1,2}):([0-5][0-9])(?::00)? *$`)

// ParseClock reads a time of day from 0:00 to 24:00 as minutes from midnight.
func ParseClock(text string) (minute int, ok bool) {
	m := clock.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	hours, _ := strconv.Atoi(m[1]) // both are digits
	minutes, _ := strconv.Atoi(m[2])
	minute = 60*hours + minutes
	return minute, minute <= Day
}

// Written is a [Config] as people write it: the ends of a window may be times such as "09:00".
// Only the Config is stored and hashed, so the spelling does not affect an approval.
type Written struct {
	Template        string          `json:"template"`
	Name            string          `json:"name"`
	Windows         []writtenWindow `json:"windows,omitzero"`
	TimeZone        string          `json:"time_zone,omitzero"`
	Duration        int             `json:"duration,omitzero"`
	Limit           int             `json:"limit,omitzero"`
	Prerequisites   []string        `json:"prerequisites,omitzero"`
	Fields          []Field         `json:"fields,omitzero"`
	IntervalSeconds int             `json:"interval_seconds,omitzero"`
}

type writtenWindow struct {
	Start json.RawMessage `json:"start"`
	End   json.RawMessage `json:"end"`
}

// config splits hours that pass midnight, such as "20:00" to "02:00", into two windows.
func (w Written) config() (Config, []Problem) {
	c := Config{w.Template, w.Name, nil, w.TimeZone, w.Duration, w.Limit, w.Prerequisites, w.Fields, w.IntervalSeconds}
	if w.Windows != nil {
		c.Windows = []Window{}
	}
	var r report
	var mornings []Window // go last, so that problems name the windows as they are written
	for i, hours := range w.Windows {
		at := "windows." + strconv.Itoa(i)
		start, _ := r.minute(at+".start", hours.Start)
		end, isClock := r.minute(at+".end", hours.End)
		if isClock && 0 < end && end < start {
			r.unless(c.Duration < 1 || (Day-start)%c.Duration == 0, at,
				"passes midnight, so one of its slots of %d minutes must end at midnight", c.Duration)
			mornings = append(mornings, Window{0, end})
			end = Day
		} else if isClock && end == 0 {
			end = Day
		}
		c.Windows = append(c.Windows, Window{start, end})
	}
	c.Windows = append(c.Windows, mornings...)
	return c, r
}

func (r *report) minute(at string, value json.RawMessage) (minute int, isClock bool) {
	if value == nil || json.Unmarshal(value, &minute) == nil {
		return minute, false
	}
	var text string
	if json.Unmarshal(value, &text) == nil {
		minute, isClock = ParseClock(text)
	}
	r.unless(isClock, at, `must be a time from "00:00" to "24:00", or a whole number of minutes from midnight`)
	return minute, isClock
}
