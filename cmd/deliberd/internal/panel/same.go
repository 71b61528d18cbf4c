package panel

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// key is equal for answers that count as one without asking the models. It depends on the text alone,
// so that no member's answer can join or part two others.
func (q Question) key(answer string) string {
	switch {
	case q.Options != nil:
		return answer
	case q.Type != "":
		return q.Type.key(answer)
	}
	// JSON that parsers read in different ways, as with a repeated field, is equal only to itself.
	if sorted, ok := sortedJSON([]byte(answer)); ok && canon.Check([]byte(answer)) == nil {
		return byValue(sorted)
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

// variant is equal for those among equal answers that also agree in case and in the order of fields.
func (q Question) variant(answer string) string {
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(answer)) == nil {
		return compact.String()
	}
	return spelling.Bare(gist(q.Text, answer))
}

// unify counts equal answers under one of their wordings, and sums up each account. No statement changes its text.
func unify(q Question, accounts []*Account) {
	for _, a := range accounts {
		for i, s := range a.Statements {
			a.Statements[i].counted = s.formal()
		}
	}
	var respelled map[string]string
	if q.Options == nil { // options differ even where their values are equal
		respelled = spellNumbers(accounts)
	}
	wording := q.wordings(usesOf(accounts))
	recount(accounts, func(text string) string { return cmp.Or(wording[text], wording[respelled[text]], text) })
}

// usesOf counts the models that hold each wording.
func usesOf(accounts []*Account) map[string]int {
	uses := map[string]int{}
	for _, a := range accounts {
		for _, s := range a.Statements {
			uses[s.counted] += 0 // listed, and preferred to no answer that is held
		}
		if a.holds() {
			uses[a.Last().counted]++
		}
	}
	return uses
}

// wordings maps each text to the one that stands for its equals. That is of the [Question.variant] which most
// hold, so that one member cannot choose the case or the order of fields for others who agree on them.
func (q Question) wordings(uses map[string]int) map[string]string {
	equals := map[string][]string{}
	for _, text := range preferred(uses) {
		key := q.key(text)
		equals[key] = append(equals[key], text)
	}
	wording := map[string]string{}
	for _, group := range equals {
		variants, held := map[string]string{}, map[string]int{}
		for _, text := range group {
			variants[text] = q.variant(text)
			held[variants[text]] += uses[text]
		}
		best := slices.MaxFunc(group, func(a, b string) int { return held[variants[a]] - held[variants[b]] })
		for _, text := range group {
			wording[text] = best
		}
	}
	return wording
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
		a.Changed, a.Quotations = a.Answer != a.first, a.quotationsFor(a.Answer)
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
