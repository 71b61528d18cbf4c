package coalitionstart

import (
	"slices"
	"strings"
	"time"
)

// date is a single day that a goal names.
type date struct {
	extent
	noon    time.Time // of that day; zero if the words name none, or one of several
	weekday bool      // only its weekday is named
	closes  bool      // it is the last day of a span
}

const (
	anyWeekday = `(?:` + weekday + `|weds?|sat|sun)`
	onWeekday  = `(?:` + anyWeekday + `\.?,? )?`
	dayOfMonth = onWeekday + `(?:the )?` + ordinal + `\b`
	dayList    = dayOfMonth + `(?:(?:\.?, ` + dayOfMonth + `)*\.?(?: ?[-–/&] ?|,? (?:or|and|to|until|till|through|thru) )` + dayOfMonth + `)*`
	inYear     = `(?:,? (?:of )?(?:19|20)\d\d\b)?`
	inDigits   = `\d{4}[-/]\d\d?[-/]\d\d?\b|\d\d?[./-]\d\d?[./-](?:20)?\d\d\b|\d\d?/\d\d?\b|\d\d?\.\d\d?\.`

	// farthest is how far ahead a date without a year may be. Beyond it, the author may mean the one that has just passed.
	farthest = 330 * 24 * time.Hour
)

var (
	// dateWords has a group for each form: with a month's name, in digits, "the 8th", relative to today, a weekday.
	dateWords = pattern(`\b(?:((?:` + dayList + `\.? ?(?:of )?` + month + `\b|` + onWeekday + month + `\.? ?` + dayList + `)` + inYear + `)` +
		`|(` + onWeekday + `(?:the )?(?:` + inDigits + `))|(` + anyWeekday + `,? (?:the )?` + ordinal + `\b|the \d\d?(?:st|nd|rd|th)\b)` +
		`|(today|tonight|tonite|this ` + dayPart + `|(?:the )?day after tomorrow|tomorrow|tmrw?|in ` + number + ` days)\b|((?:(?:this coming|this|coming|next) )?` + anyWeekday + `)\b)`)
	listedDay   = pattern(onWeekday + `(?:the )?(\d+)(?:st|nd|rd|th)?`)
	weekdayName = pattern(`\b` + anyWeekday + `\b`)
	monthName   = pattern(month)
	yearWord    = pattern(`\d{4}`)
	dateCue     = pattern(`(?:\b(?:on|or|and|to|from|until)|[-–/\x00]) ?$`)
	dayFollows  = pattern(`^,? ?(?:[\x00/–-]|(?:or|to|and|` + dayPart + `)\b)`)
	strayNumber = pattern(`^ ?\d\d?(?:st|nd|rd|th)?\b|^[./]\d`)
	mayAsVerb   = pattern(`^may (?:be|have|come|join|need|not|want|bring)\b`)
	shortDay    = pattern(`^(?:weds?|sat|sun|mon)$`)
)

// datesIn lists the days in a gloss's text, whose hours and head count are masked.
func (g gloss) datesIn(text string, now time.Time) (all []date) {
	today := noonOf(now)
	for _, m := range dateWords.FindAllStringSubmatchIndex(text, -1) {
		d, said, after := date{extent: extent{m[0], m[1]}}, fold(text[m[0]:m[1]]), text[m[1]:]
		cued := dateCue.MatchString(text[max(0, d.from-8):d.from])
		switch named := weekdayName.MatchString(said); {
		case m[2] >= 0 && mayAsVerb.MatchString(text[d.to-3:]):
			continue
		case m[2] >= 0 && strayNumber.MatchString(after): // "room 4 Jan 12"
		case m[2] >= 0:
			all = append(all, daysOfMonth(text, d.extent, today)...)
			continue
		case m[4] >= 0:
			if !cued && !named && (len(said) < 4 || said == "24/7" || strings.Contains(said, ".") && !g.translated && !yearWord.MatchString(said)) {
				continue // a fraction, a price or a version
			}
			d.noon = dateInDigits(said, g.translated, today)
		case m[6] >= 0:
			if !named && (!cued || !afterHour.MatchString(after) && !dayFollows.MatchString(after)) {
				continue // "the 3rd floor"
			}
			d.noon = nextNumbered(said, today)
		case spanWords.MatchString(said) && !strings.HasPrefix(after, " \x00"): // without an hour it is a deadline
			continue
		case m[8] >= 0 && g.dated:
		case m[8] >= 0:
			d.noon = noonOf(when(said, today))
		case shortDay.MatchString(said) && !cued && !dayFollows.MatchString(after):
			continue
		default:
			d.noon, d.weekday = today, true
			for !fallsOn(said, d.noon) {
				d.noon = d.noon.AddDate(0, 0, 1)
			}
		}
		all = append(all, d)
	}
	return withHolidays(text, all)
}

// fallsOn reports whether some words name a day's weekday, or none.
func fallsOn(said string, day time.Time) bool {
	name := fold(weekdayName.FindString(said))
	return name == "" || name[:3] == fold(day.Format("Mon"))
}

// upcoming is zero for a date that does not exist, has passed, or contradicts the weekday that was said. Year 0 is the next that fits.
func upcoming(said string, year, month, day int, today time.Time) time.Time {
	years := []int{year}
	if year == 0 {
		years = []int{today.Year(), today.Year() + 1}
	}
	for _, y := range years {
		at := time.Date(y, time.Month(month), day, 12, 0, 0, 0, today.Location())
		if int(at.Month()) == month && at.Day() == day && !at.Before(today) && fallsOn(said, at) && (year != 0 || at.Sub(today) < farthest) {
			return at
		}
	}
	return time.Time{}
}

// daysOfMonth reads "8 January", "Jan 4-10" or "Fri 8 or Sat 9 Jan".
func daysOfMonth(text string, e extent, today time.Time) (all []date) {
	said := text[e.from:e.to]
	month, year := monthNumber(fold(monthName.FindString(said))), count(yearWord.FindString(said))
	for i, m := range listedDay.FindAllStringSubmatchIndex(said, -1) {
		if i == 0 {
			m[0] = 0
		}
		if digits := said[m[2]:m[3]]; len(digits) <= 2 {
			all = append(all, date{extent: extent{e.from + m[0], e.from + m[1]}, noon: upcoming(said[m[0]:m[1]], year, month, count(digits), today)})
		}
	}
	all[len(all)-1].to = e.to
	return all
}

// nextNumbered reads "the 8th" as in this month or the next.
func nextNumbered(said string, today time.Time) time.Time {
	day, month := count(digitGroup.FindString(said)), int(today.Month())
	if day < today.Day() {
		month = month%12 + 1
	}
	return upcoming(said, 0, month, day, today)
}

// dateInDigits is zero for 03/04, unless the language, the weekday or the year leaves only one meaning.
func dateInDigits(said string, dayFirst bool, today time.Time) time.Time {
	digits := digitGroup.FindAllString(said, -1)
	a, b, year := count(digits[0]), count(digits[1]), 0
	if len(digits[0]) == 4 {
		return upcoming(said, a, b, count(digits[2]), today)
	}
	if len(digits) == 3 {
		year = 2000 + count(digits[2])%100
	}
	meanings := []time.Time{upcoming(said, year, b, a, today)}
	if a != b && !dayFirst && !strings.Contains(said, digits[0]+".") {
		meanings = append(meanings, upcoming(said, year, a, b, today))
	}
	if meanings = slices.DeleteFunc(meanings, time.Time.IsZero); len(meanings) == 1 {
		return meanings[0]
	}
	return time.Time{}
}
