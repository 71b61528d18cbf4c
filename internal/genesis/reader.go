package genesis

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Span is a part of the goal that a rule has used.
type Span struct {
	Span string `json:"span"`
	Kind string `json:"kind"` // people, time or need
}

// reading is what the rules, which know English only, find in a goal.
type reading struct {
	people   int
	deadline time.Time
	needs    []string
	spans    []Span
}

var numberWords = strings.Fields("one two three four five six seven eight nine ten eleven twelve")

const (
	number = `(\d{1,3}|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve)`
	people = `(?:of us|people|persons|friends?|colleagues?|neighbou?rs?|strangers|volunteers?|members|others?|engineers|teammates?|students|parents|families|guests|adults|travell?ers)`
	day    = `(?:today|tonight|(?:the )?day after tomorrow|tomorrow|next week|(?:(?:this|the|next) )?weekend|(?:(?:this|next) )?(?:mon|tues|wednes|thurs|fri|satur|sun)day|in ` + number + ` (hour|day|week)s?|\d{4}-\d\d-\d\d)`
)

var (
	headCount = regexp.MustCompile(`(?i)\b(?:(me and|I and|with) (?:my )?)?` + number + ` (?:other )?` + people + `( and (?:me|I))?\b|\b(?:team|group|party|family) of ` + number + `\b`)
	dayWords  = regexp.MustCompile(`(?i)\b` + day + `\b`)
	wish      = regexp.MustCompile(`(?i)(\b(?:not|never|no|\w+n['’]t) )?\b(?:needs?|wants?)\b:? (?:to )?(.+?)(?:[.!?;](?: |$)|$)`)
	listComma = regexp.MustCompile(`(?i),? and |, `)
	dueBy     = regexp.MustCompile(`(?i) (?:by|before|until) ` + day + `$`)
)

func count(text string) int {
	n, _ := strconv.Atoi(text) // else a word, or 0
	return max(n, 1+slices.Index(numberWords, strings.ToLower(text)))
}

func read(goal string, now time.Time) reading {
	r := reading{people: defaultPeople, needs: []string{}, spans: []Span{}}
	if m := headCount.FindStringSubmatch(goal); m != nil {
		n := count(m[2] + m[4])
		if m[1]+m[3] != "" { // the author comes on top
			n++
		}
		if n >= 1 && n <= MaxPeople {
			r.people, r.spans = n, append(r.spans, Span{m[0], "people"})
		}
	}
	for _, m := range dayWords.FindAllStringSubmatch(goal, -1) {
		if at := when(m, now); at.After(now) && at.Sub(now) <= maxLife {
			if r.spans = append(r.spans, Span{m[0], "time"}); at.After(r.deadline) {
				r.deadline = at
			}
		}
	}
	r.deadline = cmp.Or(r.deadline, now.Add(defaultLife))
	for _, m := range wish.FindAllStringSubmatch(goal, -1) {
		for _, need := range listComma.Split(m[2], -1) {
			need = strings.Trim(dueBy.ReplaceAllString(need, ""), " ,.")
			if m[1] == "" && need != "" && len(r.needs) < MaxNeeds && !slices.Contains(r.needs, need) {
				r.needs, r.spans = append(r.needs, need), append(r.spans, Span{need, "need"})
			}
		}
	}
	return r
}

// when is the end of what a match of dayWords names; zero for a date that does not exist. Where
// the words have two meanings it is the later one, since a Coalition ends at its deadline.
func when(m []string, now time.Time) time.Time {
	words, unit := strings.ToLower(m[0]), strings.ToLower(m[2])
	until := func(d time.Weekday) int { return int(d-now.Weekday()+7) % 7 }
	days := 0
	switch {
	case unit == "hour":
		return now.Add(time.Duration(count(m[1])) * time.Hour)
	case unit == "day":
		days = count(m[1])
	case unit == "week":
		days = 7 * count(m[1])
	case strings.HasSuffix(words, "after tomorrow"):
		days = 2
	case words == "tomorrow":
		days = 1
	case strings.Contains(words, "week"):
		days = until(time.Sunday)
	case words[0] <= '9':
		date, err := time.ParseInLocation(time.DateOnly, words, now.Location())
		if err != nil {
			return time.Time{}
		}
		now = date
	}
	for d := time.Sunday; d <= time.Saturday; d++ {
		if strings.HasSuffix(words, strings.ToLower(d.String())) {
			days = until(d)
		}
	}
	if strings.HasPrefix(words, "next ") {
		days += 7
	}
	return time.Date(now.Year(), now.Month(), now.Day()+days, 23, 59, 59, 0, now.Location())
}
