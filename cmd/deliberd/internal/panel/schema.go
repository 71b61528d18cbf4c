package panel

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// form is the JSON Schema of a reply, for a server's structured output. A brief one bounds all
// but the answer. It is used only after a reply was cut off, because a server that enforces a
// bound ends the text in mid-sentence.
type form func(brief bool) json.RawMessage

// objectOf keeps the order of its fields, in which a model writes them: reasons come before the answer.
func objectOf(namesAndSchemas ...string) string {
	var names, properties []string
	for pair := range slices.Chunk(namesAndSchemas, 2) {
		names, properties = append(names, pair[0]), append(properties, fmt.Sprintf("%q:%s", pair[0], pair[1]))
	}
	return fmt.Sprintf(`{"type":"object","properties":{%s},"required":%s,"additionalProperties":false}`, strings.Join(properties, ","), canon.MustMarshal(names))
}

func textOf(brief bool) string {
	if brief {
		return `{"type":"string","maxLength":400}`
	}
	return `{"type":"string"}`
}

// listOf has no bound if limit is 0.
func listOf(item string, limit int) string {
	if limit > 0 {
		return fmt.Sprintf(`{"type":"array","items":%s,"maxItems":%d}`, item, limit)
	}
	return fmt.Sprintf(`{"type":"array","items":%s}`, item)
}

func oneOf(texts []string) string {
	return fmt.Sprintf(`{"type":"string","enum":%s}`, canon.MustMarshal(texts))
}

func anyID(n int) string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = id(i)
	}
	return oneOf(ids)
}

// statementForm is that of a first answer, or of a turn in a debate between rivals.
func statementForm(q Question, rivals []string) form {
	answer := textOf(false)
	switch {
	case q.Options != nil:
		answer = oneOf(q.ordered(q.Options))
	case q.Type == Number:
		answer = `{"type":"number"}`
	case q.Type == Set:
		answer = listOf(answer, 0)
	}
	return func(brief bool) json.RawMessage {
		const number = `{"type":"number"}`
		fields, limit := []string{"reasons", textOf(brief)}, 0
		if q.Context != nil {
			fields = append(fields, "quotes", listOf(textOf(brief), maxQuotations))
		}
		if rivals != nil {
			challenges := listOf(objectOf("id", oneOf(rivalIDs(rivals)), "reason", textOf(brief)), min(len(rivals)-1, maxChallenges))
			return withFacts(q, append(fields, "answer", answer, "probability", number, "challenges", challenges)...)
		}
		if brief {
			limit = 3
		}
		if q.hasMaterial() {
			fields = append(fields, "findings", listOf(textOf(brief), limit))
		}
		return withFacts(q, append(fields, "answer", `{"anyOf":[`+answer+`,{"type":"null"}]}`, "probability", number)...)
	}
}

// withFacts is [objectOf] for a reply that may become a position.
func withFacts(q Question, fields ...string) json.RawMessage {
	if len(q.facts) > 0 {
		fields = append(fields, "facts", string(canon.MustMarshal(q.facts.Schema())))
	}
	return json.RawMessage(objectOf(fields...))
}

func synthesisForm(q Question) form {
	return func(brief bool) json.RawMessage {
		return withFacts(q, "reasons", textOf(brief), "answer", textOf(false))
	}
}

func groupingForm(n int) form {
	return func(brief bool) json.RawMessage {
		return json.RawMessage(objectOf("reasons", textOf(brief), "same", listOf(listOf(anyID(n), n), n)))
	}
}

func rankingForm(n int) form {
	return func(brief bool) json.RawMessage {
		return json.RawMessage(objectOf("reasons", textOf(brief), "ranking", listOf(anyID(n), n)))
	}
}
