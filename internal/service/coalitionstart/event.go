package coalitionstart

import (
	"slices"
	"strings"
	"time"
)

// event is when a goal says that it takes place.
type event struct {
	times           []Time
	said            []extent // the words that were used
	askDay, askHour bool
}

// series is days that belong together: one, several to choose from, or the first and last of a span.
type series struct {
	extent
	days         []date
	choice, span bool
	both         bool // joined by "and"
}

const filler = `(?:[\x00 ,()?、]|\n[-*•]?|\b(?:on|the|in|from|maybe|else|next|` + dayPart + `)\b)*`

var (
	// link is what stands between the days of a series. Its groups are for a choice, a span and "and".
	link      = pattern(`^\.?` + filler + `(?:(or|/)|([-–]|to|until|till?|through|thru)|(and|&))?` + filler + `$`)
	clauseEnd = pattern(`[,;!?\n()]|\.(?: |$)| [-–—] |\b(?:but|and|because)\b`)
	negation  = pattern(`\b(?:not|never|cannot|cant|wont|doesnt|dont|\w+n['’]t|except|unless|neither|nor|instead of|rather than|other than|apart from|no good|no longer|` +
		`(?:is|are|s|m) (?:out|off|bad|full|away|working)|busy|unavailable|impossible|closed|cancell?ed|was|were)\b`)
	contrast = pattern(`\b(?:not|instead of|rather than)(?: on| at| the)? $`)
	// notTheEvent precedes a deadline, or a day that is excluded.
	notTheEvent = pattern(`\b(?:by|before|until|till?|due|deadline(?: is)?|later than|since|no|any\w*(?: \w+)? but|rsvp|reply|know):?(?: (?:on|the|this|next|end of|eod|\x00+))* $`)
	// Around a day, these words make it another day, or many.
	shiftedBefore = pattern(`(?:\b(?:every|each|other|after|between|first|second|third|fourth|last|following|a|any|(?:weeks?|weekend|days?) (?:of|on|from))|\d(?:st|nd|rd|th))(?: the)? $` +
		`|\d\.? ?[-–] ?$|\b(?:one ` + dayPart + `|one day|(?:m|is|are|get|gets|be) back|leaves)\b[^.,]*$`)
	shiftedAfter = pattern(`^,? (?:after (?:next|that|christmas|easter)|before|week|last|at the latest|onwards?|next year|or)\b|^ ?[-–] ?\d+(?:$|[.,])`)
	otherPeriod  = pattern(`\b(?:(?:in|of|early|mid|late)[ -]` + month + `|next month|week after|in \S+ (?:week|month)s?)\b`)
	otherTime    = pattern(`\b(?:some ?time|(?:before|after) (?:that|then)|(?:day|night|week|weekend) before)\b`)
	polling      = pattern(`\b(?:which|poll|vote|options|pick one|possible dates|what works|who(?:['’]?s| is) free|` +
		`when (?:can|works|suits))\b`)
	nextWeek     = pattern(`\bnext week\b`)
	nextWord     = pattern(`\bnext\b`)
	thisWord     = pattern(`^this `)
	moved        = pattern(`\b(?:move[ds]?|moving|postpone|reschedule|push|change|switch)\w*\b.*\bfrom (?:the )?$`)
	partOfDay    = pattern(dayPart)
	meetingWords = pattern(`^(?:[\x00 :]|\b(?:we|let['’]?s|meet(?:ing)?|start(?:s|ing)?|say|how about|time|always|each|all|both|ok|yes|maybe|or|` + dayPart + `)\b)*$`)
)

// eventIn reads the event's time from a gloss's text, whose hours and head count are masked.
// It gives none where the words allow another reading.
func (g gloss) eventIn(text string, hours []hour, now time.Time) event {
	dates := g.datesIn(text, now)
	s, ok := weekIn(text, dates, now)
	if !ok && !otherTime.MatchString(text) {
		s, ok = eventSeries(text, dates)
	}
	if !ok {
		return event{askDay: true}
	}
	hours = s.ownHours(text, hours)
	e := event{said: []extent{s.extent}}
	readings, doubtful := s.readings(text, now)
	for _, days := range readings {
		for _, t := range s.times(text, days, hours) {
			if _, err := CheckTimes([]Time{t}, now); err != nil {
				return event{askDay: true}
			}
			e.times = append(e.times, t)
			e.askHour = e.askHour || t.AllDay && (t.End == "" || len(hours) > 0)
		}
	}
	if e.times, _ = CheckTimes(e.times, now); e.times == nil { // also for too many
		return event{askDay: true}
	}
	for _, h := range hours {
		if !e.askHour && !slices.Contains(e.said, h.extent) {
			e.said = append(e.said, h.extent)
		}
	}
	e.askDay = doubtful || g.unknown
	return e
}

