package genesis

import (
	"regexp"
	"strings"
	"time"
)

var untilWord = regexp.MustCompile(`(?i)\b(?:by|before|until|till) $`)

// Window is the span of the days that a sentence names, in now's time zone. It begins now
// after "by", and for "in 3 days". ok is false if the sentence names no day that is still to end.
func Window(sentence string, now time.Time) (start, end time.Time, ok bool) {
	for _, at := range dayWords.FindAllStringIndex(sentence, -1) {
		m := dayWords.FindStringSubmatch(sentence[at[0]:at[1]])
		last, words, days := when(m, now), strings.ToLower(m[0]), 1
		if !last.After(now) {
			continue
		}
		if strings.HasSuffix(words, "weekend") {
			days = 2
		} else if words == "next week" {
			days = 7
		}
		first := time.Date(last.Year(), last.Month(), last.Day()+1-days, 0, 0, 0, 0, last.Location())
		if m[2] != "" || first.Before(now) || untilWord.MatchString(sentence[:at[0]]) && !ok {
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
