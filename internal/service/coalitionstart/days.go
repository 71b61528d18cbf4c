package coalitionstart

import (
	"slices"
	"strings"
	"time"
)

const (
	weekday  = `(?:(?:mon|tues|wednes|thurs|fri|satur|sun)day|mon|tues?|thu(?:rs?)?|fri)`
	month    = `(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)`
	ordinal  = `\d\d?(?:st|nd|rd|th)?`
	calendar = `(?:(?:the )?` + ordinal + `\.? (?:of )?` + month + `|` + month + `\.? (?:the )?` + ordinal + `)(?:,? \d{4})?`
	span     = `(?:in|within) (` + number + `|an?) (hour|day|week|month)s?`
	// day also has the words that need a preposition, because they have other meanings.
	day = `(?:today|tonight|this (?:morning|afternoon|evening)|(?:the )?day after tomorrow|tomorrow|tmrw?|` + span +
		`|(?:(?:the )?end of (?:the |this |next )?|this |next )(?:week|month)|(?:(?:this|the|next) )?weekend` +
		`|(?:(?:this|next) )?` + weekday + `|(?:on|by|this|next) (?:wed|sat|sun)|` + calendar + `|(?:in|by|end of) ` + month + `(?: ` + ordinal + `)?(?:,? \d{4})?` +
		`|\d{4}-\d\d-\d\d|\d\d?[./]\d\d?[./]\d{4})`
)

var (
	dayWords   = pattern(`\b(?:(last) )?` + day + `\b`)
	spanWords  = pattern(`^` + span + `$`)
	monthWord  = pattern(`\b` + month + `\b`)
	digitGroup = pattern(`\d+`)
)

// daysIn lists the places of the words that name a day. "Black Friday" and "last Monday" are not this week's.
func daysIn(goal string) [][]int {
	goal = holidayName.ReplaceAllStringFunc(goal, crossOut)
	return slices.DeleteFunc(dayWords.FindAllStringSubmatchIndex(goal, -1), func(m []int) bool { return m[2] >= 0 })
}

// when is the end of what a match of day names; zero for a date that does not exist. Where
// the words have two meanings it is the later one, since a Coalition ends at its deadline.
func when(words string, now time.Time) time.Time {
	words = fold(words)
	var days, months, next int
	if strings.Contains(words, "next ") {
		next = 1
	}
	until := func(d time.Weekday) int { return int(d-now.Weekday()+7)%7 + 7*next }
	switch m := spanWords.FindStringSubmatch(words); {
	case m != nil && m[2] == "hour":
		return now.Add(time.Duration(count(m[1])) * time.Hour)
	case m != nil && m[2] == "month":
		months = count(m[1])
	case m != nil:
		days = count(m[1]) * map[string]int{"day": 1, "week": 7}[m[2]]
	case monthWord.MatchString(words) || digitGroup.MatchString(words):
		return dateOf(words, now)
	case strings.HasSuffix(words, "after tomorrow"):
		days = 2
	case words == "tomorrow" || strings.HasPrefix(words, "tmr"):
		days = 1
	case strings.HasSuffix(words, "month"):
		months, days = 1+next, -now.Day()
	case strings.Contains(words, "week"):
		days = until(time.Sunday)
	default:
		for d := time.Sunday; d <= time.Saturday; d++ {
			if strings.HasPrefix(words[strings.LastIndex(words, " ")+1:], strings.ToLower(d.String()[:3])) {
				days = until(d)
			}
		}
	}
	return endOf(now.Year(), int(now.Month())+months, now.Day()+days, now)
}

func endOf(year, month, day int, now time.Time) time.Time {
	return time.Date(year, time.Month(month), day, 23, 59, 59, 0, now.Location())
}

func monthNumber(name string) int {
	return 1 + slices.Index(strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec"), name[:3])
}

// dateOf reads a date. Without a year it is the next such date, and without a day the month's last.
func dateOf(words string, now time.Time) time.Time {
	exact := func(year, month, day int) time.Time {
		if at := endOf(year, month, day, now); int(at.Month()) == month {
			return at
		}
		return time.Time{}
	}
	var parts []int
	years := []int{now.Year(), now.Year() + 1}
	for _, digits := range digitGroup.FindAllString(words, -1) {
		if len(digits) == 4 {
			years = []int{count(digits)}
		} else {
			parts = append(parts, count(digits))
		}
	}
	name := monthWord.FindString(words)
	if name == "" {
		at := exact(years[0], parts[0], parts[1])
		if other := exact(years[0], parts[1], parts[0]); !strings.Contains(words, "-") && (other.After(at) || strings.Contains(words, ".")) {
			return other
		}
		return at
	}
	month := monthNumber(name)
	for _, year := range years {
		at := endOf(year, month+1, 0, now)
		if len(parts) > 0 {
			at = exact(year, month, parts[0])
		}
		if at.After(now) {
			return at
		}
	}
	return time.Time{}
}
