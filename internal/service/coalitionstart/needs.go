package coalitionstart

import (
	"slices"
	"strings"
	"unicode"
)

const (
	clock      = `(?:\d\d?(?:[:.]\d\d)? ?[ap]m|\d\d?[:h]\d\d|noon|midnight)`
	timeOfNeed = `(?:(?:(?:due |ready )?(?:by|before|until|till|on|for|from|over|at|around)|no later than) )?` +
		`(?:` + onWeekday + day + `(?: (?:morning|afternoon|evening|night))?|` + clock + `|asap|soon|urgently|at the latest)`
)

var (
	// wish is what a list of needs follows. Its groups are a negation, and what makes "needs" a noun.
	wish = pattern(`(?:\b(not|never|no|no longer|dont|\w+n['’]t) (?:really |even |actually )?|\b(special|the|our|their|your|my) )?` +
		`\b(?:(?:needs?|wants?|would like|looking for|ha(?:ve|s) to)(?: ?:\s?|\s)|(?:needed|jobs|tasks|to[ -]?do|bring|sign[ -]?ups?) ?:\s?` +
		`|(?:sign up (?:to bring|for)|who (?:can bring|brings|is bringing)(?: what)?)(?: ?[:?])?\s)`)
	countedList = pattern(`\bbring (\d+ \pL[^,.]*(?:,| and) \d)`)
	// lastList is a closing sentence that only enumerates, in a script without spaces.
	lastList     = pattern(`。 ?((?:[^。、]{1,12}、){2,}[^。、]{1,12})。?$`)
	noList       = pattern(`^(?:for|is|this|that)\b`)
	bullet       = pattern(`(?:^|\s)(?:[-*•–]|\d[.)]) `)
	firstBullet  = pattern(`^(?:[-*•–]|1[.)]) `)
	sentenceEnd  = pattern(`[.!?](?:\s|$)|[。！？]`)
	separator    = pattern(`[,;] |[;\n，、،]|(?:^| )(?:and|but|plus|as well as|[&+•]) |,$`)
	abbreviation = pattern(`\b(?:e\.g|i\.e|st|dr|mrs?|ms|prof|ca|approx|incl|vs)\. `)
	// unbroken are the words within which nothing separates, and no sentence ends.
	unbroken = pattern(`\([^()]*\)|"[^"]*"|“[^”]*”|` + abbreviation.String() + `|\b` + calendar + `\b|\bbetween \S+ and ` +
		`|\b(?:fish (?:and|&) chips|salt (?:and|&) pepper|bed (?:and|&) breakfast|mac (?:and|&) cheese|q (?:and|&) a)\b`)

	leadIn    = pattern(`^(?:(?:and|then|also|maybe|to|of|please) )+`)
	clause    = pattern(`^(?:i|we|you|he|she|it|they|them|every(?:one|body)|there|let['’]?s|can (?:you|any\w+|some\w+)|who)(?:$|[ '’])`)
	remark    = pattern(`^(?:e\.g|i\.e|etc|so on|ideally|preferably|because|since|so|which|if|not|no|please|thanks|thank you)(?:$|[ .])`)
	reason    = pattern(` (?:because|since|so that|so (?:we|i)|if possible)\b.*`)
	lastWords = pattern(`(?:^| )(?:(last) )?(?:` + timeOfNeed + `|at \d\d?(?: ?h)?|or|please|pls|too|as well|etc|we|i)$`)
	firstTime = pattern(`^(?:by|until|on|for) ` + day + ` `)
	// preamble says who should help, or announces the list.
	preamble = pattern(`^(?:(?:some )?help|a hand|the following|these|` + group + `)\b[^:.!?\n]*:\s|^help from ` + persons + `(?: (?:with|to|for) )?`)
	// fact is an item that says something about the event.
	fact      = pattern(`^(?:\S+ ){1,3}(?:is|are|has|will|can['’]t)\b|^(?:for )?` + number + ` (?:of us|people|ppl|vegetarians?|vegans?)$|^(?:at \D|chez |(?:when|where|who|date|time|place): )|^help$|^(?:call|text) me\b`)
	colon     = pattern(`:\s`)
	factLabel = pattern(`\b(?:what|when|where|who|dates?|times?|place|location|venue|address|people) ?$`)
	relative  = pattern(`\b(?:that|who|which|what|where|if|sure)\b[^:]`)
	intention = pattern(`\b(?:wants?|like|ha(?:ve|s)) to\b|\bneeds? help\b`)
	innerTime = pattern(` (?:by|before|on) ` + day + `( (?:at|in|from|with|for|near) )`)
)

