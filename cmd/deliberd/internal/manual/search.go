package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"
)

// What a word of the query is worth, by where a section has it. Its occurrences in the text add less than 1, so
// titles and headings come first.
const (
	inTitle     = 4.0 // for the section at the top of the page
	inHeading   = 2.0
	inGlossary  = 3.0 // for a section of the glossary with a row that defines the word
	underTitle  = 0.5 // for the page's other sections
	textDamping = 3.0 // the number of occurrences that are worth 0.5
)

const glossary = "guide/concepts"

// fillers are the words of a question that say nothing about its subject.
const fillers = " a an and are can do does for how i in is it my of on or the to what when where why with "

// Results are the best sections for a query.
type Results struct {
	Hits    []Hit `json:"hits"`
	Total   int   `json:"total"`   // sections that match as well, including those beyond the limit
	Partial bool  `json:"partial"` // no section has all words
}

// Hit is a page or a section that has words of a query.
type Hit struct {
	Topic   string `json:"topic"`
	Command string `json:"command"`
	Title   string `json:"title"`
	Excerpt string `json:"excerpt"`
}

// match is a section with what each word of the query is worth in it.
type match struct {
	page    *Page
	section int
	worth   []float64
	words   int // how many of the query's words it has
	score   float64
}

// Search finds the sections that have all words of a query in any of their forms, best first. Rare words count more.
// A reader's words are often not the manual's, so if no section has them all, it finds those that have the most.
func (m *Manual) Search(query string, limit int) (r Results) {
	wanted := queryTerms(query)
	var matches []match
	sectionsWith, sections, most := make([]float64, len(wanted)), 0.0, 0
	for _, p := range m.Pages {
		for i := range p.sections() {
			sections++
			found := match{page: p, section: i, worth: weigh(p, i, wanted)}
			for t, worth := range found.worth {
				if worth > 0 {
					sectionsWith[t]++
					found.words++
				}
			}
			matches, most = append(matches, found), max(most, found.words)
		}
	}
	matches = slices.DeleteFunc(matches, func(found match) bool { return found.words < max(most, 1) })
	for i := range matches {
		for t, worth := range matches[i].worth {
			matches[i].score += worth * math.Log(1+sections/max(sectionsWith[t], 1))
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Compare(b.score, a.score) })
	for _, found := range matches[:min(limit, len(matches))] {
		r.Hits = append(r.Hits, m.hit(found, wanted))
	}
	r.Total, r.Partial = len(matches), most < len(wanted)
	return r
}

// weigh returns what each term is worth in a section.
func weigh(p *Page, index int, wanted []string) []float64 {
	s := p.sections()[index]
	title, heading, text := terms(p.Title+" "+p.base()), terms(s.heading), terms(s.body)
	worth := make([]float64, len(wanted))
	for t, term := range wanted {
		switch {
		case index == 0 && slices.Contains(title, term):
			worth[t] = inTitle
		case p.Name == glossary && definition(s.body, wanted) != "":
			worth[t] = inGlossary
		case slices.Contains(heading, term):
			worth[t] = inHeading
		case slices.Contains(title, term):
			worth[t] = underTitle
		}
		n := float64(count(text, term))
		worth[t] += n / (n + textDamping)
	}
	return worth
}

// definition returns the table row whose first cell has exactly the wanted terms, or "".
func definition(body string, wanted []string) string {
	for line := range strings.Lines(body) {
		if !isRow(line) {
			continue
		}
		name := rewriteInline(cells(line)[0], func(label, _ string) string { return label })
		if slices.Equal(queryTerms(name), wanted) {
			return line
		}
	}
	return ""
}

func count(terms []string, wanted string) (n int) {
	for _, term := range terms {
		if term == wanted {
			n++
		}
	}
	return n
}

func (m *Manual) sectionTopic(p *Page, index int) string {
	if index == 0 {
		return m.Topic(p, "")
	}
	return m.Topic(p, p.sections()[index].anchor)
}

func (m *Manual) hit(found match, wanted []string) Hit {
	s := found.page.sections()[found.section]
	topic := m.sectionTopic(found.page, found.section)
	text := cmp.Or(definition(s.body, wanted), s.body)
	hit := Hit{Topic: topic, Command: Command + topic, Title: found.page.Title, Excerpt: excerpt(text, wanted)}
	if found.section > 0 {
		hit.Title += ": " + s.heading
	}
	return hit
}

// excerpt returns the first sentence or table row that has the most terms, as plain text on one line.
func excerpt(body string, wanted []string) string {
	text := strings.NewReplacer("\n\n", "\n", "\n|", "\n|", "\n* ", "\n", ". ", ".\n", ".\n", ".\n", "\n", " ").Replace(body)
	best, most := "", -1
	for sentence := range strings.Lines(text) {
		if isBlank(sentence) || isRule(sentence) {
			continue
		}
		if isRow(sentence) {
			sentence = strings.Join(cells(sentence), ": ")
		}
		sentence = rewriteInline(sentence, func(label, _ string) string { return label })
		has, n := terms(sentence), 0
		for _, term := range wanted {
			n += min(1, count(has, term))
		}
		if n > most && len(has) > 0 && !strings.Contains(sentence, "```") {
			best, most = sentence, n
		}
	}
	return strings.Join(strings.Fields(best), " ")
}

// queryTerms drops the fillers of a query, unless it has nothing else.
func queryTerms(query string) []string {
	all := words(query)
	telling := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return strings.Contains(fillers, " "+word+" ") })
	if len(telling) == 0 {
		telling = all
	}
	return slices.Compact(slices.Sorted(slices.Values(terms(strings.Join(telling, " ")))))
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		return r != '_' && !unicode.IsLetter(r) && !unicode.IsNumber(r)
	})
}

func terms(text string) []string {
	all := words(text)
	for i, word := range all {
		all[i] = stem(word)
	}
	return all
}

// stem makes the regular forms of an English word equal, such as policy and policies, or rotate and rotating.
func stem(word string) string {
	const shortest = 3
	if root, ok := strings.CutSuffix(word, "ies"); ok && len(root) >= shortest {
		return root + "y"
	}
	if strings.HasSuffix(word, "ss") {
		return word
	}
	for _, ending := range []string{"s", "ing", "ed", "ion", "e"} {
		if root, ok := strings.CutSuffix(word, ending); ok && len(root) >= shortest {
			word = root
		}
	}
	return word
}