func seriesOf(text string, days []date) (all []series) {
	for i, d := range days {
		var m []string
		if i > 0 {
			m = link.FindStringSubmatch(text[days[i-1].to:d.from])
		}
		if m == nil {
			all = append(all, series{extent: d.extent, days: []date{d}})
			continue
		}
		s := &all[len(all)-1]
		s.to = d.to
		if last := &s.days[len(s.days)-1]; m[1]+m[3] == "" && len(m[2]) < 2 && last.same(d) { // "Friday (8 January)"
			if last.weekday {
				last.noon, last.weekday = d.noon, d.weekday
			}
			continue
		}
		d.closes = m[2] != ""
		s.days = append(s.days, d)
		s.choice, s.span, s.both = s.choice || m[1] != "", s.span || m[2] != "", s.both || m[3] != ""
		if !d.closes && polling.MatchString(text) && (m[3] == "" || !s.adjacent() || s.choice) {
			s.choice, s.both = true, false
		}
	}
	return all
}

func (d date) same(other date) bool {
	return d.noon.Equal(other.noon) || (d.weekday || other.weekday) && d.noon.Weekday() == other.noon.Weekday()
}

func (s series) covers(d date) bool {
	return slices.ContainsFunc(s.days, d.same) || s.span && d.noon.After(s.days[0].noon) && d.noon.Before(s.days[len(s.days)-1].noon)
}

// eventSeries is the series that is neither a deadline nor refused. Any other such series must only repeat its days.
func eventSeries(text string, days []date) (found series, ok bool) {
	var wanted, refused []date
	all := seriesOf(text, days)
	for i, s := range all {
		upToNext := text
		if i+1 < len(all) {
			upToNext = text[:all[i+1].from]
		}
		switch before := text[:s.from]; {
		case negated(upToNext, s.extent):
			refused = append(refused, s.days...)
		case notTheEvent.MatchString(before):
		case shiftedBefore.MatchString(before) || shiftedAfter.MatchString(text[s.to:]) || s.span && moved.MatchString(before):
			return found, false
		default:
			if !ok || found.days[0].weekday && !s.days[0].weekday {
				found, ok = s, true
			}
			wanted = append(wanted, s.days...)
		}
	}
	stray := func(d date) bool { return d.noon.IsZero() || !found.covers(d) }
	return found, ok && !slices.ContainsFunc(wanted, stray) && (found.span || !slices.ContainsFunc(refused, found.covers))
}

func lastClause(text string) string {
	clauses := clauseEnd.Split(text, -1)
	return clauses[len(clauses)-1]
}

// negated reports whether the clause around some words denies something. In "Saturday not Friday", the text ends before Friday.
func negated(text string, e extent) bool {
	after := clauseEnd.Split(contrast.ReplaceAllString(text[e.to:], ""), 2)[0]
	return negation.MatchString(lastClause(text[:e.from])) || negation.MatchString(after)
}

// readings are the days of the series. Early in a week, "next Saturday" has two readings; on a Saturday, "Saturday" is doubtful.
func (s series) readings(text string, now time.Time) (all [][]time.Time, doubtful bool) {
	first, weeks := s.days[0], []int{0}
	if !yearWord.MatchString(text[s.from:s.to]) && !monthName.MatchString(text[s.from:s.to]) && otherPeriod.MatchString(text) {
		return nil, true
	}
	thisWeek := func(d time.Time) bool { return (d.Weekday()+6)%7 >= (now.Weekday()+6)%7 }
	ahead, everyNext := (first.noon.Weekday()-now.Weekday()+7)%7, nextWeek.MatchString(text)
	saysNext := func(d date) bool { return nextWord.MatchString(text[d.from:min(len(text), d.to+len(" next"))]) }
	switch {
	case !first.weekday:
	case everyNext || saysNext(first) && (ahead <= 1 || !thisWeek(first.noon)):
		weeks = []int{1}
	case saysNext(first):
		weeks, doubtful = []int{0, 1}, true
	case ahead == 0 && !thisWord.MatchString(text[first.from:]):
		weeks, doubtful = []int{1}, true
	}
	for _, week := range weeks {
		var days []time.Time
		for i, d := range s.days {
			if d.weekday && thisWeek(d.noon) && (week == 1 || i > 0 && saysNext(d) && !saysNext(first)) {
				d.noon = d.noon.AddDate(0, 0, 7)
			}
			for d.weekday && i > 0 && (!s.choice || !first.weekday) && !d.noon.After(days[i-1]) {
				d.noon = d.noon.AddDate(0, 0, 7)
			}
			days = append(days, d.noon)
		}
		all = append(all, days)
	}
	return all, doubtful
}

