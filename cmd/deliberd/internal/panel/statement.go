package panel

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/modelargument"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one statement, in bytes and items.
const (
	maxAnswer     = 16 << 10 // that a position holds as JSON, and that another model reads; a longer one still counts
	maxReasons    = 32 << 10
	maxObjection  = 500
	maxFinding    = 2000 // that another model reads
	maxChallenges = 5
	maxFindings   = 32 // further ones are joined to the last
)

// Statement is what one model says at one time. Its texts are printable.
type Statement struct {
	Answer      string      `json:"answer"`                // as written
	Probability *float64    `json:"probability,omitempty"` // as claimed; it is scored later, and weighs nothing
	Reasons     string      `json:"reasons"`
	Findings    []string    `json:"findings,omitempty"`
	Challenges  []Challenge `json:"challenges,omitempty"`

	Quotations []modelargument.Quotation `json:"quotations,omitempty"` // nil if the reply lacks the field
	Facts      json.RawMessage           `json:"facts,omitempty"`      // for the constitution

	reply   string // from which it was read
	prose   bool   // the whole reply was taken as the answer
	value   string // see [reader.value]
	form    string // the option that the answer names, or its type's standard form
	counted string // the wording under which it counts
}

// formal is the answer in the question's form. For an open question, that is as written.
func (s Statement) formal() string { return cmp.Or(s.form, s.Answer) }

// Challenge is an objection to another answer.
type Challenge struct {
	Answer string `json:"answer"`
	Reason string `json:"reason"`

	counted string // the wording under which that answer counts
}

// reader turns replies into statements.
type reader struct {
	Question
	rivals []string  // in a debate: the answers that are held, in the order of their IDs
	own    Statement // in a debate: the model's last, which an empty answer keeps
	redact func(string) string
}

// refusal matches the start of a text in which a model says that it will not or cannot answer.
var refusal = lazyregexp.New(`(?i)^((i'm|i am) sorry|sorry|i apologi[sz]e)?[,. ]*(but )?(i (don't|do not) know|i (can't|cannot|won't|am unable to|'m unable to) (answer|help|assist|tell|say|determine|provide))\b`)

var ignorance = lazyregexp.New(`^(i (don't|do not) know|(i'm |i am )?(not sure|unsure)|(i have )?no idea)$`)

// unsure reports whether a whole answer says that the model has none.
func unsure(answer string) bool {
	return len(answer) < 40 && ignorance.MatchString(spelling.Key(answer))
}

// declined is the statement without its answer, whose text becomes a part of the reasons.
func (s Statement) declined() Statement {
	return Statement{Reasons: strings.TrimSpace(s.Answer + "\n" + s.Reasons), Findings: s.Findings}
}

// read needs a usable answer, and leaves out whatever else is malformed. A statement without
// an answer is a decline.
func (r reader) read(reply string) (Statement, error) {
	if text, ok := r.document(reply); ok {
		return Statement{Answer: text, prose: true}, nil
	}
	object, err := llm.Object(reply)
	if err != nil {
		return r.bare(r.clean(llm.Prose(reply)), err)
	}
	f := fieldsOf(object)
	s := Statement{Answer: r.written(f["answer"]), Reasons: abridge(r.prose(f), maxReasons), Findings: r.findings(f["findings"])}
	if !r.open() {
		s.form = r.answer(f["answer"])
	}
	s.value = r.value(f["answer"])
	if rival, named := r.rivalWithID(s.Answer); named && rival != r.own.counted {
		if !shownWhole(rival) {
			return Statement{}, unreadable("the answer %s was shown only in part, so it cannot be adopted by its id", s.Answer)
		}
		s.Answer, s.form = rival, rival
	} else if named || string(f["answer"]) == `""` {
		s.Answer, s.form = r.own.Answer, r.own.form
	}
	if s.Answer == r.own.Answer { // the debate shows a model its own number as a string
		s.value = cmp.Or(s.value, r.own.value)
	}
	if _, offered := r.option(s); string(f["answer"]) == "null" || !r.open() && !offered && unsure(s.Answer) {
		return s.declined(), nil
	}
	if s.form, err = r.allowed(s); err != nil {
		return Statement{}, err
	}
	for _, name := range []string{"confidence", "probability"} {
		if p, err := llm.Probability(f[name]); err == nil {
			s.Probability = &p
		}
	}
	s.Quotations, s.Facts = r.quotations(f), r.statedFacts(f["facts"])
	s.Challenges = r.challenges(f["challenges"], s.form)
	return s, nil
}

// bare reads a reply without a JSON object that can mean only one thing: an option, or the number or JSON array that is wanted.
func (r reader) bare(text string, noObject error) (Statement, error) {
	if answer, err := r.allowed(Statement{Answer: text}); err == nil && (r.Options != nil || r.Type == Number || r.Type == Set && text[0] == '[' && json.Valid([]byte(text))) {
		return Statement{Answer: text, form: answer, value: r.value([]byte(text))}, nil
	}
	cause, _ := machine.IsRefusal(noObject)
	return Statement{}, unreadable("%s", cause.Message)
}

var idLike = lazyregexp.New(`^#?id-[0-9a-f]+$`)

func (r reader) rivalWithID(text string) (string, bool) {
	if i := slices.Index(rivalIDs(r.rivals), strings.TrimPrefix(text, "#")); i >= 0 {
		return r.rivals[i], true
	}
	return "", false
}

func hasWords(text string) bool {
	return strings.ContainsFunc(text, func(c rune) bool { return unicode.In(c, unicode.L, unicode.N) })
}

