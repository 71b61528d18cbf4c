package llm

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	openai "github.com/sashabaranov/go-openai"
)

// ollamaChat asks through /api/chat, in a window that grows while the prompt does not fit.
// It also grows once for a model that has filled it with reasoning.
func (c *Client) ollamaChat(ctx context.Context, p prompt, d dialect) (Reply, *failure) {
	body, options := c.ollamaRequest(p, d)
	if fixed, _ := strconv.Atoi(fmt.Sprint(options["num_ctx"])); fixed > 0 {
		reply, failed := c.ollamaReply(ctx, p, body, fixed)
		if failed != nil && failed.code == CodePromptTooLong {
			failed.fix = fmt.Sprintf("shorten the input, or raise or remove num_ctx (%d) in the model's request fields", fixed)
		}
		return reply, failed
	}
	var used Usage
	for tokens, mayThink := p.room(), options["num_predict"] == nil; ; {
		window, largest := c.ollamaWindow(ctx, tokens)
		options["num_ctx"] = window
		reply, failed := c.ollamaReply(ctx, p, body, window)
		used = used.Add(reply.Usage)
		tooLong := failed != nil && failed.code == CodePromptTooLong
		thinking := mayThink && failed != nil && failed.code == CodeTruncated && Prose(reply.Text) == ""
		if window < largest && (tooLong || thinking) {
			tokens, mayThink = 2*window, mayThink && !thinking
			continue
		}
		if tooLong {
			failed.fix = fmt.Sprintf("shorten the input, or use a model whose window is larger than %d tokens", window)
		}
		return Reply{reply.Text, used}, failed
	}
}

// ollamaReply makes one request.
func (c *Client) ollamaReply(ctx context.Context, p prompt, request fields, window int) (Reply, *failure) {
	body, failed := c.send(ctx, c.at.root()+"/api/chat", request, maxResponse)
	if failed != nil {
		return Reply{}, failed
	}
	var said struct {
		Message *struct{ Content string }
		Done    *bool
		Reason  string `json:"done_reason"`
		Read    int    `json:"prompt_eval_count"`
		Written int    `json:"eval_count"`
	}
	if json.Unmarshal(body, &said) != nil || said.Message == nil {
		return Reply{}, &failure{code: CodeBadReply, message: "the response is not a chat reply: " + string(body), foreign: !json.Valid(body)}
	}
	reply := Reply{Usage: Usage{max(0, said.Read), max(0, said.Written)}}
	if p.wasCut(said.Read) || c.ollama.droppedText(reply.Usage, window, said.Reason) {
		return reply, cutPrompt(p, min(said.Read, window))
	}
	if said.Done != nil && !*said.Done { // it has stopped a model that repeats one token
		said.Reason = cmp.Or(said.Reason, "repetition")
	}
	reply.Text, failed = p.finished(said.Message.Content, said.Reason)
	return reply, failed
}

// ollamaRequest is the body for /api/chat, and the options in it.
func (c *Client) ollamaRequest(p prompt, d dialect) (body, options fields) {
	var messages []fields
	var images [][]byte
	for _, file := range p.media {
		images = append(images, file.data)
	}
	for _, m := range p.turns(d) {
		message := fields{"role": m.Role, "content": m.Content}
		if images != nil && m.Role == openai.ChatMessageRoleUser {
			message["images"], images = images, nil
		}
		messages = append(messages, message)
	}
	body, options = fields{"model": c.name, "messages": messages, "stream": false}, fields{}
	switch d.format {
	case wholeSchema, unboundedSchema:
		body["format"] = p.schemaIn(d)
	case anyObject:
		body["format"] = "json"
	}
	for name, value := range c.Request {
		translate(body, options, name, value)
	}
	own, _ := c.Request["options"].(fields)
	maps.Copy(options, own)
	body["options"], body["truncate"], body["shift"] = options, false, false
	return body, options
}

// translate puts a field of the OpenAI API where Ollama's own API has it.
func translate(body, options fields, name string, value any) {
	inner, _ := value.(fields)
	switch name {
	case "max_tokens", "max_completion_tokens":
		options["num_predict"] = value
	case "temperature", "seed", "top_p", "top_k", "min_p", "frequency_penalty", "presence_penalty", "repeat_penalty", "num_ctx", "num_predict":
		options[name] = value
	case "stop":
		if one, is := value.(string); is {
			value = []string{one}
		}
		options[name] = value
	case "reasoning":
		translate(body, options, "reasoning_effort", inner["effort"])
	case "reasoning_effort":
		if effort, _ := value.(string); effort == "none" {
			body["think"] = false
		} else if effort != "" {
			body["think"] = strings.NewReplacer("minimal", "low", "xhigh", "high").Replace(effort)
		}
	case "chat_template_kwargs":
		translate(body, options, "reasoning_effort", inner["reasoning_effort"])
		if think, set := inner["enable_thinking"]; set {
			body["think"] = think
		}
	case "response_format":
		delete(body, "format")
		if schema, _ := inner["json_schema"].(fields); schema != nil {
			body["format"] = schema["schema"]
		} else if inner["type"] == "json_object" {
			body["format"] = "json"
		}
	default:
		body[name] = value
	}
}
