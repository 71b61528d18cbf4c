package panel

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// JSON numbers are equal if their values are. Strings that look like numbers are not: "3.10" may be a version.

var (
	jsonNumber = lazyregexp.New(`^(-?)(\d+)(?:\.(\d+))?(?:[eE]([-+]?\d{1,18}))?$`)
	jsonScalar = lazyregexp.New(`"(?:[^"\\]|\\.)*"|-?\d[-+.\deE]*`)
)

// exactValue is equal for JSON numbers of one value, and empty for any other text. It never expands an exponent.
func exactValue(text string) string {
	m := jsonNumber.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	digits := strings.TrimRight(m[2]+m[3], "0")
	if digits == "" {
		return "0"
	}
	exponent, _ := strconv.ParseInt(m[4], 10, 64) // 0 if there is none
	return fmt.Sprintf("%s%se%d", m[1], strings.TrimLeft(digits, "0"), exponent+int64(len(m[2])-len(digits)))
}

// byValue replaces each number in valid JSON with its [exactValue].
func byValue(text string) string {
	return jsonScalar.ReplaceAllStringFunc(text, func(token string) string { return cmp.Or(exactValue(token), token) })
}

// value is equal for answers that are one JSON number, or one set with JSON numbers. It is empty for any other.
func (r reader) value(answer json.RawMessage) string {
	var items []json.RawMessage
	if r.Type != Set || json.Unmarshal(answer, &items) != nil {
		return exactValue(string(answer))
	}
	if !slices.ContainsFunc(items, func(item json.RawMessage) bool { return jsonNumber.MatchString(string(item)) }) {
		return ""
	}
	var keys []string
	for _, item := range items {
		keys = append(keys, cmp.Or(exactValue(string(item)), strconv.Quote(sameanswer.Key(jsonText(item)))))
	}
	slices.Sort(keys)
	return strings.Join(slices.Compact(keys), ",")
}

// spellNumbers counts the answers of one value under the spelling that most models use. Only that spelling
// is then compared with texts, so no number joins two texts. It returns the new spelling for each old one.
func spellNumbers(accounts []*Account) map[string]string {
	uses, equals := usesOf(accounts), map[string][]*Statement{}
	for _, a := range accounts {
		for i, s := range a.Statements {
			equals[s.value] = append(equals[s.value], &a.Statements[i])
		}
	}
	delete(equals, "")
	respelled := map[string]string{}
	for _, group := range equals {
		spellings := map[string]int{}
		for _, s := range group {
			spellings[s.counted] = uses[s.counted]
		}
		best := preferred(spellings)[0]
		for _, s := range group {
			respelled[s.counted], s.counted = best, best
		}
	}
	return respelled
}
