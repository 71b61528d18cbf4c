package panel

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// AnswerType is the form of a question's answers, which says when two are equal. The zero
// value is text, compared by [sameanswer.Key].
type AnswerType string

// The types besides text.
const (
	Number AnswerType = "number" // compared by value
	Set    AnswerType = "set"    // compared by its items, in any order
)

// normal writes an answer in the type's standard form. It reports false if the answer is not of the type.
func (t AnswerType) normal(text string) (string, bool) {
	switch t {
	case Number:
		value, ok := writtenNumber(text)
		return decimal(value), ok
	case Set:
		items := setItems(text)
		slices.SortStableFunc(items, compareItems)
		return listText(slices.CompactFunc(items, func(a, b string) bool { return compareItems(a, b) == 0 })), true
	}
	return text, true
}

// key is equal for answers of the type that count as one.
func (t AnswerType) key(text string) string {
	normal, ok := t.normal(text)
	if !ok || t == "" {
		return sameanswer.Key(text)
	}
	if t == Number {
		return normal
	}
	items := setItems(normal)
	for i, item := range items {
		items[i] = sameanswer.Key(item)
	}
	return listText(items)
}

// match finds the one among answers that text names: the one that counts as the same, or else the
// only one that differs in the case of its words.
func (t AnswerType) match(text string, answers []string) (string, bool) {
	if answers == nil {
		return "", false
	}
	key := t.key(text)
	if i := slices.IndexFunc(answers, func(answer string) bool { return t.key(answer) == key }); i >= 0 {
		return answers[i], true
	}
	alike := slices.DeleteFunc(slices.Clone(answers), func(answer string) bool {
		return !t.byItem(text, answer, sameanswer.Names)
	})
	if len(alike) != 1 {
		return "", false
	}
	return alike[0], true
}

func (t AnswerType) resembles(a, b string) bool { return t.byItem(a, b, sameanswer.Resembles) }

// byItem compares two answers: sets item by item, and any others as a whole.
func (t AnswerType) byItem(a, b string, alike func(a, b string) bool) bool {
	if t == Set {
		sorted := func(text string) []string {
			return slices.SortedFunc(slices.Values(setItems(text)), func(x, y string) int {
				return strings.Compare(spelling.Key(x), spelling.Key(y))
			})
		}
		return slices.EqualFunc(sorted(a), sorted(b), alike)
	}
	return alike(a, b)
}

// The exponent is bounded, because a value is written out in full.
var (
	plainNumber  = lazyregexp.New(`^[-+]?(\d{1,400}(\.\d{0,400})?|\.\d{1,400})([eE][-+]?\d{1,3})?$`)
	fraction     = lazyregexp.New(`^[-+]?(0|[1-9]\d{0,99})/[1-9]\d{0,99}$`)
	grouped      = lazyregexp.New(`^[-+]?[1-9]\d{0,2}(,\d{3})+(\.\d+)?$`)
	spaced       = lazyregexp.New(`^[-+]?[1-9]\d{0,2}([ '_]\d{3})+([.,]\d+)?$`)
	dotted       = lazyregexp.New(`^[-+]?[1-9]\d{0,2}((\.\d{3}){2,}(,\d+)?|\.\d{3},\d+)$`)
	decimalComma = lazyregexp.New(`^[-+]?\d+,\d+$`)
)

// plainValue reads a number as programs write it.
func plainValue(text string) (*big.Rat, bool) {
	if !plainNumber.MatchString(text) && !fraction.MatchString(text) {
		return nil, false
	}
	return new(big.Rat).SetString(text)
}

// writtenNumber also reads separators of thousands and a decimal comma. Where English and
// another convention disagree, as on 1,000 and 1.000, English applies.
func writtenNumber(text string) (*big.Rat, bool) {
	switch text = spelling.Key(text); {
	case grouped.MatchString(text):
		text = strings.ReplaceAll(text, ",", "")
	case dotted.MatchString(text):
		text = strings.NewReplacer(".", "", ",", ".").Replace(text)
	case spaced.MatchString(text), decimalComma.MatchString(text):
		text = strings.NewReplacer(" ", "", "'", "", "_", "", ",", ".").Replace(text)
	}
	return plainValue(text)
}

