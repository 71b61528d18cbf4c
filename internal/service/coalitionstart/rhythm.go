package coalitionstart

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

const defaultOccasions = 6

var (
	namedDays   = pattern(`\b` + anyWeekday + `s?\b`)
	nthDay      = pattern(`\b(` + nth + `) ` + anyWeekday)
	everyN      = pattern(`\bevery (` + number + `)\.? `)
	everySecond = pattern(`\b(?:other|second|2nd|alternate|fortnight|bi-?weekly)|隔`)
	everyMonth  = pattern(`month|月|\b(?:first|1st|third|3rd|fourth|4th|last)\b`)
	everyDay    = pattern(`\b(?:days?|daily|weekdays?|` + dayPart + `s?)\b|[日天]`)
	noRhythm    = pattern(`\b(?:twice|times|recurring|or)\b`)
	lastDate    = pattern(`(?:\b(?:until|till?|to|through|thru|ending)|[-–]) ?(?:the )?$`)
	lasting     = pattern(`\b(?:for (?:the next )?(` + number + `) (day|week|month)s?|(` + number + `) (?:sessions|dates))\b`)
	monthBound  = pattern(`\b(?:(until|till|through)|in|from|starting|during) (?:(?:the )?end of )?(` + month + `)\b(?:$|[^ ]| \D)`)
)

// rhythm is how an event repeats. It has no days while fits is nil.
type rhythm struct {
	first, last time.Time
	occasions   int
	step        int                      // every so many periods
	period      func(day time.Time) int  // numbers the days, weeks or months
	fits        func(day time.Time) bool // picks the days within a period
}

func dayNumber(t time.Time) int {
	return int(time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC).Unix() / 86400)
}

func rhythmOf(text string, said []extent, dates []date, now time.Time) rhythm {
	words := ""
	for _, e := range said {
		words += fold(text[e.from:e.to]) + " "
	}
	r := rhythm{step: 1}
	dated, ok := r.bound(text, dates, now)
	if m := everyN.FindStringSubmatch(words); m != nil {
		r.step = max(1, count(m[1]))
	} else if everySecond.MatchString(words) && !(everyMonth.MatchString(words) && nthDay.MatchString(words)) {
		r.step = 2
	}
	names := namedDays.FindAllString(words, -1)
	daily := names == nil && everyDay.MatchString(words) && r.step < 7
	if names == nil {
		names = namedDays.FindAllString(fold(text), -1)
	}
	named := func(day time.Time) bool {
		return slices.ContainsFunc(names, func(name string) bool { return name[:3] == fold(day.Format("Mon")) })
	}
	months := func(day time.Time) int { return 12*day.Year() + int(day.Month()) }
	weeks := func(day time.Time) int { return (dayNumber(day) + 3) / 7 } // day 0 was a Thursday
	switch which := nthDay.FindStringSubmatch(fold(text)); {
	case !ok || noRhythm.MatchString(words) && len(names) < 2 || strings.Contains(words, " or "):
	case everyMonth.MatchString(words) && which != nil:
		r.period, r.fits = months, func(day time.Time) bool { return named(day) && isNth(which[1], day) }
	case everyMonth.MatchString(words) && dated:
		r.period, r.fits = months, func(day time.Time) bool { return day.Day() == r.first.Day() }
	case everyMonth.MatchString(words):
	case daily || dated && r.step >= 7 && everyDay.MatchString(words):
		r.period, r.fits = dayNumber, func(day time.Time) bool {
			return !strings.Contains(words, "weekday") || day.Weekday() != time.Saturday && day.Weekday() != time.Sunday
		}
	case names != nil:
		r.period, r.fits = weeks, named
	case dated:
		r.period, r.fits = weeks, func(day time.Time) bool { return day.Weekday() == r.first.Weekday() }
	}
	return r
}

func isNth(word string, day time.Time) bool {
	if word == "last" {
		return day.AddDate(0, 0, 7).Month() != day.Month()
	}
	return slices.Index(strings.Fields("first 1st second 2nd third 3rd fourth 4th"), word)/2 == (day.Day()-1)/7
}

// bound reads when the rhythm starts and ends. dated says that the first day is given, and ok that no day is unclear.
func (r *rhythm) bound(text string, dates []date, now time.Time) (dated, ok bool) {
	r.first = noonOf(now)
	if nextWeek.MatchString(text) {
		r.first = nextMonday(now)
	}
	for _, m := range monthBound.FindAllStringSubmatch(fold(text), -1) {
		end := dateOf(m[2], now)
		if start := noonOf(end).AddDate(0, 0, 1-end.Day()); m[1] == "" && start.After(r.first) {
			r.first = start
		}
		if m[1] != "" || strings.HasPrefix(m[0], "in ") && !strings.Contains(fold(text), "start") {
			r.last = end
		}
	}
	for _, d := range dates {
		switch {
		case d.noon.IsZero() || negated(text, d.extent):
			return false, false
		case d.weekday:
		case lastDate.MatchString(text[:d.from]):
			r.last = d.noon
		case !dated && !notTheEvent.MatchString(text[:d.from]):
			r.first, dated = d.noon, true
		}
	}
	if m := lasting.FindStringSubmatch(fold(text)); m != nil && m[3] != "" {
		r.occasions = count(m[3])
	} else if m != nil {
		n := map[string]int{m[2]: count(m[1])}
		r.last = r.first.AddDate(0, n["month"], 7*n["week"]+n["day"]-1)
	}
	if !r.last.IsZero() {
		r.occasions = cmp.Or(r.occasions, MaxTimes)
	}
	r.occasions = min(cmp.Or(r.occasions, defaultOccasions), MaxTimes)
	if limit := now.Add(maxLife); r.last.IsZero() || r.last.After(limit) {
		r.last = limit
	}
	return dated, true
}

func (r rhythm) days() (all []time.Time) {
	for day := r.first; r.fits != nil && len(all) < r.occasions && !day.After(r.last); day = day.AddDate(0, 0, 1) {
		if r.fits(day) && (all == nil || (r.period(day)-r.period(all[0]))%r.step == 0) {
			all = append(all, day)
		}
	}
	return all
}
