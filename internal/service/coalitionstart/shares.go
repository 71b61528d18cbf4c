package coalitionstart

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// mostReadPlaces is the largest number that is taken for people. "50 chairs" is one person's job.
const mostReadPlaces = 12

const bracketed = `\([^()\n]*\)`

const helpers = `(?:people|ppl|persons|volunteers|helpers|of us|of you)`

var (
	// placesFirst's groups are the number, what marks it as one of people, and the job.
	placesFirst = pattern(`^(?:(?:to )?bring )?(` + number + `)( ?[x×]|(?: more)?(?: ` + helpers + `)? (?:to|for|on|by|zum))?` +
		` (\pL.*)$`)
	placesLast  = pattern(`^(.+?) (?:[x×] ?(\d+)|\((?:[x×] ?)?(\d+)(?: ?[x×]| ` + helpers + `)?\))( ` + bracketed + `)?$`)
	numberRange = pattern(`^` + number + ` (?:to|by|on|for) ` + number + `\b`)
	// amount follows a number that measures one thing.
	amount = pattern(`^(?:\S+ of\b|(?:k?g|kilos?|lbs?|pounds?|[mc]?l|lit(?:er|re|ro|ri)s?|[ck]?m|met(?:er|re)s?|dozen|` +
		`euros?|dollars?|bottles|packs?|tickets|seats|rooms|beds?|bedroom|copies|star|(?:hour|night|day|week)s?|` +
		`or|to|by|x|` + people + `)(?: |$))`)

	// toAll's groups are the word that addresses everybody, if any, and the request.
	toAll = pattern(`(?:^|[\n(¡]|[,.;:!?–—-] | and )(?:(?:please|pls|just|remember to|don['’]?t forget to) )?` +
		`(?:(every(?:one|body)|each(?: of us| person)?|all) (?:(?:should|must|please|(?:needs? |has )?to) )?)?` +
		`(brings? (?:[^.;:!?()\n]|` + bracketed + `)+|byob?\b[^,.;!?()\n]*)`)
	// toAllInverted has the verb last, as in "bitte Getränke mitbringen".
	toAllInverted = pattern(`\b(please|everybody) ([^,.;:!?\n]+ to bring)(?:$|[.,!\n])`)
	// qualifier follows a job and restricts it.
	qualifier   = pattern(`^(?:[.!]? ?` + bracketed + `|(?:,| [-–—]|,? but) (?:no|nothing|without) [^,.;:!?()\n]+)`)
	reassurance = pattern(`\bno (?:later|need|worries|rush|pressure|problem|one)\b`)
	requestEnd  = pattern(`(?:,| and| but| [-–—]) `)
)

// inWish reports whether an offset is in a sentence that has begun a list of needs.
func inWish(text string, at int) bool {
	sentences := sentenceEnd.Split(text[:at], -1)
	return wish.MatchString(sentences[len(sentences)-1])
}

// requestsIn finds what is asked of everybody who comes.
func requestsIn(text string) (all []extent) {
	for _, m := range slices.Concat(toAll.FindAllStringSubmatchIndex(text, -1), toAllInverted.FindAllStringSubmatchIndex(text, -1)) {
		said := extent{m[4], m[5]}
		words := text[said.from:said.to]
		if m[2] < 0 && (inWish(text, said.from) || countedList.MatchString(words)) {
			continue
		}
		for _, cut := range requestEnd.FindAllStringIndex(unbroken.ReplaceAllStringFunc(words, crossOut), -1) {
			next := requestEnd.Split(words[cut[1]:], 2)[0]
			if clause.MatchString(next) || wish.MatchString(next) || !isJob(next) {
				said.to = said.from + cut[0]
				break
			}
		}
		all = append(all, said)
	}
	return all
}

// jobs gives the needs their places, and adds what is asked of everybody. They never exceed a room's limits.
func (g gloss) jobs(needs []need, heads headCount, e event, now time.Time) []Job {
	jobs := []Job{}
	add := func(job Job) {
		title, err := line("title", job.Title, MaxNeed)
		job.Title = title
		if more := append(jobs, job); err == nil && CheckJobCount(more) == nil {
			jobs = more
		}
	}
	requests := requestsIn(g.text)
	spare := MaxPlaces - len(needs)
	for _, n := range needs {
		if slices.ContainsFunc(requests, n.overlaps) {
			continue
		}
		note := g.qualifierAt(n.to)
		if hours := n.shifts.hours; hours != nil {
			n.extent, n.title = n.shifts.name, g.typed(n.shifts.name)
			note = g.qualifierAt(hours[len(hours)-1].to)
		}
		job := g.withPlaces(n, heads)
		job.Title, job.Places = cmp.Or(job.Title, n.title), cmp.Or(job.Places, n.shifts.crew)
		if job.Places < 1 || job.Places-1 > spare {
			job = Job{Title: n.title, Places: 1}
		}
		spare -= job.Places - 1
		job.Title += note
		for _, shift := range g.inShifts(job, n.shifts, e, now) {
			add(shift)
		}
	}
	for _, said := range requests {
		title := g.typed(said) + g.qualifierAt(said.to)
		if rest, ok := strings.CutPrefix(title, "brings "); ok {
			title = "bring " + rest
		}
		add(Job{Title: strings.TrimRight(title, " ,"), Everybody: true})
	}
	return jobs
}

// qualifierAt is what restricts the job that ends at an offset, as in "cakes, no nuts".
func (g gloss) qualifierAt(end int) string {
	said := qualifier.FindString(g.text[end:])
	if end == 0 || reassurance.MatchString(said) || isScrap(said) {
		return ""
	}
	return strings.TrimLeft(g.typed(extent{end, end + len(said)}), ".!")
}

// guestsIn is peopleIn, for which "2 people to cook" counts only if nothing else does, and then with doubt.
func (g gloss) guestsIn(text string, needs []need) (headCount, string) {
	for _, m := range crewWords.FindAllStringIndex(text, -1) {
		if !repeats.MatchString(text[m[0]:]) { // "6 people each week" is a head count
			text = mask(text, extent{m[0], m[1]})
		}
	}
	anywhere, masked := g.peopleIn(text)
	crews := slices.DeleteFunc(slices.Clone(needs), func(n need) bool { return g.withPlaces(n, headCount{}).Places == 0 })
	if outside, _ := g.peopleIn(withoutNeeds(text, crews)); outside.n > 0 {
		return outside, masked
	}
	anywhere.sure = false
	return anywhere, masked
}

// withPlaces reads "3 mains", "2 people to cook" and "salad x2". It is the zero Job for any other need.
func (g gloss) withPlaces(n need, heads headCount) Job {
	text := g.text[n.from:n.to]
	if m := placesLast.FindStringSubmatch(text); m != nil {
		title := g.typed(extent{n.from, n.from + len(m[1])}) + g.typed(extent{n.to - len(m[4]), n.to})
		return Job{Title: title, Places: count(m[2] + m[3])}
	}
	m := placesFirst.FindStringSubmatch(text)
	if m == nil || numberRange.MatchString(text) {
		return Job{}
	}
	places := count(m[1])
	if m[2] == "" && (amount.MatchString(m[3]) || places > mostReadPlaces || heads.sure && places > heads.n) {
		return Job{}
	}
	return Job{Title: g.typed(extent{n.to - len(m[3]), n.to}), Places: places}
}