// ownHours leaves out the hours of other things, as in "the shop closes at 6".
func (s series) ownHours(text string, hours []hour) (own []hour) {
	for _, h := range hours {
		between := ""
		if h.to <= s.from {
			between = text[h.to:s.from]
		} else if h.from >= s.to {
			between = text[s.to:h.from]
		}
		before := text[:h.from]
		if notTheEvent.MatchString(before) {
			continue
		}
		near := !clauseEnd.MatchString(strings.Trim(between, " ,.()")) && !strings.HasPrefix(between, ". ") && !strings.HasPrefix(between, ", ")
		near = near || meetingWords.MatchString(lastClause(before)) || link.MatchString(between)
		h.sure = h.sure && near && !negated(text, h.extent) && !strings.HasSuffix(fold(before), "after ")
		own = append(own, h)
	}
	return own
}

// times gives each day its hours, or leaves the days whole if it is unclear which go together.
func (s series) times(text string, days []time.Time, hours []hour) (all []Time) {
	if slices.ContainsFunc(hours, func(h hour) bool { return !h.sure }) {
		hours = nil
	}
	if s.choice && s.span && !s.both {
		return s.spans(days)
	}
	if len(days) > 1 && (!s.choice || s.span || s.both) {
		return s.spanned(days, hours)
	}
	for i, day := range days {
		own := hours
		if s.pairs(hours) {
			own = hours[i : i+1]
		} else if !s.shares(text, hours) {
			own = nil
		}
		if len(own) == 0 {
			all = append(all, newTime(day, day, true))
		}
		for _, h := range own {
			all = append(all, h.between(day, day))
		}
	}
	return all
}

// spans reads "22-24 January or 29-31 January".
func (s series) spans(days []time.Time) (all []Time) {
	for i, d := range s.days {
		switch {
		case !d.closes:
			all = append(all, newTime(days[i], days[i], true))
		case s.days[i-1].closes || !days[i].After(days[i-1]):
			return nil
		default:
			all[len(all)-1] = newTime(days[i-1], days[i], true)
		}
	}
	return all
}

func (s series) spanned(days []time.Time, hours []hour) []Time {
	switch {
	case len(days) != 2 || s.choice || !days[1].After(days[0]) || !s.span && !(s.both && days[0].AddDate(0, 0, 1).Equal(days[1])):
		return nil
	case s.span && s.pairs(hours):
		return []Time{hour{start: hours[0].start, end: hours[1].end}.between(days[0], days[1])}
	}
	return []Time{newTime(days[0], days[1], true)}
}

// pairs reports whether each day is followed by one hour.
func (s series) pairs(hours []hour) bool {
	if len(hours) != len(s.days) {
		return false
	}
	for i, d := range s.days {
		if hours[i].from < d.to || i > 0 && hours[i-1].to > d.from {
			return false
		}
	}
	return true
}

// shares reports whether the hours hold for every day.
func (s series) shares(text string, hours []hour) bool {
	for _, h := range hours {
		if h.extent != hours[0].extent && h.start != hours[0].start || s.choice && h.from > s.from && h.to < s.to {
			return false
		}
	}
	return !s.choice || !partOfDay.MatchString(text[s.from:s.to])
}

// between is the hour's start on one day and its end on another, or after midnight. If the clocks skip the start, the days stay whole.
func (h hour) between(first, last time.Time) Time {
	on := func(day time.Time, minutes int) time.Time {
		return time.Date(day.Year(), day.Month(), day.Day(), 0, minutes, 0, 0, day.Location())
	}
	start, end := on(first, h.start), on(last, h.end)
	if 60*start.Hour()+start.Minute() != h.start {
		return newTime(first, last, true)
	}
	if end.Before(start) {
		end = on(last.AddDate(0, 0, 1), h.end)
	}
	return newTime(start, end, false)
}
