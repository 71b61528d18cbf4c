package coalitionstart

import "strings"

const markedHour = `\d\d?(?:[:h]\d\d(?: ?h)?| ?h)`

var (
	// hourRanges are "de 20h à 2h", "de 18 a 21" and "dalle 18 alle 21", word for word. Two groups are their prepositions.
	hourRanges = pattern(`\b(?:((?:of|from|at)(?: las)?) (?:` + markedHour + `|noon) (at|to|until(?: las)?)` +
		`|(of) \d\d? (to)|(at|of las) \d\d? (at)) (?:\d|noon|midnight)`)
	beforeDate = pattern(`(\pL+)\.?,? \d\d?(?:[./]\d|\.? (?:of )?` + month + `\b)`)
	// everyWord is "alle 2 Wochen" and "immer Dienstag".
	everyWord = pattern(`\b(?:(all) \d+ week|(always(?: on)?) ` + weekday + `)`)
	// atWord is the Italian "ore 20".
	atWord = pattern(`\b(hours) \d`)
	// splitNeed is the Dutch "we hebben stoelen nodig".
	splitNeed = pattern(`\b(heb(?:ben)?) [^.!?:\n]+( needed)(?:$|[^:])`)
)

// translateIdioms rewrites what a translation of single keywords leaves unreadable.
func (g *gloss) translateIdioms(l language) {
	g.replace(everyWord, "every", 1, 2)
	g.replace(atWord, "at", 1)
	g.replacePairs(hourRanges.FindAllStringSubmatchIndex(g.text, -1), "at", "to")
	g.replacePairs(splitNeed.FindAllStringSubmatchIndex(g.text, -1), "need", ".")
	var edits []edit
	for _, m := range beforeDate.FindAllStringSubmatchIndex(g.text, -1) {
		short := extent{m[2], m[3]}
		if name := l.english[strings.ToLower(g.typed(short))+"."]; name != "" {
			edits = append(edits, edit{short, name})
		}
	}
	g.apply(edits)
}

// replacePairs replaces the odd groups of some matches with one text, and the even groups with another.
func (g *gloss) replacePairs(matches [][]int, odd, even string) {
	var edits []edit
	for _, m := range matches {
		for i := 2; i < len(m); i += 4 {
			if m[i] >= 0 {
				edits = append(edits, edit{extent{m[i], m[i+1]}, odd}, edit{extent{m[i+2], m[i+3]}, even})
			}
		}
	}
	g.apply(edits)
}
