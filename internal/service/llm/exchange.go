package llm

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	openai "github.com/sashabaranov/go-openai"
)

// maxResponse bounds a chat response's body in bytes, after decompression.
const maxResponse = 4 << 20

// send posts a request as JSON, or makes a GET if it is nil, and returns a body of at most limit
// bytes. It follows no redirect, which could take the key along.
func (c *Client) send(ctx context.Context, url string, request any, limit int) ([]byte, *failure) {
	r, err := c.newRequest(ctx, url, request)
	if err != nil {
		return nil, &failure{code: CodeRejected, message: err.Error()}
	}
	response, err := c.Transport.RoundTrip(r)
	if err != nil {
		return nil, unreachable(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)+1))
	if err != nil {
		return nil, unreachable(err)
	}
	if len(body) > limit {
		return nil, &failure{code: CodeBadReply, message: fmt.Sprintf("the response is larger than %d MiB", limit>>20)}
	}
	return body, failureIn(response.StatusCode, response.Header, body)
}

func (c *Client) newRequest(ctx context.Context, url string, request any) (r *http.Request, err error) {
	method, body := http.MethodGet, []byte(nil)
	if request != nil {
		method = http.MethodPost
		if body, err = json.Marshal(request); err != nil {
			return nil, err
		}
	}
	if r, err = http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body)); err != nil {
		return nil, err
	}
	r.URL.RawQuery = c.at.query
	r.Header.Set("Accept", "application/json")
	r.Header.Set("Content-Type", "application/json")
	if c.key != "" {
		r.Header.Set("Authorization", "Bearer "+c.key)
	} else if user := c.at.user; user != nil {
		password, _ := user.Password()
		r.SetBasicAuth(user.Username(), password)
	}
	return r, nil
}

// url is the address of a path of the OpenAI API.
func (c *Client) url(d dialect, path string) string {
	if d.underV1 {
		return c.at.base + "/v1" + path
	}
	return c.at.base + path
}

// complete makes one request to the OpenAI API.
func (c *Client) complete(ctx context.Context, p prompt, d dialect) (Reply, *failure) {
	body, failed := c.send(ctx, c.url(d, chatPath), c.request(p, d), maxResponse)
	var response openai.ChatCompletionResponse
	err := json.Unmarshal(body, &response)
	reply := Reply{Usage: Usage{max(0, response.Usage.PromptTokens), max(0, response.Usage.CompletionTokens)}}
	if failed != nil {
		return reply, failed
	}
	if err != nil || len(response.Choices) == 0 {
		return reply, &failure{code: CodeBadReply, message: "the response is not a chat completion: " + string(body)}
	}
	reply.Text, failed = textOf(response.Choices[0])
	return reply, failed
}

// textOf is a choice's content, whether a string or parts. Reasoning is never taken for the answer.
func textOf(choice openai.ChatCompletionChoice) (string, *failure) {
	var text strings.Builder
	text.WriteString(choice.Message.Content)
	for _, part := range choice.Message.MultiContent {
		if part.Type == openai.ChatMessagePartTypeText {
			text.WriteString(part.Text)
		}
	}
	switch {
	case choice.FinishReason == openai.FinishReasonLength:
		return text.String(), &failure{code: CodeTruncated}
	case choice.FinishReason == openai.FinishReasonContentFilter:
		return "", &failure{code: CodeRejected, message: "a content filter stopped the reply"}
	case choice.FinishReason == "error":
		return "", &failure{code: CodeUnavailable, message: "the provider failed during the reply", transient: true}
	case choice.Message.Refusal != "":
		return "", &failure{code: CodeRejected, message: choice.Message.Refusal}
	case strings.TrimSpace(text.String()) == "":
		return "", &failure{code: CodeBadReply, message: "the reply is empty, or holds only reasoning or tool calls"}
	}
	return text.String(), nil
}
