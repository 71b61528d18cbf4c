package coalitionstart

import "strings"

const (
	people = `(?:of us|people|ppl|pax|persons|friends?|mates|(?:flat|house|room|class|team)mates?|colleagues?|co-?workers?|neighbou?rs?|strangers|volunteers?|members|others?|` +
		`attendees|participants|folks|engineers|students|parents|families|guests|adults?|kids?|child(?:ren)?|players|travell?ers)`
	about = `(?:about|around|roughly|approx(?:imately|\.)?|circa|ca\.?|maybe|up to|at least|max\.?|~)`
	group = number + ` ?(?:other )?` + people + `\b`
	// countEnd follows a number that counts nothing else.
	countEnd = `(?:$|\n|[,.!?;:)](?:\s|$)| [-–(\x00]| (?:on|at|in|by|the|this|next|now|and|so|with|total|we|i|needs?|` + day + `)\b)`
	person   = `(?:(?-i:\p{Lu}\p{Ll}+(?:-\pL+)?)|my (?:wife|husband|partner|brother|sister|mum|mom|dad)\b)`
	persons  = person + `(?:(?:, ` + person + `)*,? (?:and|&) ` + person + `)?`
)

var (
	numbers = pattern(`\b(?:\d+(?:[.,]\d+)*|` + number + `\b)`)
	// counted has one group for each way to give a number of people.
	counted = pattern(`\b(?:((?:(?:me (?:and|\+|&)|I and|with|help from) (?:my )?)?` + group + `(?:(?:,| and| \+| &) ` + group + `)*(?: and (?:me|I)\b)?)` +
		`|((?:(?:team|group|party|family) of|we|people:) ` + number + `)\b|((?:for|we(?:['’]re| are|['’]ll be| will be)(?: now)?) (?:` + about + ` ?)?` + number + `)` + countEnd + `)`)
	plusAuthor  = pattern(`^(?:me|I|with|help) | (?:me|I)$`)
	roughly     = pattern(`(?:\b` + number + `(?: ?[-–/] ?| or | to )|\b(?:needs?|invite|inviting|up to|at least) )$`)
	subgroup    = pattern(`^ (?:is|are|has|have|can|eats?|do|don|will)\b`)
	vagueBefore = pattern(about + ` ?` + number + `|\b(?:some|unos|unas|uns|umas|so) ` + number)
	vagueAfter  = pattern(`^,? (?:or so|or more|ish|maybe|max|tops|roughly|so far|about)\b`)
	corrected   = pattern(`\bnow\b`)
	andMore     = pattern(`^(?:['’]s|,? (?:plus|\+|(?:and|&) (?:the|his|her|their|my|our|some|a few|maybe|friends|family|kids)\b)| (?-i:\p{Lu}\pL+)(?:,| and) (?-i:\p{Lu}))`)

	names      = pattern(person + `(?:, ` + person + `)*,? (?:and|&) (?:I|me)\b|\b(?:me(?:,| and| &)|help from) ` + persons)
	withNames  = pattern(`\bwith ` + persons)
	personName = pattern(person)
	notAPerson = pattern(`^(?:hi|hello|hey|ok|okay|so|well|yes|me|help|with|dinner|lunch|party|pizza|zoom|january|february|march|july|\w+ber|` + day + `)$`)
	placeCue   = pattern(`(?:\b(?:in|at|to|on)|\d) $`)
)

// headCount is how many people a goal names.
type headCount struct {
	extent
	n     int // 0 for none, or too many
	sure  bool
	vague bool // it is an estimate
}

// peopleIn takes the largest count, or one that says "now". It also masks every count in the text.
func (g gloss) peopleIn(text string) (best headCount, masked string) {
	masked = text
	for _, m := range counted.FindAllStringSubmatchIndex(text, -1) {
		c := headCount{extent: extent{m[0], max(m[3], m[5], m[7])}}
		before, said, after := text[:c.from], text[c.from:c.to], text[c.to:]
		if said[0] <= '9' && afterMonth.MatchString(before) { // "Jan 12 kids' party"
			continue
		}
		masked = mask(masked, c.extent)
		for _, n := range numbers.FindAllString(said, -1) {
			c.n += count(n)
		}
		if plusAuthor.MatchString(said) {
			c.n++
		}
		c.sure = c.n > 1 && !roughly.MatchString(before) && !andMore.MatchString(after)
		c.vague = vagueBefore.MatchString(text[max(0, c.from-len("approximately ")):c.to]) || vagueAfter.MatchString(after)
		switch {
		case c.n < 1 || c.n > MaxPeople || strings.EqualFold(said, "one of us"):
		case best.n == 0 || corrected.MatchString(text[max(0, c.from-len("now ")):min(len(text), c.to+len(" now "))]):
			best = c
		case c.n > best.n:
			best = headCount{extent: c.extent, n: c.n}
		case c.n < best.n && !subgroup.MatchString(after):
			best.sure = false
		}
	}
	if masked == text {
		best = g.namedPeople(text)
	}
	return best, masked
}

// namedPeople counts a list of names, and the author.
func (g gloss) namedPeople(text string) headCount {
	at := names.FindStringIndex(text)
	if at == nil && !g.translated { // German capitalizes every noun
		at = withNames.FindStringIndex(text)
	}
	if at == nil {
		return headCount{}
	}
	n := 1
	for i, name := range personName.FindAllString(text[at[0]:at[1]], -1) {
		if !notAPerson.MatchString(name) && (i > 0 || !strings.HasPrefix(text[at[0]:], name) || !placeCue.MatchString(text[:at[0]])) {
			n++
		}
	}
	if n == 1 || n > MaxPeople {
		return headCount{}
	}
	return headCount{extent: extent{at[0], at[1]}, n: n, sure: n > 2 && !g.chat && !andMore.MatchString(text[at[1]:])}
}
