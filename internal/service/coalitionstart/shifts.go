package coalitionstart

import (
	"slices"
	"strings"
	"time"
)

const (
	shiftClock = `(?:noon|\d\d?(?:[:.]\d\d)?(?: ?[ap]m| ?h)?)\b`
	shiftRange = `(?:from )?` + shiftClock + `(?: ?[-–] ?| (?:to|until|till) )` + shiftClock
	moreShifts = `(?:(?:,|,? and| &) ` + shiftRange + `)*`
	perShift   = `(?:per|(?:(?:on|for|in) )?each|a) (?:shift|slot)`
	// crew's group is how many people take each shift.
	crew = `\b(` + number + `) (?:` + helpers + ` (?:` + perShift + `|each)|` + perShift + `|each)\b`

	// shiftReach is how far from the event a job's hour may be, if only the event tells its half of the day.
	shiftReach = 3 * time.Hour
)

var (
	// shiftWords has groups for the hours that end a job, and for its crew.
	shiftWords = pattern(`:? \(?(` + shiftRange + moreShifts + `|(?:at|from) ` + shiftClock + `|` + clock + `)\)?` +
		`(?:,? \(?` + crew + `|$|\n|[,.;!?](?:\s|$)| and | \()`)
	oneShift = pattern(shiftRange + `|` + clock + `|` + shiftClock)
	// noShift precedes a deadline, or numbers that are no hours.
	noShift = pattern(`\b(?:by|before|after|until|till|than|for|of|or|age[ds]?|years?|grades?|class(?:es)?|sizes?|` +
		`kids|children|pages|chapters|rows|rooms|serves|` + month + `)$`)
	crewWords = pattern(crew)
	anyShift  = pattern(`\b(` + number + `) (?:` + helpers + ` )?` + perShift + `\b`)
	shiftNoun = pattern(` shifts?$`)
)

// shifts are the times of one need.
type shifts struct {
	name  extent   // the need without them
	hours []extent // one for each shift
	crew  int      // 0 if not stated
}

func (g gloss) shiftsOf(n need) shifts {
	text := g.text[n.from:]
	m := shiftWords.FindStringSubmatchIndex(text)
	if m == nil || m[0] == 0 || n.from+m[0] > n.to || n.from+m[1] < n.to || noShift.MatchString(text[:m[0]]) {
		return shifts{}
	}
	s := shifts{name: extent{n.from, n.from + len(shiftNoun.ReplaceAllString(text[:m[0]], ""))}}
	for _, at := range oneShift.FindAllStringIndex(text[m[2]:m[3]], -1) {
		s.hours = append(s.hours, extent{n.from + m[2] + at[0], n.from + m[2] + at[1]})
	}
	if m[4] >= 0 {
		s.crew = count(text[m[4]:m[5]])
	} else if all := anyShift.FindAllStringSubmatch(g.text, -1); len(all) == 1 {
		s.crew = count(all[0][1])
	}
	return s
}

// assignHours gives the needs their shifts, and returns the hours that are left for the event.
// In "we need a court at 7pm", the only hour is the event's.
func (g gloss) assignHours(needs []need, hours []hour) []hour {
	var taken []extent
	found, staffed := make([]shifts, len(needs)), false
	for i, n := range needs {
		found[i] = g.shiftsOf(n)
		taken = append(taken, found[i].hours...)
		staffed = staffed || found[i].hours != nil && (n.aside || counted.MatchString(n.title))
	}
	rest := slices.DeleteFunc(slices.Clone(hours), func(h hour) bool { return slices.ContainsFunc(taken, h.overlaps) })
	if len(rest) == 0 && len(taken) < 2 && !staffed {
		return hours
	}
	for i := range needs {
		needs[i].shifts = found[i]
	}
	return rest
}

// inShifts repeats a job for each shift. Hours that cannot be dated stay in its title.
func (g gloss) inShifts(job Job, s shifts, e event, now time.Time) (all []Job) {
	if s.hours == nil {
		return []Job{job}
	}
	for _, said := range s.hours {
		if at := g.shiftTime(said, e, now); at != nil && e.times[0].AllDay { // "11-1" tells which "9-11" is meant
			e.times = []Time{*at}
		}
	}
	for _, said := range s.hours {
		shift := job
		if shift.Time = g.shiftTime(said, e, now); shift.Time == nil {
			shift.Title += " " + g.typed(said)
		}
		all = append(all, shift)
	}
	return all
}

// shiftTime is nil unless the event has one day, and the hours have one meaning on it.
func (g gloss) shiftTime(said extent, e event, now time.Time) *Time {
	m := hourWords.FindStringSubmatch(fold(g.text[said.from:said.to]))
	if m == nil || e.askDay || len(e.times) != 1 {
		return nil
	}
	whole := e.times[0]
	day := whole.starts().In(now.Location())
	start, end, sure := g.minutesOfPair(m[2:5], m[6:9], words(g.text))
	open := twelveHour(m[2:5]) && (m[6] == "" || twelveHour(m[6:9])) && start+end > 0
	meanings := []Time{hour{start: start, end: end}.between(day, day)}
	switch {
	case dayNumber(day) != dayNumber(whole.Ends()):
		return nil
	case open && !whole.AllDay && !(e.askHour && sure):
		const half = 12 * 60
		other := hour{start: (start + half) % (2 * half), end: (end + half) % (2 * half)}
		meanings = slices.DeleteFunc(append(meanings, other.between(day, day)), func(t Time) bool {
			return day.Sub(t.Ends()) > shiftReach || t.starts().Sub(whole.Ends()) > shiftReach
		})
	case !sure || strings.HasPrefix(m[4], "a") && start < 5*60: // "1am" may be on the next day
		return nil
	}
	if checked, _ := CheckTimes(meanings, now); len(checked) == 1 && !checked[0].AllDay {
		return &checked[0]
	}
	return nil
}
