package coalitionstart

import (
	"slices"
	"strings"
	"unicode"
)

const (
	clock      = `(?:\d\d?(?:[:.]\d\d)? ?[ap]m|\d\d?:\d\d|noon|midnight)`
	timeOfNeed = `(?:(?:(?:due |ready )?(?:by|before|until|till|on|for|from|over|at|around)|no later than) )?` +
		`(?:` + day + `(?: (?:morning|afternoon|evening|night))?|` + clock + `|asap|soon|urgently|at the latest)`
)

var (
	// wish is what a list of needs follows. Its groups are a negation, and what makes "needs" a noun.
	wish = pattern(`(?:\b(not|never|no|no longer|dont|\w+n['’]t) (?:really |even |actually )?|\b(special|the|our|their|your|my) )?` +
		`\b(?:(?:needs?|wants?|would like|looking for|ha(?:ve|s) to)(?: ?:\s?|\s)|(?:needed|to[ -]?do) ?:\s?)`)
	noList      = pattern(`^(?:for|is|this|that)\b`)
	bullet      = pattern(`(?:^|\s)(?:[-*•–]|\d[.)]) `)
	firstBullet = pattern(`^(?:[-*•–]|1[.)]) `)
	sentenceEnd = pattern(`[.!?](?:\s|$)|[。！？]`)
	separator   = pattern(`[,;] |[;\n，、،]|(?:^| )(?:and|but|plus|as well as|[&+•]) |,$`)
	// unbroken are the words within which nothing separates, and no sentence ends.
	unbroken = pattern(`\([^()]*\)|"[^"]*"|“[^”]*”|\b(?:e\.g|i\.e|st|dr|mrs?|ms|approx|incl|vs)\. |\b` + calendar + `\b|\bbetween \S+ and ` +
		`|\b(?:fish (?:and|&) chips|salt (?:and|&) pepper|bed (?:and|&) breakfast|mac (?:and|&) cheese|q (?:and|&) a)\b`)

	leadIn    = pattern(`^(?:(?:and|then|also|maybe|to|of|please) )+`)
	clause    = pattern(`^(?:i|we|you|he|she|it|they|them|there|let['’]?s|can (?:you|any\w+|some\w+)|who)(?:$|[ '’])`)
	remark    = pattern(`^(?:e\.g|i\.e|etc|so on|ideally|preferably|because|since|so|which|if|not|no|please|thanks|thank you)(?:$|[ .])`)
	reason    = pattern(` (?:because|since|so that|so (?:we|i)|if possible)\b.*`)
	lastWords = pattern(`(?:^| )(?:(black|good|easter|last) )?(?:` + timeOfNeed + `|at \d\d?|please|pls|too|as well|etc|we|i)$`)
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
	needs := []string{}
	for _, need := range found {
		if len(needs) < MaxNeeds && !slices.ContainsFunc(needs, func(old string) bool { return strings.EqualFold(old, need) }) {
			needs = append(needs, need)
		}
	}
	return needs
}

// listed reads the list at the start of a text. If a wish follows, the last words may be its subject.
func listed(text string, wishFollows bool) (needs []string) {
	if firstBullet.MatchString(text) {
		text = bullet.ReplaceAllString(text, ";")
	}
	masked := unbroken.ReplaceAllStringFunc(text, func(words string) string { return strings.Repeat("x", len(words)) })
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
		if item = bare(item); !remark.MatchString(item) && strings.ContainsFunc(item, func(r rune) bool { return unicode.IsLetter(r) || unicode.Is(unicode.So, r) }) {
			needs = append(needs, item)
		}
	}
	return needs
}

// bare is a need without the words that say when or why it is needed.
func bare(need string) string {
	need = innerTime.ReplaceAllString(reason.ReplaceAllString(need, ""), "${3}")
	for {
		need = strings.Trim(need, " ,.:!?-")
		m := lastWords.FindStringSubmatchIndex(need)
		if m == nil || m[2] >= 0 {
			return need
		}
		need = need[:m[0]]
	}
}
