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
		`\b(?:(?:needs?|wants?|would like|looking for|ha(?:ve|s) to)(?: ?:\s?|\s)|(?:needed|jobs|tasks|to[ -]?do) ?:\s?)`)
	noList       = pattern(`^(?:for|is|this|that)\b`)
	bullet       = pattern(`(?:^|\s)(?:[-*•–]|\d[.)]) `)
	firstBullet  = pattern(`^(?:[-*•–]|1[.)]) `)
	sentenceEnd  = pattern(`[.!?](?:\s|$)|[。！？]`)
	separator    = pattern(`[,;] |[;\n，、،]|(?:^| )(?:and|but|plus|as well as|[&+•]) |,$`)
	abbreviation = pattern(`\b(?:e\.g|i\.e|st|dr|mrs?|ms|approx|incl|vs)\. `)
	// unbroken are the words within which nothing separates, and no sentence ends.
	unbroken = pattern(`\([^()]*\)|"[^"]*"|“[^”]*”|` + abbreviation.String() + `|\b` + calendar + `\b|\bbetween \S+ and ` +
		`|\b(?:fish (?:and|&) chips|salt (?:and|&) pepper|bed (?:and|&) breakfast|mac (?:and|&) cheese|q (?:and|&) a)\b`)

	leadIn    = pattern(`^(?:(?:and|then|also|maybe|to|of|please) )+`)
	clause    = pattern(`^(?:i|we|you|he|she|it|they|them|every(?:one|body)|there|let['’]?s|can (?:you|any\w+|some\w+)|who)(?:$|[ '’])`)
	remark    = pattern(`^(?:e\.g|i\.e|etc|so on|ideally|preferably|because|since|so|which|if|not|no|please|thanks|thank you)(?:$|[ .])`)
	reason    = pattern(` (?:because|since|so that|so (?:we|i)|if possible)\b.*`)
	lastWords = pattern(`(?:^| )(?:(black|good|easter|last) )?(?:` + timeOfNeed + `|at \d\d?(?: ?h)?|or|please|pls|too|as well|etc|we|i)$`)
	firstTime = pattern(`^(?:by|until|on|for) ` + day + ` `)
	// preamble says who should help, or announces the list.
	preamble = pattern(`^(?:(?:some )?help|a hand|the following|these|` + group + `)\b[^:.!?\n]*:\s|^help from ` + persons + `(?: (?:with|to|for) )?`)
	// fact is an item that says something about the event.
	fact      = pattern(`^(?:\S+ ){1,3}(?:is|are|has|will|can['’]t)\b|^(?:for )?` + number + ` (?:of us|people|ppl|vegetarians?|vegans?)$|^(?:at \D|(?:when|where|who|date|time|place): )|^help$|^(?:call|text) me\b`)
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
	if _, list, ok := strings.Cut(strings.Replace(goal, ":\n", ": ", 1), ": "); ok && len(wishes) == 0 && !names.MatchString(list) {
		if items := listed(list, false); len(items) > 1 {
			found = items
		}
	}
	return found
}

// needs are in the author's words. complete is false if there are none, some were left out, or the only one just restates the goal.
func (g gloss) needs() (needs []string, complete bool) {
	needs, complete = []string{}, true
	for _, need := range needsIn(g.text) {
		if at := strings.Index(g.text, need); at >= 0 && (g.translated || strings.Contains(need, contact)) {
			need = g.typed(extent{at, at + len(need)})
		}
		if !g.translated {
			need = innerTime.ReplaceAllString(need, "${3}")
		}
		switch need, err := line("need", need, MaxNeed); {
		case slices.ContainsFunc(needs, func(old string) bool { return strings.EqualFold(old, need) }):
		case err != nil || len(needs) == MaxNeeds:
			complete = false
		default:
			needs = append(needs, need)
		}
	}
	return needs, complete && (len(needs) > 1 || len(needs) == 1 && !intention.MatchString(g.text))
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
		if item = bare(item); isJob(item) && strings.ContainsFunc(item, func(r rune) bool { return unicode.IsLetter(r) || unicode.Is(unicode.So, r) }) {
			needs = append(needs, item)
		}
	}
	return needs
}

func isJob(item string) bool {
	return !remark.MatchString(item) && (!fact.MatchString(item) || relative.MatchString(item))
}

// bare is a need without the words that say when or why it is needed.
func bare(need string) string {
	need = firstTime.ReplaceAllString(reason.ReplaceAllString(need, ""), "")
	for {
		need = strings.Trim(need, " ,.:!?-")
		m := lastWords.FindStringSubmatchIndex(need)
		if m == nil || m[2] >= 0 {
			return need
		}
		need = need[:m[0]]
	}
}
