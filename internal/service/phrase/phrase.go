// Package phrase words the times and costs of a Coalition for the people who consent to them.
package phrase

import (
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

const (
	dayLayout   = "Mon 2 Jan 2006"
	clockLayout = "15:04"
)

// Instant words an RFC 3339 time, at its own offset.
func Instant(at string) string { return Period(at, at, false) }

// Period words two RFC 3339 times, at their own offsets. If one is malformed, both are quoted.
func Period(start, end string, allDay bool) string {
	from, startErr := time.Parse(time.RFC3339, start)
	to, endErr := time.Parse(time.RFC3339, end)
	if startErr != nil || endErr != nil {
		return fmt.Sprintf("%q to %q", start, end)
	}
	firstDay, lastDay := from.Format(dayLayout), to.Format(dayLayout)
	begins := firstDay + ", " + from.Format(clockLayout)
	ends := to.Format(clockLayout) + zone(to)
	switch {
	case allDay && firstDay == lastDay:
		return firstDay
	case allDay:
		return firstDay + " to " + lastDay
	case from.Equal(to):
		return begins + zone(from)
	case firstDay == lastDay && zone(from) == zone(to):
		return begins + " to " + ends
	}
	return begins + zone(from) + " to " + lastDay + ", " + ends
}

func zone(t time.Time) string { return " UTC" + strings.TrimPrefix(t.Format("Z07:00"), "Z") }

// Cost words an offer's cost. It leaves out amounts of zero, which mean that none was given.
func Cost(c coalition.Cost) string {
	var parts []string
	if c.Minutes > 0 {
		parts = append(parts, fmt.Sprintf("%d min", c.Minutes))
	}
	if c.Money > 0 {
		parts = append(parts, fmt.Sprintf("%d in cents or other minor units", c.Money))
	}
	return strings.Join(append(parts, c.Effort+" effort"), ", ")
}
