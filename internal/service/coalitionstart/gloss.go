package coalitionstart

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Bytes that stand for text which the rules must not read. A goal has no control characters.
const (
	used    = "\x00" // another rule has read it
	contact = "\x01"
)

// gloss is a goal as the rules read it: in English keywords, without chat headers and contact details.
type gloss struct {
	goal, text string
	origin     []int // for each offset in text, the one in goal

	translated bool
	unknown    bool // its language is not recognized, so "not" and "by" would be overlooked
	chat       bool // pasted from one
	dated      bool // its messages have dates, so their "tomorrow" may not be ours
}

// extent is a range of bytes in a gloss.
type extent struct{ from, to int }

func (e extent) overlaps(other extent) bool { return e.from < other.to && other.from < e.to }

type edit struct {
	extent
	with string
}

const (
	stampDate  = `\d{1,4}[./-]\d\d?(?:[./-]\d{1,4})?\.?`
	stampClock = `\d\d?[:.]\d\d(?:[:.]\d\d)?(?: ?[ap]\.?m\.?)?`
	speaker    = `[^\s:]+(?: [^\s:]+){0,3}`
)

var (
	// chatHeader is how WhatsApp, Telegram, Slack and Discord introduce a copied message.
	chatHeader = pattern(`(?m)^` + speaker + `,? \[[^\]\n]*` + stampClock + `\]:?\n|\[[^\]\n]{0,20}` + stampClock + `[^\]\n]{0,20}\] ` + speaker + `: ` +
		`|` + stampDate + `,? ` + stampClock + ` [-–] ` + speaker + `: |^` + speaker + ` — (?:\pL+ at|` + stampDate + `,?) ` + stampClock + `\n`)
	// weakHeader counts only if there are several.
	weakHeader = pattern(`(?m)^(?:\[?` + stampClock + `\]? )?\pL+(?: \pL+)?(?:,? [(\[]?` + stampClock + `[)\]]?)?: |^\pL+(?: \pL+)? ` + stampClock + `\n`)
	// inlineHeader is a speaker in a chat that has lost its line breaks.
	inlineHeader = lazyregexp.New(`(?:^| )\p{Lu}\p{Ll}+: `)
	label        = pattern(`\b(?:needs?|needed|to ?do|jobs|tasks|bring|what|when|where|who|date|time|place|people|at|or|deadline|` + day + `)\b`)
	headerDate   = pattern(`\d[/-]\d|\d\.\d+\.|yesterday|` + month + ` \d`)
	contacts     = pattern(`(?:https?://|www\.|\b[\w.-]+\.(?:com|org|net|me|io|ly|gg|us)/)\S*[^\s.,;!?)]|[\pL\d._+-]+@[\pL\d-]+(?:\.\pL[\pL\d-]*)+|\B@\pL\w+` +
		`|\b\d+[a-z]? (?-i:\p{Lu}\pL+ ){1,2}(?-i:Street|St|Road|Rd|Avenue|Ave|Lane)\b|\pL+(?:straße|strasse|str\.|straat) \d+`)
	// phones passes over dates and hours, so that only its group is a number to call.
	phones = pattern(`(\b0\d(?:[.-]\d\d){4}\b)|\b(?:20\d\d-\d\d-\d\d|\d\d?[./-]\d\d?[./-]20\d\d|\d\d?[./]\d\d?(?:[./]\d\d)?|\d\d?:\d\d|20\d\d|[1-9]\d?)\b` +
		`|((?:\+|\(|\b)\d(?:[ ./()\p{Pd}]{0,3}\d){6,})`)
	isoHour = pattern(`-\d\d(T)\d\d:`)
)

func glossOf(goal, language string) gloss {
	goal = tidy(goal)
	g := gloss{goal: goal, text: goal, origin: make([]int, len(goal)+1)}
	for i := range g.origin {
		g.origin[i] = i
	}
	g.dropHeaders(chatHeader, 1)
	g.dropHeaders(weakHeader, 2)
	g.dropHeaders(inlineHeader, 3)
	g.replace(isoHour, " ", 1)
	g.replace(contacts, contact, 0)
	g.replace(phones, contact, 1, 2)
	edits, from, known := translation(g.text, language)
	g.translated, g.unknown = len(edits) > 0, !known
	g.apply(edits)
	if g.translated {
		g.translateIdioms(from)
	} else if g.translateUnits() {
		g.unknown = false
	}
	return g
}

// dropHeaders makes each message of a chat a sentence.
func (g *gloss) dropHeaders(header *lazyregexp.Regexp, atLeast int) {
	var edits []edit
	for _, m := range header.FindAllStringIndex(g.text, -1) {
		if words := g.text[m[0]:m[1]]; atLeast == 1 || !label.MatchString(words) {
			edits = append(edits, edit{extent{m[0], m[1]}, ". "})
			g.dated = g.dated || headerDate.MatchString(words)
		}
	}
	if len(edits) >= atLeast {
		g.chat = true
		g.apply(edits)
	}
}

func (g *gloss) replace(re *lazyregexp.Regexp, with string, groups ...int) {
	var edits []edit
	for _, m := range re.FindAllStringSubmatchIndex(g.text, -1) {
		for _, n := range groups {
			if m[2*n] >= 0 {
				edits = append(edits, edit{extent{m[2*n], m[2*n+1]}, with})
			}
		}
	}
	g.apply(edits)
}

// apply takes edits in the order of the text.
func (g *gloss) apply(edits []edit) {
	var text strings.Builder
	var origin []int
	at := 0
	for _, e := range edits {
		text.WriteString(g.text[at:e.from] + e.with)
		origin = append(origin, g.origin[at:e.from]...)
		for range len(e.with) {
			origin = append(origin, g.origin[e.from])
		}
		at = e.to
	}
	g.text, g.origin = text.String()+g.text[at:], append(origin, g.origin[at:]...)
}

// typed is what the author wrote for a part of the gloss.
func (g gloss) typed(e extent) string { return g.goal[g.origin[e.from]:g.origin[e.to]] }

// mask hides a part of a text, and keeps all offsets.
func mask(text string, e extent) string {
	return text[:e.from] + strings.Repeat(used, e.to-e.from) + text[e.to:]
}

// fold is lowercase as the patterns see it, which take ſ for s.
func fold(text string) string { return strings.ToLower(strings.ToUpper(text)) }
