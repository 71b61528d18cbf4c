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

// reading is what the rules, which know English only, find in a goal.
type reading struct {
	people   int
	deadline time.Time
	needs    []string
	spans    []Span
}

func read(goal string, now time.Time) reading {
	goal = tidy(goal)
	r := reading{people: defaultPeople, needs: needsIn(goal), spans: []Span{}}
	if n, words := headCount(goal); n > 0 {
		r.people, r.spans = n, append(r.spans, Span{words, "people"})
	}
	for _, m := range daysIn(goal) {
		words := goal[m[0]:m[1]]
		if at := when(words, now); at.After(now) && at.Sub(now) <= maxLife {
			if r.spans = append(r.spans, Span{words, "time"}); at.After(r.deadline) {
				r.deadline = at
			}
		}
	}
	r.deadline = cmp.Or(r.deadline, now.Add(defaultLife))
	for _, need := range r.needs {
		r.spans = append(r.spans, Span{need, "need"})
	}
	return r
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

func pattern(text string) *lazyregexp.Regexp { return lazyregexp.New(`(?i)` + text) }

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

const (
	people = `(?:of us|people|ppl|persons|friends?|mates|(?:flat|house|room|class|team)mates?|colleagues?|co-?workers?|neighbou?rs?|strangers|volunteers?|members|others?|` +
		`engineers|students|parents|families|guests|adults?|kids?|child(?:ren)?|players|travell?ers)`
	group = number + ` (?:other )?` + people + `\b`
)

var (
	numbers    = pattern(`\b` + number + `\b`)
	groups     = pattern(`\b(?:(me (?:and|\+|&)|I and|with) (?:my )?)?` + group + `(?:(?:,| and| \+| &) ` + group + `)*( and (?:me|I)\b)?`)
	groupOf    = pattern(`\b(?:team|group|party|family) of ` + number + `\b`)
	servings   = pattern(`\b(for ` + number + `)(?:$|\n|[,.!?;:](?:\s|$)| (?:on|at|in|by|this|next|we|i|needs?|` + day + `)\b)`)
	names      = lazyregexp.New(`(?:\p{Lu}\p{Ll}+, )+\p{Lu}\p{Ll}+,? (?:and|&) (?:I|me)\b`)
	notAPerson = pattern(`^(?:hi|hello|hey|ok|okay|so|well|yes|` + day + `), `)
)

// headCount is how many people a goal names, and the words that say so; 0 if it names none, or too many.
func headCount(goal string) (int, string) {
	var candidates [][2]string // the words, and those that count the author on top
	for _, m := range groups.FindAllStringSubmatch(goal, -1) {
		candidates = append(candidates, [2]string{m[0], m[1] + m[2]})
	}
	candidates = append(candidates, [2]string{groupOf.FindString(goal)})
	if m := servings.FindStringSubmatch(goal); m != nil {
		candidates = append(candidates, [2]string{m[1]})
	}
	for _, c := range candidates {
		n := min(len(c[1]), 1)
		for _, text := range numbers.FindAllString(c[0], -1) {
			n += count(text)
		}
		if n >= 1 && n <= MaxPeople && !strings.EqualFold(c[0], "one of us") {
			return n, c[0]
		}
	}
	if list := notAPerson.ReplaceAllString(names.FindString(goal), ""); list != "" {
		return min(strings.Count(strings.Replace(list, ", and ", " and ", 1), ",")+2, MaxPeople), list
	}
	return 0, ""
}