// decimal writes a value exactly: with digits if they end, and else as a fraction.
func decimal(value *big.Rat) string {
	if value == nil {
		return ""
	}
	if digits, exact := value.FloatPrec(); exact {
		return value.FloatString(digits)
	}
	return value.RatString()
}

// setItems reads a JSON array, or items between commas, semicolons or line breaks.
func setItems(text string) (items []string) {
	var list []json.RawMessage
	if json.Unmarshal([]byte(text), &list) == nil {
		for _, item := range list {
			items = append(items, printable(jsonText(item)))
		}
	} else {
		for _, pair := range []string{"[]", "{}", "()"} {
			if len(text) >= 2 && text[0] == pair[0] && text[len(text)-1] == pair[1] && !strings.ContainsAny(text[1:len(text)-1], pair) {
				text = text[1 : len(text)-1]
			}
		}
		for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
			items = append(items, strings.TrimPrefix(strings.TrimPrefix(strings.TrimSpace(item), "and "), "- "))
		}
	}
	for i, item := range items {
		if value, ok := plainValue(sameanswer.Key(item)); ok && !strings.ContainsAny(item, "e/") && !version.MatchString(item) {
			items[i] = decimal(value)
		}
	}
	return slices.DeleteFunc(items, func(item string) bool { return item == "" })
}

const separators = ",;\n、，"

// version matches items such as 3.10 and 007, whose zeros may be part of a name.
var version = lazyregexp.New(`\.\d*[1-9]0+$|^0\d`)

// compareItems orders numbers by value, before all other items.
func compareItems(a, b string) int {
	a, b = sameanswer.Key(a), sameanswer.Key(b)
	x, isX := plainValue(a)
	y, isY := plainValue(b)
	switch {
	case isX && isY:
		return cmp.Or(x.Cmp(y), strings.Compare(a, b))
	case isX:
		return -1
	case isY:
		return 1
	}
	return strings.Compare(a, b)
}

// listText joins items with commas, or writes a JSON array where that would be ambiguous.
func listText(items []string) string {
	if len(items) == 0 || slices.ContainsFunc(items, func(item string) bool { return strings.ContainsAny(item, separators+"[]{}()") }) {
		return string(canon.MustMarshal(append([]string{}, items...)))
	}
	return strings.Join(items, ", ")
}

// mayBeEqual reports whether two texts count as one under the type number or set.
func mayBeEqual(a, b string) bool {
	return Number.key(a) == Number.key(b) || Set.key(a) == Set.key(b)
}

var (
	ambiguous = lazyregexp.New(`^[-+]?[1-9]\d{0,2}[.,]\d{3}$`)
	polarity  = map[string]int{"yes": 1, "true": 1, "no": -1, "false": -1}
)

// readings are the values that a text has in any convention; none if it is no number.
func readings(text string) []string {
	if ambiguous.MatchString(text) {
		return []string{Number.key(strings.ReplaceAll(text, ",", ".")), Number.key(strings.ReplaceAll(text, ".", ","))}
	}
	if value, ok := writtenNumber(text); ok {
		return []string{decimal(value)}
	}
	return nil
}

// contradict reports whether two answers differ whatever a model says: yes and no, two numbers,
// or an answer and its denial.
func contradict(a, b string) bool {
	if negates(a, b) || negates(b, a) {
		return true
	}
	a, b = spelling.Key(a), spelling.Key(b)
	x, y := readings(a), readings(b)
	shared := slices.ContainsFunc(x, func(value string) bool { return slices.Contains(y, value) })
	return polarity[a]*polarity[b] < 0 || x != nil && y != nil && !shared && !mayBeEqual(a, b)
}
