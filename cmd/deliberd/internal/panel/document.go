package panel

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
)

// A model without structured output may reply with nothing but the text that the question asks for.
// This file tells such a reply from a failed attempt at the reply's own JSON object.

var (
	fenced      = lazyregexp.New("(?s)^```[ \t]*(?i:json)?[ \t]*\n(.*)\n[ \t]*```$")
	startsJSON  = lazyregexp.New("^(```\\s*(?i:json)?\\s*)?\\{")
	replyField  = lazyregexp.New(`(?i)["'](answer|reasons)["']\s*:`)
	replyFields = []string{"answer", "probability", "confidence", "findings", "challenges",
		"reasons", "reason", "reasoning", "rationale", "explanation"}
)

// wantsJSON reports whether the question mentions JSON, also in a file name.
func (q Question) wantsJSON() bool { return strings.Contains(strings.ToLower(q.Text), "json") }

// document takes a whole reply as the answer to an open question, if asking again would only buy
// the same text twice: it is a JSON file, or a long first answer.
func (r reader) document(reply string) (string, bool) {
	if !r.open() {
		return "", false
	}
	text := r.verbatim(llm.Prose(reply))
	if file, ok := r.jsonFile(text); ok {
		return file, r.wantsJSON() || !mayBeMisnamed(file)
	}
	if r.rivals != nil || replyField.MatchString(text) {
		return "", false
	}
	_, noObject := llm.Object(text)
	return text, len(text) > maxQuoted || r.wantsJSON() && noObject == nil
}

// jsonFile is a text that is only a JSON object or list, and not the object that the prompt describes.
func (r reader) jsonFile(text string) (string, bool) {
	if m := fenced.FindStringSubmatch(text); m != nil {
		text = strings.TrimSpace(m[1])
	}
	file := r.jsonAsWritten([]byte(text))
	object := json.RawMessage(file)
	var list []json.RawMessage
	if json.Unmarshal(object, &list) == nil && len(list) == 1 {
		object = list[0]
	}
	return file, file != "" && !r.isReply(fieldsOf(object))
}

// isReply reports whether an object is meant as the one that the prompt describes.
func (r reader) isReply(f map[string]json.RawMessage) bool {
	known := 0
	for name := range f {
		if slices.Contains(replyFields, name) {
			known++
		}
	}
	if f["answer"] != nil {
		return known > 1 || len(f) == 1 || !r.wantsJSON()
	}
	return f["reasons"] != nil || known > 0 && known == len(f)
}

// mayBeMisnamed reports whether an object may be an error, or a short answer under another name than "answer".
func mayBeMisnamed(file string) bool {
	f := fieldsOf(json.RawMessage(file))
	return f["error"] != nil || len(f) == 1 && len(file) < 100 && !strings.ContainsAny(file[1:], "{[")
}

// jsonAsWritten is an object or a list that is not empty. It keeps its layout, unless its escapes hide an API key.
func (r reader) jsonAsWritten(value []byte) string {
	sorted, ok := sortedJSON(value)
	if !ok {
		return ""
	}
	if masked := r.redact(sorted); masked != sorted {
		return r.clean(masked)
	}
	return r.clean(string(value))
}

// plain takes a whole reply as the answer to an open question, from a model that twice wrote no usable JSON.
func (r reader) plain(reply string) (s Statement, ok bool) {
	text := r.verbatim(llm.Prose(reply))
	if file, ok := r.jsonFile(text); ok && r.open() && fieldsOf(json.RawMessage(file))["error"] == nil {
		return Statement{Answer: file}, true
	}
	if !r.open() || replyField.MatchString(text) || startsJSON.MatchString(text) && !r.wantsJSON() || !hasWords(text) {
		return s, false
	}
	if len(text) < 300 && refusal.MatchString(strings.ReplaceAll(text, "’", "'")) || unsure(text) {
		return Statement{Reasons: text}, true
	}
	answer, err := r.allowed(Statement{Answer: text})
	return Statement{Answer: answer}, err == nil
}

// verbatim is [reader.clean] for an answer: the first of several lines keeps its indentation.
func (r reader) verbatim(text string) string {
	cleaned := r.clean(text)
	if !strings.Contains(cleaned, "\n") {
		return cleaned
	}
	space := text[:len(text)-len(strings.TrimLeft(text, " \t\r\n"))]
	return space[strings.LastIndexAny(space, "\r\n")+1:] + cleaned
}
