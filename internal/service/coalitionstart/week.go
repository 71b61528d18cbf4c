package coalitionstart

import (
	"slices"
	"time"
)

var (
	weekOf = pattern(`(?:\bsome ?time )?(?:\b(?:in|during|on) )?(?:\b(?:the|der|la|de|nella) )?` +
		`\b(?:week (?:of|from|beginning|starting|commencing)|w/c) $`)
	someNextWeek = pattern(`(?:\bsome ?time )?\bnext week\b`)
	// seeksSlot tells a search for a time within a week from something that takes all of it.
	seeksSlot = pattern(`\b(?:some ?time|find an? (?:time|day|date)|` + appointment + `|` + length + `)\b`)
)

// weekIn reads "sometime in the week of 15 March" as that week's working days, to choose from.
func weekIn(text string, dates []date, now time.Time) (s series, ok bool) {
	var within time.Time
	if len(dates) == 1 {
		if m := weekOf.FindStringIndex(text[:dates[0].from]); m != nil && !dates[0].noon.IsZero() {
			// A week that is named by its Sunday is the one that follows.
			s.extent, within = extent{m[0], dates[0].to}, dates[0].noon
		}
	} else if m := someNextWeek.FindStringIndex(text); m != nil && len(dates) == 0 {
		s.extent, within = extent{m[0], m[1]}, nextMonday(now)
	}
	if within.IsZero() || !seeksSlot.MatchString(text) || negated(text, s.extent) || notTheEvent.MatchString(text[:s.from]) {
		return s, false
	}
	for d := time.Monday; d <= time.Friday; d++ {
		s.days = append(s.days, date{extent: s.extent, noon: within.AddDate(0, 0, int(d-within.Weekday()))})
	}
	s.days = slices.DeleteFunc(s.days, func(d date) bool { return d.noon.Before(now) })
	s.choice = true
	return s, len(s.days) > 0
}

func nextMonday(now time.Time) time.Time { return noonOf(now).AddDate(0, 0, 7-int(now.Weekday()+6)%7) }

func noonOf(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, t.Location())
}
