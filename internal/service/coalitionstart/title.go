package coalitionstart

import (
	"cmp"
	"strings"
	"unicode"
)

const untitled = "Our plan"

var (
	greeting = pattern(`^(?:[\s.,:;!*#>\x00\x01-]|what:|(?:hi|hey|hello|ok|okay|so)(?: (?:all|guys|everyone|everybody|folks|team))?[,.!\n])+`)
	titleEnd = pattern(`[.!:;](?:\s|$)|[\n。！\x01]|([?？])|(?:,| [-–—]| and|\x00) (?:we |i )?need\b|[,(，][^,.!?:\n]*:? ?\x01`)
	// timeWords is the masked time with the words that only belong to it.
	timeWords  = pattern(`(?:,? ?\b(?:is|on|from|for|the|this|next|either|starting|until|at|un|next week) )*(?:, |[-–—] )?\x00+(?: \x00+)*(?: (?:in the )?` + dayPart + `| next week| next \x00+| next$|['’]s)?`)
	dangling   = pattern(`(?:[\s,(\x00–—-]| (?:a|an|the|and|or|at|on|in|to|of|for|with|from|by))+$`)
	callMe     = pattern(`\b(?:call|text|ring|e?mail|tel|phone|contact|rsvp)(?: \pL+){0,2} ?$`)
	unmasked   = pattern(`[^\x00]+`)
	countDot   = pattern(`(\bwe are (?:about )?\d+)\.`) // it ends a sentence, unlike an ordinal's
	ordinalDot = pattern(`\d\. \pL`)
	// afterthought is a head count or a request after the first comma, which a long title can do without.
	afterthought = pattern(`^[^,]+, (?:we are|(?:` + about + ` ?)?` + group + `|(?:every\w+ |please )?bring)`)
)

// title is the goal's first sentence, up to any contact details. It leaves out the event's time, which may change.
// whole is false if the author should write a better one.
func (g gloss) title(time []extent) (title string, whole bool) {
	text := g.text
	for _, e := range time {
		text = mask(text, e)
	}
	for _, m := range timeWords.FindAllStringIndex(text, -1) {
		text = mask(text, extent{m[0], m[1]})
	}
	text = abbreviation.ReplaceAllStringFunc(text, crossOut)
	if g.translated {
		text = countDot.ReplaceAllString(text, "${1};")
		text = ordinalDot.ReplaceAllStringFunc(text, crossOut)
	}
	from := len(greeting.FindString(text))
	text = text[from:]
	if m := titleEnd.FindStringSubmatchIndex(text); m != nil && text[m[0]:m[1]] == contact {
		text = dangling.ReplaceAllString(callMe.ReplaceAllString(text[:m[0]], ""), "")
	} else if m != nil {
		text = text[:max(m[0], m[3])]
	}
	for _, m := range unmasked.FindAllStringIndex(text, -1) {
		title += g.typed(extent{from + m[0], from + m[1]})
	}
	title = strings.NewReplacer(" ,", ",", " ?", "?", " 、", "、", " ，", "，", "()", "").Replace(strings.Join(strings.Fields(title), " "))
	if !strings.Contains(title, "(") {
		title = strings.ReplaceAll(title, ")", "")
	}
	title = strings.Trim(title, " ,-–—!、")
	if head, _, _ := strings.Cut(title, ", "); shorten(title) != title && afterthought.MatchString(text) {
		title = head
	}
	short := shorten(title)
	return cmp.Or(short, untitled), short == title && !g.chat && strings.ContainsFunc(title, unicode.IsLetter)
}

// CheckTitle returns a title in its normal form.
func CheckTitle(title string) (string, error) { return line("title", title, MaxTitle) }

// CheckNote returns the note for the guests as one line. It has the limits of a goal, but may be empty.
func CheckNote(note string) (string, error) {
	if strings.TrimSpace(note) == "" {
		return "", nil
	}
	return line("note", note, MaxGoal)
}

// shorten ends a long title at a comma, or else at a word.
func shorten(title string) string {
	letters := []rune(title)
	if len(letters) <= MaxTitle {
		return title
	}
	head := string(letters[:MaxTitle+1])
	end := max(strings.LastIndex(head, ", "), strings.LastIndexAny(head, "，、"))
	if end < len(head)/2 {
		end = max(end, strings.LastIndex(head, " "))
	}
	if end <= 0 { // a script without spaces
		return string(letters[:MaxTitle])
	}
	return dangling.ReplaceAllString(head[:end], "")
}