// needsIn lists what a goal wishes for. Without a wish, it takes a list after a colon.
func needsIn(goal string) []string {
	wishes := slices.DeleteFunc(wish.FindAllStringSubmatchIndex(goal, -1), func(m []int) bool {
		return m[2] < 0 && (m[4] >= 0 && !strings.Contains(goal[m[0]:m[1]], ":") || noList.MatchString(goal[m[1]:]))
	})
	var found []string
	for i, m := range wishes {
		end := len(goal)
		if i+1 < len(wishes) {
			end = wishes[i+1][0]
		}
		if m[2] < 0 {
			found = append(found, listed(goal[m[1]:end], end < len(goal))...)
		}
	}
	if len(wishes) > 0 {
		return found
	}
	if items := listed(unannounced(goal), false); len(items) > 1 {
		return items
	}
	return nil
}

// unannounced is the text from where a list begins that no wish introduces.
func unannounced(goal string) string {
	if m := countedList.FindStringSubmatchIndex(goal); m != nil {
		return goal[m[2]:]
	}
	if m := lastList.FindStringSubmatch(goal); m != nil {
		return m[1]
	}
	for _, m := range colon.FindAllStringIndex(goal, -1) {
		heading, list := lastClause(goal[:m[0]]), goal[m[1]:]
		if !names.MatchString(list) && !describes.MatchString(list) && !polling.MatchString(heading) && !factLabel.MatchString(heading) {
			return list
		}
	}
	return ""
}

// need is an item of a goal's list. Its extent is empty if its words are not in one piece.
type need struct {
	extent
	title  string // in the author's words
	aside  bool   // it is not in a list
	shifts shifts
}

// needs lists the goal's needs. whole is false if some were left out.
func (g gloss) needs() (needs []need, whole bool) {
	if g.unknown && foreignTime.MatchString(unannounced(g.text)) { // its words for days cannot be told from jobs
		return nil, true
	}
	whole = true
	after := 0
	if m := wish.FindStringIndex(g.text); m != nil {
		after = m[1]
	}
	inLists := needsIn(g.text)
	for i, words := range slices.Concat(inLists, asidesIn(g.text)) {
		aside := i >= len(inLists)
		if g.translated { // "wer bringt Saft mit?"
			words = strings.TrimSuffix(words, " with")
		}
		var said extent
		if at := indexFrom(g.text, words, after); at >= 0 {
			said = extent{at, at + len(words)}
			words, after = g.typed(said), said.to
		}
		if !g.translated {
			words = innerTime.ReplaceAllString(words, "${3}")
		}
		switch title, err := line("need", words, MaxNeed); {
		case slices.ContainsFunc(needs, func(old need) bool { return strings.EqualFold(old.title, title) }):
		case aside && slices.ContainsFunc(needs, func(old need) bool { return old.overlaps(said) }):
		case err != nil || len(needs) == MaxJobs:
			whole = false
		default:
			needs = append(needs, need{extent: said, title: title, aside: aside})
		}
	}
	return needs, whole
}

// indexFrom prefers a match after an offset, because a job's words may also be in the event's name.
func indexFrom(text, words string, from int) int {
	if at := strings.Index(text[from:], words); at >= 0 {
		return from + at
	}
	return strings.Index(text, words)
}

func withoutNeeds(text string, needs []need) string {
	for _, n := range needs {
		text = mask(text, n.extent)
	}
	return text
}

func crossOut(words string) string { return strings.Repeat("x", len(words)) }

// listed reads the list at the start of a text. If a wish follows, the last words may be its subject.
func listed(text string, wishFollows bool) (needs []string) {
	text = preamble.ReplaceAllString(text, "")
	if firstBullet.MatchString(text) {
		text = bullet.ReplaceAllString(text, ";")
	}
	masked := unbroken.ReplaceAllStringFunc(text, crossOut)
	if end := sentenceEnd.FindStringIndex(masked); end != nil {
		masked, wishFollows = masked[:end[0]], false
	}
	cuts, from := separator.FindAllStringIndex(masked, -1), 0
	if !wishFollows || len(cuts) == 0 {
		cuts = append(cuts, []int{len(masked), len(masked)})
	}
	for _, cut := range cuts {
		item := leadIn.ReplaceAllString(strings.Join(strings.Fields(text[from:cut[0]]), " "), "")
		if from = cut[1]; clause.MatchString(item) && !strings.HasPrefix(item, "IT ") {
			break
		}
		if isScrap(item) {
			continue
		}
		if item = bare(item); isJob(item) && strings.ContainsFunc(item, func(r rune) bool { return unicode.IsLetter(r) || unicode.Is(unicode.So, r) }) {
			needs = append(needs, item)
		}
	}
	return needs
}

func isJob(item string) bool {
	return !remark.MatchString(item) && !isScrap(item) && (!fact.MatchString(item) || relative.MatchString(item))
}

// bare is a need without the words that say when or why it is needed.
func bare(need string) string {
	need = firstTime.ReplaceAllString(reason.ReplaceAllString(need, ""), "")
	for {
		need = strings.Trim(need, " ,.:!?-")
		m := lastWords.FindStringSubmatchIndex(holidayName.ReplaceAllStringFunc(need, crossOut))
		if m == nil || m[2] >= 0 {
			return need
		}
		need = need[:m[0]]
	}
}
