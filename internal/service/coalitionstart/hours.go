package coalitionstart

import (
	"cmp"
	"strings"
)

// hour is a time of day that a goal names, in minutes after midnight.
type hour struct {
	extent
	start, end int // equal if no end is given
	sure       bool
}

// hourForm's groups are the hour, the minutes and what follows them.
const hourForm = `(noon|midday|midnight|\d\d?|` + digitWords + `|ten|eleven|twelve)(?:[:.h](\d\d)(?::00)?)?(?: ?([ap]\.m\b\.?|(?:[ap]m|h|o['’]?clock|-?ish)\b)|\b)`

var (
	hourWords  = pattern(`(\b(?:at|around|from|between) |@ ?|\b)` + hourForm + `(?:( ?[-–] ?| (?:to|until|till?|and|or) )` + hourForm + `)?`)
	inNumber   = pattern(`[\d$€£#][-./:,]?$|\bfor $`)
	afterMonth = pattern(`(?:^|[^\d.] |\n)` + month + `\.? $`)
	afterDate  = pattern(`\b(?:` + calendar + `|\d\d?(?:st|nd|rd|th)),? $`)
	afterDay   = pattern(`\b(?:` + anyWeekday + `s?|today|tomorrow|` + dayPart + `),? $`)
	lateEvent  = pattern(`\b(?:party|disco|club\w*|rave|gig|dance|ball|eve|nye|overnight|bar|dj|karaoke)\b`)
	moreDigits = pattern(`^[-./:]\d|^\.? (?:of )?` + month + `\b`)
	afterHour  = pattern(`^(?:$|[\n,.;:!?)]| [-–(]| (?:on|at|in|chez|from|starting|every|for|with|and|or|we|i|needs?|sharp|` + dayPart + `|` + day + `)\b)`)
	unit       = pattern(`^ (?:` + people + `|hours?|min(?:ute)?s)\b`)
	fraction   = pattern(`\b(?:half|quarter|past)(?: to)? $`)
	// qualified is another time zone, or minutes in words.
	qualified = pattern(`^[+]\d|^ \(?(?:utc|gmt|[ecmp][sd]?t|[cew]es?t|[bij]st|ae[sd]t|eastern|pacific|(?:\pL+ ){1,2}time|(?:and )?half)\b`)
)

const dayPart = `(?:morning|afternoon|evening|eve|night)`

// halves are the words that tell 7 in the morning from 7 in the evening, with the hours that each allows.
var halves = []struct {
	words       string
	first, last int
}{
	{"morning breakfast sunrise", 4, 11},
	{"brunch lunch", 10, 14},
	{"afternoon", 12, 20},
	{"tonight evening night dinner supper drinks pub movie cinema concert", 16, 23},
}

// hoursIn lists the times of day. "At 7 or 8" is two with the same extent.
func hoursIn(g gloss) (all []hour) {
	cues := words(g.text)
	for text := g.text; ; {
		at := hourWords.FindStringSubmatchIndex(text)
		if at == nil {
			return all
		}
		marked, plainSecond := at[6] >= 0 || at[8] >= 0, at[10] >= 0 && at[16] < 0
		if marked && plainSecond && (moreDigits.MatchString(text[at[1]:]) || at[14] < 0 && unit.MatchString(text[at[1]:])) {
			at = hourWords.FindStringSubmatchIndex(text[:at[10]]) // "7pm until 5 May", "7pm - 6 people"
		}
		m := hourWords.FindStringSubmatch(fold(text[at[0]:at[1]]))
		e := extent{len(g.text) - len(text) + at[0], len(g.text) - len(text) + at[1]}
		if !g.isHour(m, e) {
			text = text[at[5]:] // "Jan 8 - 7pm" still has one
			continue
		}
		text = text[at[1]:]
		first, second, sure := g.minutesOfPair(m[2:5], m[6:9], cues)
		sure = sure && !qualified.MatchString(text) && !fraction.MatchString(g.text[:e.from]) && (m[5] == " and ") == (m[1] == "between ")
		if m[5] == " or " {
			all = append(all, hour{e, first, first, sure}, hour{e, second, second, sure})
		} else {
			all = append(all, hour{e, first, second, sure})
		}
	}
}

