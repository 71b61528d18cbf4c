package panel

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// named finds the answer of a round that a user means, or nil. The user may write it in any
// spelling, in a wording that was merged with it, as its beginning followed by three dots, or as @ and
// the name of a model that holds it.
func named(view deliberatic.View, text string, answers []json.RawMessage) (json.RawMessage, error) {
	s := summaryOf(view)
	q := Question{Text: view.Round.Question, Type: s.AnswerType}
	start := strings.TrimSuffix(strings.TrimSuffix(oneLine(text), "..."), "…")
	merged := func(answer string, is func(title string) bool) bool {
		return slices.ContainsFunc(s.Merged, func(group []string) bool {
			return len(group) > 1 && titled(group[0], answer) && slices.ContainsFunc(group[1:], is)
		})
	}
	begins := func(title string) bool {
		kept, _, long := strings.Cut(title, "… [")
		return strings.HasPrefix(title, start) || long && strings.HasPrefix(start, kept)
	}
	for _, means := range []func(answer string) bool{
		func(answer string) bool { return answer == answerText(vote{text: text}.position()) },
		func(answer string) bool { return s.AnswerType.key(answer) == s.AnswerType.key(text) },
		func(answer string) bool { return view.Round.Options == nil && q.key(answer) == q.key(text) },
		func(answer string) bool {
			return merged(answer, func(title string) bool { return titled(title, text) })
		},
		func(answer string) bool { return s.AnswerType.resembles(answer, text) },
		func(answer string) bool {
			name, marked := strings.CutPrefix(text, "@")
			return marked && slices.ContainsFunc(view.Round.IDs(), func(id string) bool {
				p := ownPosition(view, id)
				return (id == name || strings.HasPrefix(id, name+"@")) && p != nil && answerText(p.Answer) == answer
			})
		},
		func(answer string) bool {
			return start != "" && start != oneLine(text) && (strings.HasPrefix(oneLine(answer), start) || merged(answer, begins))
		},
	} {
		found := map[string]json.RawMessage{}
		for _, answer := range answers {
			if means(answerText(answer)) {
				found[string(answer)] = answer
			}
		}
		if len(found) > 1 {
			return nil, machine.Refuse(machine.CodeMalformed, "write more of the answer, or @ and the name of a model that holds it", "%.60q could mean %d answers", text, len(found))
		}
		for _, answer := range found {
			return answer, nil
		}
	}
	return nil, nil
}

// summaryOf is empty for a round that no panel of this release has opened.
func summaryOf(view deliberatic.View) summary {
	var t task
	_ = json.Unmarshal(view.Round.Task, &t)
	return t.Panel
}

func listed(answers []json.RawMessage) string {
	var texts []string
	for _, answer := range answers {
		texts = append(texts, oneLine(answerText(answer)))
	}
	slices.Sort(texts)
	return cmp.Or(quoted(slices.Compact(texts), ", "), "none")
}

func answersOf(arguments []deliberatic.ArgumentRecord) (answers []json.RawMessage) {
	for _, a := range arguments {
		if a.Kind == deliberatic.PositionKind {
			answers = append(answers, a.Answer)
		}
	}
	return answers
}

// positions are those that have not been withdrawn.
func positions(view deliberatic.View) []deliberatic.ArgumentRecord {
	return slices.DeleteFunc(slices.Clone(view.Arguments), func(a deliberatic.ArgumentRecord) bool {
		return a.Kind != deliberatic.PositionKind || a.Withdrawn != 0
	})
}

// Kept reports whether an argument is a model's own last answer, which it withdrew only to vote for another text.
func Kept(a deliberatic.ArgumentRecord) bool {
	return a.Kind == deliberatic.PositionKind && a.Withdrawn != 0 && a.Text == keptNote
}

// ownPosition has a model's own last answer, even if its vote went to another text; nil if it has none.
func ownPosition(view deliberatic.View, agent string) *deliberatic.ArgumentRecord {
	for _, a := range view.Arguments {
		if a.Author == agent && Kept(a) {
			return &a
		}
	}
	return heldBy(view, agent)
}

// heldBy is the position that a model stated or supported; nil if it has none.
func heldBy(view deliberatic.View, agent string) *deliberatic.ArgumentRecord {
	for _, p := range positions(view) {
		if p.Author == agent || slices.ContainsFunc(view.Arguments, func(a deliberatic.ArgumentRecord) bool {
			return a.Author == agent && a.Kind == deliberatic.SupportKind && a.Target == p.ID
		}) {
			return &p
		}
	}
	return nil
}
