package coalitionstart

import (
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
