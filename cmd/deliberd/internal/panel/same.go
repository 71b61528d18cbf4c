package panel

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// key is equal for answers that count as one without asking the models.
func (q Question) key(answer string) string {
	switch {
	case q.Options != nil:
		return answer
	case q.Type != "":
		return q.Type.key(answer)
	}
	if sorted, ok := sortedJSON([]byte(answer)); ok {
		return sorted
	}
	return sameanswer.Key(gist(q.Text, answer))
}

// sortedJSON is an object or a list that is not empty, with sorted fields and its numbers as written.
func sortedJSON(value []byte) (string, bool) {
	var decoded any
	d := json.NewDecoder(bytes.NewReader(value))
	if d.UseNumber(); !json.Valid(value) || d.Decode(&decoded) != nil {
		return "", false
	}
	text, err := plainjson.Marshal(decoded)
	return string(text), err == nil && len(text) > 2 && (text[0] == '{' || text[0] == '[')
}

// unify counts equal answers under one of their wordings, and sums up each account. No statement changes its text.
func unify(q Question, accounts []*Account) {
	keys, uses := answerKeys(q, accounts), map[string]int{}
	for text := range keys {
		uses[text] = 0
	}
	for _, a := range accounts {
		if a.holds() {
			uses[a.Last().formal()]++
		}
	}
	best := map[string]string{}
	for _, text := range preferred(uses) {
		best[keys[text]] = cmp.Or(best[keys[text]], text)
	}
	wording := func(text string) string { return cmp.Or(best[keys[text]], text) }
	for _, a := range accounts {
		for i, s := range a.Statements {
			a.Statements[i].counted = s.formal()
		}
	}
	recount(accounts, wording)
}

// answerKeys has the key of every answer that was given.
func answerKeys(q Question, accounts []*Account) map[string]string {
	var all []Statement
	for _, a := range accounts {
		all = append(all, a.Statements...)
	}
	keys, strs := map[string]string{}, map[string]bool{}
	for _, s := range all {
		if keys[s.formal()] = q.key(s.formal()); s.value == "" {
			strs[keys[s.formal()]] = true
		}
	}
	for _, s := range all {
		// JSON numbers are equal by value. One that is spelled like a string, such as the version 3.10, is that string.
		if s.value != "" && !strs[q.key(s.formal())] {
			keys[s.formal()] = s.value
		}
	}
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		for text := range keys {
			if q.open() && shouts(text, name) {
				keys[text] = keys[name]
			}
		}
	}
	return keys
}

// shouts reports whether text is a name in capitals, as PARIS is for Paris. A short word may be a
// symbol, and beside a word in lower case it may be a constant.
func shouts(text, name string) bool {
	if len(text) > maxOption || len(name) > maxOption || text != strings.ToUpper(text) {
		return false
	}
	name = strings.TrimSuffix(name, ".")
	first, _ := utf8.DecodeRuneInString(name)
	isName := unicode.IsUpper(first) && shouting(name) == 0 && utf8.RuneCountInString(name) > 4
	return isName && !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) }) &&
		resembles(text, name)
}

// recount sums up each account, with every answer and challenge counted under the given wording.
func recount(accounts []*Account, wording func(string) string) {
	for _, a := range accounts {
		for i, s := range a.Statements {
			a.Statements[i].counted = wording(s.counted)
			for j, c := range s.Challenges {
				s.Challenges[j].counted = wording(cmp.Or(c.counted, c.Answer))
			}
		}
		if len(a.Statements) == 0 {
			continue
		}
		if a.first = a.Statements[0].counted; a.holds() {
			a.Own, a.Answer, a.Reasons = a.Last().formal(), a.Last().counted, a.Last().Reasons
		}
		a.Changed = a.Answer != a.first
	}
}

// preferred orders texts by how well each can stand for its equals: the most used, then the shortest.
func preferred(uses map[string]int) []string {
	return slices.SortedFunc(maps.Keys(uses), func(a, b string) int {
		return cmp.Or(uses[b]-uses[a], len(a)-len(b), shouting(a)-shouting(b), strings.Compare(a, b))
	})
}

// shouting counts the capitals that do not begin a word.
func shouting(text string) (n int) {
	previous := ' '
	for _, r := range text {
		if unicode.IsUpper(r) && unicode.IsLetter(previous) {
			n++
		}
		previous = r
	}
	return n
}
