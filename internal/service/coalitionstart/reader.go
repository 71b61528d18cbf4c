package coalitionstart

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Span is a part of the goal that a rule has used.
type Span struct {
	Span string `json:"span"`
	Kind string `json:"kind"` // people, time or need
}

// reading is what the rules find in a goal.
type reading struct {
	Details
	title    string
	times    []Time
	people   int
	deadline time.Time
	needs    []string
	spans    []Span
	missing  []string // what was not found, or is doubtful
	unused   []string
}

func read(goal, language string, now time.Time) reading {
	g := glossOf(goal, language)
	needs, allNeeds := g.needs()
	hours, length := g.hoursAndLength(needs)
	text := g.text
	for _, h := range hours {
		text = mask(text, h.extent)
	}
	hours = g.assignHours(needs, hours)
	for _, n := range needs {
		for _, said := range n.shifts.hours {
			text = mask(text, said)
		}
	}
	heads, text := g.guestsIn(text, needs)
	e := g.eventIn(text, hours, now)
	repeating, repeated := g.seriesIn(text, hours, now)
	if repeating != nil && !repeating.allows(e.times) {
		e = event{askDay: true}
	}
	title, wholeTitle := g.title(slices.Concat(e.said, repeated))
	r := reading{title: title, times: e.times, people: cmp.Or(heads.n, defaultPeople)}
	r.needs, r.spans, r.missing = []string{}, []Span{}, []string{}
	if heads.n > 0 {
		r.spans = append(r.spans, Span{g.typed(heads.extent), "people"})
	}
	r.readDeadline(g, text, e, now)
	for _, n := range needs[:min(len(needs), MaxNeeds)] {
		r.needs = append(r.needs, n.title)
		r.spans = append(r.spans, Span{n.title, "need"})
	}
	onlyWish := len(needs) > 0 && !needs[0].aside && (len(needs) == 1 || needs[1].aside)
	if onlyWish && intention.MatchString(g.text) { // it only restates the goal
		needs = needs[1:]
	}
	if repeating != nil {
		g.assignTurn(repeating, needs, heads)
	}
	r.Details = Details{
		Jobs:      g.jobs(needs, heads, e, now),
		Place:     g.placeIn(text, needs),
		OpenEnded: !heads.sure || heads.vague,
		Minutes:   int(length.Minutes()),
		Series:    repeating,
	}
	r.ask("title", !wholeTitle)
	r.ask("time", e.askDay || repeating != nil)
	r.ask("hour", e.askHour)
	r.ask("people", !heads.sure)
	r.ask("jobs", !allNeeds || len(needs) == 0 || len(needs) > MaxNeeds)
	r.unused = r.leftOf(g, e, repeated, hours, heads, needs)
	return r
}

func (r *reading) ask(field string, missing bool) {
	if missing {
		r.missing = append(r.missing, field)
	}
}

// readDeadline takes the end of the latest day that the goal names.
func (r *reading) readDeadline(g gloss, text string, e event, now time.Time) {
	extend := func(at time.Time) bool {
		usable := at.After(now) && at.Sub(now) <= maxLife
		if usable && at.After(r.deadline) {
			r.deadline = at
		}
		return usable
	}
	for _, t := range e.times {
		extend(dayEnd(t.Ends()))
	}
	for _, said := range e.said {
		r.spans = append(r.spans, Span{g.typed(said), "time"})
	}
	for _, m := range daysIn(text) {
		said := extent{m[0], m[1]}
		listed := slices.ContainsFunc(e.said, said.overlaps)
		if !contrast.MatchString(text[:said.from]) && extend(when(text[m[0]:m[1]], now)) && !listed {
			r.spans = append(r.spans, Span{g.typed(said), "time"})
		}
	}
	r.deadline = cmp.Or(r.deadline, now.Add(defaultLife))
}

// tidy collapses white space, and keeps line breaks, which separate the items of a list.
func tidy(goal string) string {
	var lines []string
	for text := range strings.Lines(goal) {
		if words := strings.Fields(text); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return strings.Join(lines, "\n")
}

func pattern(text string) *lazyregexp.Regexp { return lazyregexp.New(text).IgnoringCase() }

const (
	digitWords = `one|two|three|four|five|six|seven|eight|nine`
	smallWords = digitWords + `|ten|eleven|twelve|thirteen|fourteen|fifteen|sixteen|seventeen|eighteen|nineteen`
	tensWords  = `twenty|thirty|forty|fifty|sixty|seventy|eighty|ninety`
	number     = `(?:\d+(?:[.,]\d+)*|a dozen|(?:` + tensWords + `)(?:[ -](?:` + digitWords + `))?|` + smallWords + `)`
)

// count is the value of a match of number, or of "a"; 0 for a fraction or for thousands.
func count(text string) (n int) {
	for _, word := range strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return r == ' ' || r == '-' }) {
		digits, _ := strconv.ParseUint(word, 10, 16) // else a word; too many digits give the largest value
		n += int(digits) + map[string]int{"a": 1, "an": 1, "dozen": 11}[word] + 1 + slices.Index(strings.Split(smallWords, "|"), word)
		if i := slices.Index(strings.Split(tensWords, "|"), word); i >= 0 {
			n += 20 + 10*i
		}
	}
	return n
}
