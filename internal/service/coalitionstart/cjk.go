package coalitionstart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/width"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Japanese and Chinese write dates, hours and counts as digits with a unit, which can be read without the grammar.
var (
	wideDigit = pattern(`[０-９]`)
	cjkDate   = pattern(`(?:(\d{4})年)?(1[0-2]|0?[1-9])月(\d\d?)[日号](?: ?[(（]([日月火水木金土])(?:曜日?)?[)）])?[にの]?`)
	cjkLength = pattern(`(\d+)(?:時間|个?小时)`)
	cjkHour   = pattern(`(?:(午前|朝|上午|早上)|(午後|夜|下午|晚上))?(\d\d?)[時点](?:(\d\d?)分|(半))?(?:まで|に)?`)
	cjkCount  = pattern(`(約|约)?(\d+)(?:个?人|名)(くらい|ぐらい|ほど|程度|前後|左右)?`)
	cjkRange  = pattern(` (から|[〜～~到至]) \w`)
	cjkChoice = pattern(` (か|または|或者?|还是) \w`)
	cjkFrom   = pattern(`\d\d(?:[ap]m)?( から| [〜～])`)
	cjkSeries = pattern(`[毎每隔][週周月日天]`)
	// cjkDoubt may make a day a deadline, exclude it, or add another.
	cjkDoubt = pattern(`以外|以降|無理|ダメ|だめ|締め?切|までに|日まで|ない|ません|延期|[不除]|[之以日号]前|截止|[^月\d]\d+[日号]`)
)

// translateUnits reports whether it has found a date that nothing casts doubt on.
func (g *gloss) translateUnits() (sure bool) {
	g.rewrite(wideDigit, "", func(m []string) string { return width.Narrow.String(m[0]) })
	if !cjkDate.MatchString(g.text) {
		return false
	}
	sure = !cjkDoubt.MatchString(g.text)
	g.translated = true
	g.rewrite(cjkDate, " ", func(m []string) string {
		name := ""
		if i := slices.Index(strings.Split("日月火水木金土", ""), m[4]); i >= 0 {
			name = time.Weekday(i).String()
		}
		return strings.TrimSpace(fmt.Sprintf("%s %s %s %s", name, m[3], time.Month(count(m[2])), m[1]))
	})
	g.rewrite(cjkLength, " ", func(m []string) string { return "for " + m[1] + " hours" })
	g.rewrite(cjkHour, " ", func(m []string) string {
		minutes := count(cmp.Or(m[4], ifGiven(m[5], "30")))
		return fmt.Sprintf("%s:%02d%s", m[3], minutes, ifGiven(m[1], "am")+ifGiven(m[2], "pm"))
	})
	g.rewrite(cjkCount, " ", func(m []string) string { return ifGiven(m[1]+m[3], "about ") + m[2] + " people" })
	g.replace(cjkRange, "to", 1)
	g.replace(cjkChoice, "or", 1)
	g.replace(cjkFrom, "", 1)
	return sure
}

func ifGiven(group, text string) string {
	if group == "" {
		return ""
	}
	return text
}

// rewrite replaces each match, and puts padding around it that stands for none of the author's text.
func (g *gloss) rewrite(re *lazyregexp.Regexp, padding string, with func(groups []string) string) {
	var edits []edit
	for _, m := range re.FindAllStringIndex(g.text, -1) {
		edits = append(edits,
			edit{extent{m[0], m[0]}, padding},
			edit{extent{m[0], m[1]}, with(re.FindStringSubmatch(g.text[m[0]:m[1]]))},
			edit{extent{m[1], m[1]}, padding})
	}
	g.apply(edits)
}
