package llm

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	openai "github.com/sashabaranov/go-openai"
)

// complete makes one request to the OpenAI API.
func (c *Client) complete(ctx context.Context, p prompt, d dialect) (Reply, *failure) {
	body, failed := c.send(ctx, c.url(d, chatPath), c.request(p, d), maxResponse)
	var response openai.ChatCompletionResponse
	err := json.Unmarshal(body, &response)
	prompted, total := max(0, response.Usage.PromptTokens), max(0, response.Usage.TotalTokens)
	reply := Reply{Usage: Usage{prompted, max(0, response.Usage.CompletionTokens, total-prompted)}} // Gemini counts thinking only in the total
	if failed != nil {
		return reply, failed
	}
	if err != nil || len(response.Choices) == 0 {
		return reply, &failure{code: CodeBadReply, message: "the response is not a chat completion: " + string(body)}
	}
	if read := tokensRead(body); p.wasCut(read) || fillsWindow(read) && !c.at.hosted() && !bytes.Contains(body, []byte(`"prompt_n"`)) { // llama.cpp refuses instead
		return reply, cutPrompt(p, read)
	}
	message := response.Choices[0].Message
	if message.Refusal != "" {
		return reply, &failure{code: CodeRejected, message: message.Refusal}
	}
	for _, part := range message.MultiContent { // other parts are reasoning
		if part.Type == openai.ChatMessagePartTypeText {
			message.Content += part.Text
		}
	}
	reply.Text, failed = p.finished(message.Content, string(response.Choices[0].FinishReason))
	if failed != nil && failed.code == CodeTruncated && d.maxTokens > 0 {
		failed.fix = fmt.Sprintf("add credit: the account's balance limits the reply to %d tokens", d.maxTokens)
	}
	return reply, failed
}

// naturalEnds are the reasons that servers give for a reply that the model itself has ended.
var naturalEnds = []string{"", "null", "stop", "stopped", "stop_sequence", "eos", "eos_token", "end", "end_turn", "endoftext", "complete",
	"completed", "finish", "finished", "normal", "tool_calls", "tool_call", "tool_use", "function_call"}

// finished judges a reply by why it ended. Any reason that is not known to be natural means that it is unfinished.
func (p prompt) finished(text, reason string) (string, *failure) {
	switch reason = strings.ToLower(reason); {
	case containsAny(reason, "filter", "safety", "recitation", "prohibited", "blocklist", "sensitive", "refusal", "guardrail"):
		return "", &failure{code: CodeRejected, message: "a content filter stopped the reply"}
	case containsAny(reason, "error", "insufficient_system_resource"):
		return "", &failure{code: CodeUnavailable, message: "the provider failed during the reply", transient: true}
	case containsAny(reason, "length", "max_tokens"):
		if object := beforeRambling(text); p.json && object != nil {
			return string(object), nil
		}
		return text, &failure{code: CodeTruncated, message: "it was cut off at its token limit"}
	case !slices.Contains(naturalEnds, reason):
		return text, &failure{code: CodeTruncated, message: "the server ended it with the reason " + reason, fix: "try again, or see the server's log"}
	case strings.TrimSpace(text) == "":
		return "", &failure{code: CodeBadReply, message: "the reply is empty, or holds only reasoning or tool calls"}
	}
	return text, nil
}

// minRambling is how many bytes after an object show that the token limit did not cut the answer itself.
const minRambling = 64

// beforeRambling is the object with which a reply begins, if the model then wrote on until the token
// limit: white space or the same object again. It is nil if anything else follows, which could retract it.
func beforeRambling(reply string) json.RawMessage {
	text := afterReasoning(reply, "")
	start := strings.IndexByte(text, '{')
	if start < 0 || strings.TrimSpace(fenceStart.ReplaceAllString(text[:start], "")) != "" {
		return nil
	}
	first, rest := readCandidate(text[start:])
	if first.err != nil || len(rest) < minRambling {
		return nil
	}
	written := text[start : len(text)-len(rest)]
	rest = strings.NewReplacer(written, "", "```json", "", "```", "").Replace(rest)
	if !strings.HasPrefix(written, strings.TrimSpace(rest)) {
		return nil
	}
	return first.object
}
