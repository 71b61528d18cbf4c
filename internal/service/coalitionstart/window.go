package coalitionstart

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

var (
	untilWord  = pattern(`\b(?:by|before|until|till) $`)
	wholeMonth = pattern(`month$|^(?:in|end of) ` + month + `(?:,? \d{4})?$`)
)

// Window is the span of the days that a sentence names, in now's time zone. It begins now
// after "by", and for "in 3 days". ok is false if the sentence names no day that is still to end.
func Window(sentence string, now time.Time) (start, end time.Time, ok bool) {
	for _, at := range daysIn(sentence) {
		words := strings.ToLower(sentence[at[0]:at[1]])
		last, days := when(words, now), 1
		if !last.After(now) {
			continue
		}
		if strings.HasSuffix(words, "weekend") {
			days = 2
		} else if strings.HasSuffix(words, "week") {
			days = 7
		} else if wholeMonth.MatchString(words) {
			days = last.Day()
		}
		first := time.Date(last.Year(), last.Month(), last.Day()+1-days, 0, 0, 0, 0, last.Location())
		if spanWords.MatchString(words) || strings.HasPrefix(words, "by ") || first.Before(now) || untilWord.MatchString(sentence[:at[0]]) && !ok {
			first = now
		}
		if !ok || first.Before(start) {
			start = first
		}
		if ok = true; last.After(end) {
			end = last
		}
	}
	return start, end, ok
}

// Hours is the time of a sentence that clearly names one day and hour. Without an end or a length it lasts an hour.
func Hours(sentence string, now time.Time) (start, end time.Time, ok bool) {
	r := read(sentence, "", now)
	if len(r.times) != 1 || r.times[0].AllDay || slices.Contains(r.missing, "time") {
		return start, end, false
	}
	start, end = r.times[0].starts(), r.times[0].Ends()
	if !end.After(start) {
		end = start.Add(time.Duration(cmp.Or(r.Minutes, 60)) * time.Minute)
	}
	return start, end, true
}

// NamesHour reports whether a sentence has a time of day, whether [Hours] can use it or not.
func NamesHour(sentence string) bool {
	hours, _ := glossOf(sentence, "").hoursAndLength(nil)
	return len(hours) > 0
}
