package coalitionstart

import (
	"cmp"
	"time"
)

// Series says that a goal asks for several occasions, whereas a room plans one.
type Series struct {
	Span   string `json:"span"`             // the words that say so
	Notice string `json:"notice"`           // for the author, in plain words
	Dates  []Time `json:"dates"`            // the first occasions; empty if they are not clear
	Job    string `json:"job"`              // what people take turns to do, if the goal says it
	Places int    `json:"places,omitempty"` // how many do it on each date, if Job is also one of the jobs
}

const (
	seriesNotice = "A room plans one date, and does not repeat. " +
		"You can plan only the first date, or make a rota, in which each date is a job that somebody takes."

	nth      = `(?:first|second|third|fourth|last|1st|2nd|3rd|4th)`
	weekdays = `(?:mon|tues|wednes|thurs|fri|satur|sun)days`
	moreDays = `(?:(?:,| and| &| or|/) ?(?:every )?` + anyWeekday + `s?\b)*`
	ofMonth  = ` (?:of|in|from) (?:the |every |each |de )?month`
)

var (
	// repeats has groups for the weaker signs: a weekday in the plural, and an adjective.
	repeats = pattern(`\b(?:(?:every |the )?` + nth + ` ` + anyWeekday + `s?` + ofMonth +
		`|(?:every|each|alternate) (?:(?:other|` + nth + `|` + number + `\.?) )?` +
		`(?:` + anyWeekday + `s?\b` + moreDays + `|(?:day|weekday|weekend|week|fortnight|month|` + dayPart + `)s?)` +
		`|(?:once|twice|` + number + ` times) (?:a|per) (?:day|week|fortnight|month)` +
		`|(` + weekdays + moreDays + `)|(daily|(?:bi-?)?weekly|fortnightly|monthly|recurring))\b|` + cjkSeries.String())
	preference = pattern(`\b(?:best|better|prefer\w*|ideally|works?|suits?|free|good|fine|only)\b`)
	takeTurns  = pattern(`\b(?:tak(?:e|es|ing) (?:it in )?turns|in turns|rotating|rota)\b`)
	eachTime   = pattern(` (?:(?:for |on )?(?:each|every)|per|a) (?:day|week|month|time|session|date|` + anyWeekday + `)$`)
	turnJob    = pattern(`\b(?:tak(?:e|es|ing) (?:it in )?turns(?: to| at| with)?|rotating) (\pL[^,.;:!?()\n\x00]*)`)
)

// repetitionsIn lists the words that say that the event repeats.
func repetitionsIn(text string) (all []extent) {
	for _, m := range repeats.FindAllStringSubmatchIndex(text, -1) {
		said := extent{m[0], m[1]}
		clause := lastClause(text[:said.from]) + clauseEnd.Split(text[said.to:], 2)[0]
		switch {
		case negated(text, said):
		case m[2] >= 0 && preference.MatchString(clause): // "Tuesdays are best"
		case m[4] >= 0 && inWish(text, said.from): // "we need a weekly pass"
		default:
			all = append(all, said)
		}
	}
	return all
}

// seriesIn recognizes a rhythm, or a list of dates that are all meant. It also returns the words that it has used.
func (g gloss) seriesIn(text string, hours []hour, now time.Time) (*Series, []extent) {
	dates := g.datesIn(text, now)
	said := repetitionsIn(text)
	var days []time.Time
	if s, ok := eventSeries(text, dates); ok && s.several(text) && (said == nil || !s.days[0].weekday) {
		said = append(said, s.extent)
		if readings, doubtful := s.readings(text, now); !doubtful {
			days = readings[0]
		}
	} else if said != nil {
		days = rhythmOf(text, said, dates, now).days()
	} else {
		return nil, nil
	}
	found := &Series{Span: g.typed(said[0]), Notice: seriesNotice, Dates: []Time{}}
	timed := len(hours) == 1 && hours[0].sure
	for _, day := range days {
		at := newTime(day, day, true)
		if timed {
			at = hours[0].between(day, day)
		}
		if more, err := CheckTimes(append(found.Dates, at), now); err == nil {
			found.Dates = more
		}
	}
	if m := turnJob.FindStringSubmatchIndex(text); m != nil {
		job := extent{m[2], m[2] + len(repeats.Split(text[m[2]:m[3]], 2)[0])}
		found.Job = bare(g.typed(job))
	}
	if timed {
		said = append(said, hours[0].extent)
	}
	for _, d := range dates {
		said = append(said, d.extent)
	}
	return found, said
}

// assignTurn finds the need that comes up on each date, and shortens "2 cooks each week" to "2 cooks".
func (g gloss) assignTurn(s *Series, needs []need, heads headCount) {
	rota := takeTurns.MatchString(g.text)
	if s.Job != "" || !rota && repetitionsIn(withoutNeeds(g.text, needs)) == nil {
		return
	}
	for i, n := range needs {
		suffix := eachTime.FindString(g.text[n.from:n.to])
		if n.to == 0 || n.shifts.hours != nil || suffix == "" && !(rota && len(needs) == 1) {
			continue
		}
		n.to -= len(suffix)
		n.title = g.typed(n.extent)
		needs[i] = n
		job := g.withPlaces(n, heads)
		s.Job, s.Places = cmp.Or(job.Title, n.title), max(1, job.Places)
		return
	}
}

// allows reports whether a draft's times are the series' first date, or one stay that it fills from its first day.
// Several times would make a poll of it.
func (s *Series) allows(times []Time) bool {
	if len(times) != 1 || len(s.Dates) == 0 {
		return len(times) <= 1
	}
	first := dayNumber(times[0].starts())
	daily := len(s.Dates) > 1 && dayNumber(s.Dates[1].starts()) == first+1
	return dayNumber(s.Dates[0].starts()) == first && (daily || dayNumber(times[0].Ends()) <= first+1)
}

// several reports whether the days are separate occasions: neither alternatives nor one stay.
func (s series) several(text string) bool {
	if len(s.days) < 2 || s.choice || s.span {
		return false
	}
	return takeTurns.MatchString(text) || s.both && !s.adjacent()
}

func (s series) adjacent() bool {
	for i, d := range s.days[1:] {
		if next := (date{noon: s.days[i].noon.AddDate(0, 0, 1)}); !d.same(next) {
			return false
		}
	}
	return true
}
