package llm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	openai "github.com/sashabaranov/go-openai"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// fields is a JSON object in a request.
type fields = map[string]any

// prompt is what a caller asks of a model.
type prompt struct {
	messages []Message
	media    []Media // of the first user message
	json     bool
	schema   json.RawMessage // with json; may be nil
	echo     int             // bytes of the prompt that the reply is expected to repeat
}

func (p prompt) format() format {
	switch {
	case len(p.schema) > 0:
		return wholeSchema
	case p.json:
		return anyObject
	}
	return plainText
}

// boundPattern matches a schema's keywords for lengths and ranges, with the comma that sets one apart.
func boundPattern(names, number string) string {
	bound := `"(?:` + names + `)":` + number
	return `,` + bound + `|` + bound + `,?`
}

var (
	bounds = lazyregexp.New(boundPattern(`(?:min|max)(?:Length|Items|imum)`, `[-+.\deE]+`))
	// A grammar repeats a rule once for each character or item. Beyond about 2,000 repetitions,
	// llama.cpp ignores the whole schema and Ollama's runner crashes.
	largeBounds = lazyregexp.New(boundPattern(`maxLength|maxItems`, `(?:[2-9]\d{3,}|1\d{4,})`))
)

// schemaIn is the schema as a dialect has it. It stays text, because the order of its properties
// is the order in which the model writes.
func (p prompt) schemaIn(d dialect) json.RawMessage {
	var compact bytes.Buffer
	if json.Compact(&compact, p.schema) != nil {
		return p.schema // to be refused when the request is encoded
	}
	if d.format == wholeSchema {
		return json.RawMessage(largeBounds.ReplaceAllString(compact.String(), ""))
	}
	return json.RawMessage(bounds.ReplaceAllString(compact.String(), ""))
}

// turns are the messages as a dialect has them. None is empty, which some servers refuse.
func (p prompt) turns(d dialect) (turns []Message) {
	for _, m := range p.messages {
		if d.noSystem && m.Role == openai.ChatMessageRoleSystem {
			m.Role = openai.ChatMessageRoleUser
		}
		if last := len(turns) - 1; d.noSystem && last >= 0 && turns[last].Role == m.Role {
			turns[last].Content += "\n\n" + m.Content
			continue
		}
		turns = append(turns, Message{m.Role, cmp.Or(m.Content, " ")})
	}
	return turns
}

// request is the body for the OpenAI API. By default it has no temperature and no token limit:
// reasoning models refuse the former, and servers disagree on the name of the latter.
func (c *Client) request(p prompt, d dialect) fields {
	var messages []fields
	media := p.media
	for _, m := range p.turns(d) {
		message := fields{"role": m.Role, "content": m.Content}
		if len(media) > 0 && m.Role == openai.ChatMessageRoleUser {
			parts := []fields{{"type": "text", "text": m.Content}}
			for _, file := range media {
				parts = append(parts, file.part())
			}
			message["content"], media = parts, nil
		}
		messages = append(messages, message)
	}
	body := fields{"model": c.name, "messages": messages}
	switch d.format {
	case wholeSchema, unboundedSchema:
		body["response_format"] = fields{"type": "json_schema", "json_schema": fields{"name": "reply", "strict": true, "schema": p.schemaIn(d)}}
	case anyObject:
		body["response_format"] = fields{"type": "json_object"}
	}
	maps.Copy(body, c.Request)
	if c.at.base == openRouter {
		keepWholePrompt(body)
	}
	if d.maxTokens > 0 {
		delete(body, "max_completion_tokens")
		body["max_tokens"] = d.maxTokens
	}
	return body
}

// keepWholePrompt stops OpenRouter from dropping the middle of a prompt that a small window cannot hold, unless
// the request fields ask for that. The plugin has replaced transforms, and either may be in effect.
func keepWholePrompt(body fields) {
	const compression = "context-compression"
	plugins, isList := body["plugins"].([]any)
	named := slices.ContainsFunc(plugins, func(plugin any) bool {
		settings, _ := plugin.(fields)
		return settings["id"] == compression
	})
	if transforms, _ := body["transforms"].([]any); named || len(transforms) > 0 {
		return
	}
	body["transforms"] = []string{}
	if isList || body["plugins"] == nil {
		body["plugins"] = append(slices.Clip(plugins), fields{"id": compression, "enabled": false})
	}
}

// checkedFields is a copy of [Options.Request] as decoded JSON. It refuses fields that would break the exchange.
func checkedFields(request fields) (checked fields, err error) {
	for _, name := range []string{"model", "messages", "stream"} {
		if _, set := request[name]; set {
			return nil, machine.Refuse(CodeBadModel, "remove it from the model's request fields", "the request field %q cannot be set", name)
		}
	}
	text, err := json.Marshal(request)
	if err != nil {
		return nil, machine.Refuse(CodeBadModel, "use only strings, numbers, booleans, lists and objects with string keys", "the request fields are not JSON: %v", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // a seed may have 64 bits
	err = decoder.Decode(&checked)
	return checked, err
}