// allowed is a statement's answer in the question's form, or says why it cannot be used.
func (r reader) allowed(s Statement) (string, error) {
	if option, ok := r.option(s); ok {
		return option, nil
	}
	normal, typed := r.Type.normal(s.formal())
	switch {
	case oneLine(strings.Trim(s.Answer, "\u200c\u200d")) == "":
		return "", unreadable(`the reply has no "answer"`)
	case r.rivals != nil && idLike.MatchString(s.Answer) && !slices.Contains(r.rivals, s.Answer):
		return "", unreadable("no answer has the id %s", s.Answer)
	case r.Options != nil:
		return "", unreadable("the answer %s is none of the options", llm.Quote(cut(s.Answer, 60)))
	case isPlaceholder(s.Answer), len(r.Text) > 20 && strings.HasSuffix(r.Text, "?") && spelling.Key(s.Answer) == spelling.Key(r.Text):
		return "", unreadable("the answer only repeats the prompt")
	case !typed:
		return "", unreadable("the answer %s is not a number without a unit", llm.Quote(cut(s.Answer, 60)))
	}
	return normal, nil
}

// option finds the option that a statement gives: as written, or else by the value of a JSON number.
func (r reader) option(s Statement) (string, bool) {
	if option, ok := r.Type.match(s.formal(), r.Options); s.Answer == "" || ok || s.value == "" {
		return option, ok && s.Answer != ""
	}
	equal := slices.DeleteFunc(slices.Clone(r.Options), func(option string) bool { return exactValue(Number.key(option)) != s.value })
	return strings.Join(equal, ""), len(equal) == 1
}

func unreadable(format string, args ...any) error {
	return machine.Refuse(llm.CodeUnreadable, "use a model that follows instructions better", format, args...)
}

// answer is the text of any JSON value. A list keeps its order.
func (r reader) answer(value json.RawMessage) string {
	var items []json.RawMessage
	if json.Unmarshal(value, &items) == nil && items != nil {
		return listText(r.texts(items))
	}
	return cmp.Or(r.text(value), r.structure(value))
}

// structure is an object or a list that is not empty, with sorted fields and its numbers as written.
func (r reader) structure(value json.RawMessage) string {
	if sorted, ok := sortedJSON(value); ok {
		return r.clean(sorted)
	}
	return ""
}

// written is an answer as the model wrote it: a string's content, or any other JSON value.
func (r reader) written(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) == nil {
		return r.verbatim(text)
	}
	return cmp.Or(r.jsonAsWritten(value), r.answer(value))
}

// challenges keeps one for each rival answer, which a model names by its text or its ID.
func (r reader) challenges(list json.RawMessage, own string) (out []Challenge) {
	var items []json.RawMessage
	_ = json.Unmarshal(list, &items) // anything else is no challenge
	if items == nil {
		return nil
	}
	byKey := map[string]string{}
	for _, rival := range r.rivals {
		byKey[r.Type.key(rival)] = rival
	}
	closed := []string{byKey[r.Type.key(own)]}
	for _, item := range items[:min(len(items), 4*MaxModels)] {
		f := fieldsOf(item)
		named := cmp.Or(r.text(f["id"]), r.answer(f["answer"]))
		target, known := r.rivalWithID(named)
		if !known {
			target, known = byKey[r.Type.key(named)]
		}
		if known && !slices.Contains(closed, target) && len(out) < maxChallenges {
			out, closed = append(out, Challenge{Answer: target, Reason: abridge(r.prose(f), maxObjection)}), append(closed, target)
		}
	}
	return out
}

var noFinding = lazyregexp.New(`(?i)^(none|n/a)\.?$`)

// findings reads a list, or a single string, without repetitions.
func (r reader) findings(list json.RawMessage) (out []string) {
	var items []json.RawMessage
	if json.Unmarshal(list, &items) != nil {
		items = []json.RawMessage{list}
	}
	seen := map[string]bool{}
	for _, text := range r.texts(items) {
		if key := sameanswer.Key(cut(text, maxQuoted)); !seen[key] && !noFinding.MatchString(text) && hasWords(text) {
			out, seen[key] = append(out, text), true
		}
	}
	if len(out) > maxFindings {
		out = append(out[:maxFindings-1:maxFindings-1], strings.Join(out[maxFindings-1:], "\n"))
	}
	return Fit(out, maxReasons)
}

// fieldsOf is an object's fields by lowercase name; nothing for any other value.
func fieldsOf(object json.RawMessage) map[string]json.RawMessage {
	var written map[string]json.RawMessage
	_ = json.Unmarshal(object, &written)
	fields := map[string]json.RawMessage{}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		fields[strings.ToLower(name)] = written[name]
	}
	return fields
}

func (r reader) clean(text string) string { return r.redact(printable(text)) }

// text is a string, or a number or truth value as written; empty for any other value.
func (r reader) text(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) != nil && len(value) > 0 && value[0] != '[' && value[0] != '{' {
		text = string(value)
	}
	return r.clean(text)
}

// texts are the items of a list that are not empty. An object or a list among them stays JSON.
func (r reader) texts(items []json.RawMessage) (out []string) {
	for _, item := range items {
		if text := cmp.Or(r.text(item), r.structure(item)); text != "" {
			out = append(out, text)
		}
	}
	return out
}

// prose finds the reasons under the names that models give them, as a string or a list.
func (r reader) prose(f map[string]json.RawMessage) (text string) {
	for _, name := range []string{"reasons", "reason", "reasoning", "rationale", "explanation"} {
		var list []json.RawMessage
		if json.Unmarshal(f[name], &list) != nil {
			list = []json.RawMessage{f[name]}
		}
		text = cmp.Or(text, strings.Join(r.texts(list), "\n"))
	}
	if isPlaceholder(text) || !hasWords(text) {
		return ""
	}
	return text
}
