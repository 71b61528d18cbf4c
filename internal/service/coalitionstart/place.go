package coalitionstart

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const (
	properWord = `(?-i:(?:St\. )?\p{Lu}[\pL'’&-]+)`
	properName = properWord + `(?: (?:(?:of|from|la|des) )?` + properWord + `){0,3}`
	venue      = `(?:(?:school )?(?:\pL+ )?(?:hall|room|cent(?:er|re))|` + site + `(?: ` + site + `)?)\b`
	site       = `(?:place|house|home|flat|apartment|garden|office|(?:car )?park|beach|lake|pub|library|school|gym|church|` +
		`clubhouse|kitchen|playground|(?:playing )?field|canteen|cafeteria|yard|gates|entrance)`
)

var (
	// placeWords are the ways to name a place, the plainest first. The group of each is the place.
	placeWords = []*lazyregexp.Regexp{
		pattern(`(?:\b(?:where|place|location|venue|address) ?: ?|場所[:：は]|地点[:：])((?:St\.|[^\n.;!?。、\x00])+)`),
		pattern(`\b(chez (?:(?:me|I|we)\b|my \pL+|` + properName + `))`),
		pattern(`(?:\bat|\bin|@) ((?:(?:my|our|the) ` + venue + `|mine\b|ours\b|room \w*\d\w*|` +
			`(?:the )?` + venue + ` (?:(?:of|from|des|do) )?(?:la )?` + properName + `|\x01)(?:, \x01)?)`),
		pattern(`(?:\bat|@) ((?:the )?` + properName + `(?: ` + venue + `)?(?:, \x01)?)`),
		pattern(`\bin ((?:the )?` + properName + `(?: ` + venue + `)?)`),
		pattern(`\b(?:on|via) (zoom|teams|discord|google meet)\b`),
	}
	noPlace   = pattern(`^(?:tb[adc]|christmas|easter|english|german|french|spanish|person|least|` + month + `)\b`)
	undecided = pattern(`^,? or\b`)
	calling   = pattern(`\b(?:me|us|rsvp|or|maybe) (?:at |in )?$`)
)

// placeIn reads a text in which the hours are masked. It is empty unless one place is plain.
func (g gloss) placeIn(text string, needs []need) string {
	text = withoutNeeds(text, needs)
	for _, m := range slices.Concat(dateWords.FindAllStringIndex(text, -1), repeats.FindAllStringIndex(text, -1)) {
		text = mask(text, extent{m[0], m[1]})
	}
	for _, re := range placeWords {
		found := slices.DeleteFunc(re.FindAllStringSubmatchIndex(text, -1), func(m []int) bool {
			said := extent{m[2], m[3]}
			return noPlace.MatchString(text[m[2]:m[3]]) || negated(text, said) || calling.MatchString(text[:said.from])
		})
		if len(found) == 0 {
			continue
		}
		said := extent{found[0][2], found[0][3]}
		place, err := CheckPlace(strings.Trim(g.typed(said), " ,"))
		if err != nil || len(found) > 1 || undecided.MatchString(text[said.to:]) || !word.MatchString(place) {
			return ""
		}
		return place
	}
	return ""
}