// isHour tells a match of hourWords from a count, a price, a duration or a part of a date.
func (g gloss) isHour(m []string, e extent) bool {
	before, after := g.text[max(0, e.from-24):e.from], g.text[e.to:]
	at := m[1] != "" && m[1] != "from " && m[1] != "between "
	switch suffix := cmp.Or(m[8], m[4]); {
	case m[1]+m[3]+m[4] == "" && (inNumber.MatchString(before) || afterMonth.MatchString(before)):
		return false
	case strings.HasSuffix(suffix, "ish") && (m[3] != "" || afterDate.MatchString(before) && afterHour.MatchString(after)):
		return count(m[2]) <= 12 || m[1]+m[3] != ""
	case suffix == "h" || strings.HasSuffix(suffix, "ish"):
		return m[1] != "" || count(m[2]) < 24 && (count(m[2]) > 12 && suffix == "h" || g.translated && count(m[2]) > 7)
	case suffix != "" || m[2] == "noon" || strings.HasPrefix(m[2], "mid") || m[3]+m[7] != "" && !strings.Contains(m[0], "."):
		return true
	}
	if !g.translated && !at {
		ranged := m[6] != "" && m[5] != " or " && m[5] != " and " && twelveHour(m[2:5]) && twelveHour(m[6:9])
		noDays := ranged && (m[3]+m[7] != "" || count(m[2]) > count(m[6])) // "Fri 8-10" may be three days
		at = (ranged || m[3] != "") && afterDate.MatchString(before) || noDays && afterDay.MatchString(before)
	}
	return at && afterHour.MatchString(after) && !moreDigits.MatchString(after)
}

// minutesOfPair reads one hour or two. In "7-9pm" and "7pm-9", the plain one is the nearest that keeps their order.
func (g gloss) minutesOfPair(a, b []string, cues string) (first, second int, sure bool) {
	const half = 12 * 60
	first, sure = g.minutes(a, cues)
	if b[0] == "" {
		return first, first, sure
	}
	second, secondSure := g.minutes(b, cues)
	apart := ((second-first)%half + half) % half
	switch {
	case first < 0 || second < 0:
		return 0, 0, false
	case twelveHour(a) && !twelveHour(b):
		return (second - apart + 2*half) % (2 * half), second, secondSure
	case twelveHour(a) && !sure && !hinted(23, cues) && !lateEvent.MatchString(cues) && inDaytime(first, apart) > 0:
		first = inDaytime(first, apart)
		return first, first + apart, true
	case twelveHour(b):
		return first, (first + apart) % (2 * half), sure
	}
	return first, second, sure
}

// inDaytime is the start of a range such as "11-3" or "2-4", whose other meaning ends in the small hours; else 0.
func inDaytime(start, minutes int) int {
	if start %= 12 * 60; start < 8*60 {
		start += 12 * 60
	}
	if end := start + minutes; end <= 12*60 || end > 18*60 {
		return 0
	}
	return start
}

// twelveHour reports whether the groups of hourForm leave the half of the day open.
func twelveHour(m []string) bool {
	n := count(m[0])
	return n >= 1 && n <= 12 && m[0][0] != '0' && !strings.Contains(m[2], "m")
}

// minutes is negative for an hour that does not exist.
func (g gloss) minutes(m []string, cues string) (n int, sure bool) {
	h, minute := count(m[0]), count(m[1])
	switch {
	case h > 23 || minute > 59:
		return -1, false
	case m[0] == "noon" || m[0] == "midday":
		return 12 * 60, true
	case strings.HasPrefix(m[2], "p"):
		h = h%12 + 12
	case strings.HasPrefix(m[2], "a") && h == 12:
		h = 0
	}
	if !twelveHour(m) {
		return 60*h + minute, h > 0 // midnight belongs to either day
	}
	morning, evening := hinted(h%12, cues), hinted(h%12+12, cues)
	if evening && !morning {
		return 60*(h%12+12) + minute, h != 12 || !hinted(23, cues)
	}
	asWritten := !hinted(23, cues) && (h >= 10 && m[1] != "" || h >= 9 && g.translated)
	return 60*h + minute, !evening && (morning || asWritten)
}

func hinted(h int, cues string) bool {
	for _, half := range halves {
		for cue := range strings.FieldsSeq(half.words) {
			if h >= half.first && h <= half.last && strings.Contains(cues, " "+cue+" ") {
				return true
			}
		}
	}
	return false
}
