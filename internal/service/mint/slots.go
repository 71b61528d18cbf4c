package mint

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
)

// Free lists the slots that can be held beside some holds: none once the limit is reached.
func Free(config mintconfig.Config, holds []Hold) []mintconfig.Window {
	return slices.DeleteFunc(config.Slots(), func(slot mintconfig.Window) bool { return len(holds) >= config.Limit || taken(holds, slot) })
}

func taken(holds []Hold, slot mintconfig.Window) bool {
	return slices.ContainsFunc(holds, func(h Hold) bool { return h.Window == slot })
}

// Dated is a slot on one day.
type Dated struct {
	Slot        mintconfig.Window
	From, Until time.Time
}

// On lists the slots of one day, in the time zone of day, that lie within a need's window and have not begun.
func On(day time.Time, slots []mintconfig.Window, window coalition.Window, now time.Time) (all []Dated) {
	from, err1 := coalition.ParseTime(window.Start)
	until, err2 := coalition.ParseTime(window.End)
	at := func(minute int) time.Time {
		return time.Date(day.Year(), day.Month(), day.Day(), 0, minute, 0, 0, day.Location())
	}
	for _, slot := range slots {
		if d := (Dated{slot, at(slot.Start), at(slot.End)}); err1 == nil && err2 == nil && !d.From.Before(from) && !d.From.Before(now) && !d.Until.After(until) {
			all = append(all, d)
		}
	}
	return all
}

// Upcoming is [On] for the first two days that are left of a need's window, in the time zone of now.
func Upcoming(slots []mintconfig.Window, window coalition.Window, now time.Time) []Dated {
	day := now
	if from, err := coalition.ParseTime(window.Start); err == nil && from.After(now) {
		day = from.In(now.Location())
	}
	next := time.Date(day.Year(), day.Month(), day.Day()+1, 12, 0, 0, 0, day.Location())
	return append(On(day, slots, window, now), On(next, slots, window, now)...)
}
