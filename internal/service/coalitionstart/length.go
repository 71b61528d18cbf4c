package coalitionstart

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// length's groups are an amount of hours, further minutes, and an amount of minutes alone.
// More than 6 with a bare "h" is a time of day in most languages.
const length = `(?:((?:` + number + `|half an|an|une?|eine|una|uma|een)[ -]?(?:hours?|hrs?)|[1-6](?:[.,]5)? ?h)` +
	`(\d\d| \d\d ?min\w*| and a half)?|(\d+)[ -]?min(?:ute)?s?)\b`

const appointment = `(?:slot|meeting|call|session|workshop|interview|rehearsal|window|block|sync|review)`

var (
	lengthWords = pattern(`\b` + length)
	lengthCue   = pattern(`(?:^|[,(] ?|\b(?:needs?(?: of)?|find|for|takes?|lasts?|duration:?) )(?:` + about + ` ?)?$`)
	lengthOf    = pattern(`^ ` + appointment + `\b`)
	afterLength = pattern(`^(?:$|[\n,.;!?)]| (?:for|to|with|on|at|in|the|la|and|max|some ?time|next|this|long|` + day + `)\b)`)
)

// hoursAndLength lists the times of day, and ends them after the event's length if they have no end.
func (g gloss) hoursAndLength(needs []need) ([]hour, time.Duration) {
	lasts, said := lengthIn(withoutNeeds(g.text, needs))
	hours := slices.DeleteFunc(hoursIn(g), func(h hour) bool { return h.overlaps(said) })
	for i, h := range hours {
		if h.start == h.end {
			hours[i].end = (h.start + int(lasts.Minutes())) % (24 * 60)
		}
	}
	return hours, lasts
}

// lengthIn finds how long the event lasts. It is zero unless the goal gives one length, of less than a day.
func lengthIn(text string) (found time.Duration, said extent) {
	for _, at := range lengthWords.FindAllStringIndex(text, -1) {
		before, after := text[:at[0]], text[at[1]:]
		if !lengthOf.MatchString(after) && !(lengthCue.MatchString(before) && afterLength.MatchString(after)) {
			continue
		}
		if found > 0 {
			return 0, extent{}
		}
		m := lengthWords.FindStringSubmatch(fold(text[at[0]:at[1]]))
		if m == nil { // folding has moved a word's boundary
			continue
		}
		found = time.Duration(int(60*hoursOf(m[1])+60*halfIn(m[2]))+count(digitGroup.FindString(m[2]+m[3]))) * time.Minute
		said = extent{at[0], at[1]}
	}
	if found <= 0 || found >= 24*time.Hour {
		return 0, extent{}
	}
	return found, said
}

func halfIn(words string) float64 {
	if strings.Contains(words, "half") {
		return 0.5
	}
	return 0
}

func hoursOf(words string) float64 {
	if words == "" || halfIn(words) > 0 {
		return halfIn(words)
	}
	amount := numbers.FindString(words)
	if hours, err := strconv.ParseFloat(strings.Replace(amount, ",", ".", 1), 64); err == nil {
		return min(hours, 24)
	}
	return float64(max(1, count(amount)))
}
