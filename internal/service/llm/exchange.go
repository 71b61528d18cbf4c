package llm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	openai "github.com/sashabaranov/go-openai"
)

// maxResponse bounds a chat response's body in bytes, after decompression.
const maxResponse = 4 << 20

// exchange carries one request of the library. It keeps what the library drops, the headers of
// a failure and errors inside a 200, and it follows no redirect, which could take the key along.
type exchange struct {
	client *Client
	media  []Media
	limit  int // bytes of the response
	status int
	header http.Header
	body   []byte
}

var errTooLarge = errors.New("the response is too large")

// Do implements [openai.HTTPDoer].
func (x *exchange) Do(r *http.Request) (*http.Response, error) {
	if len(x.media) > 0 {
		if err := attach(r, x.media); err != nil {
			return nil, err
		}
	}
	at := x.client.at
	r.URL.RawQuery = at.query
	if at.user != nil && x.client.key == "" {
		password, _ := at.user.Password()
		r.SetBasicAuth(at.user.Username(), password)
	}
	transport := x.client.Transport
	if transport == nil {
		transport = http.DefaultTransport
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if x.body, err = io.ReadAll(io.LimitReader(response.Body, int64(x.limit)+1)); err != nil {
		return nil, err
	}
	x.status, x.header = response.StatusCode, response.Header
	if len(x.body) > x.limit {
		return nil, errTooLarge
	}
	response.Body = io.NopCloser(bytes.NewReader(x.body))
	return response, nil
}

// library is a client of the library that sends its request through x.
func (x *exchange) library(d dialect) *openai.Client {
	config := openai.DefaultConfig(x.client.key)
	config.BaseURL, config.HTTPClient = x.client.at.base, x
	if d.underV1 {
		config.BaseURL += "/v1"
	}
	return openai.NewClientWithConfig(config)
}

// failure classifies the exchange, given the library's error; nil if the response reports none.
func (x *exchange) failure(err error) *failure {
	switch {
	case errors.Is(err, errTooLarge):
		return &failure{code: CodeBadReply, message: fmt.Sprintf("the response is larger than %d MiB", x.limit>>20)}
	case x.status == 0:
		return unreachable(err)
	}
	return failureIn(x.status, x.header, x.body)
}

// complete makes one request.
func (c *Client) complete(ctx context.Context, messages []Message, media []Media, d dialect) (Reply, *failure) {
	x := &exchange{client: c, media: media, limit: maxResponse}
	response, err := x.library(d).CreateChatCompletion(ctx, c.request(messages, d))
	if errors.Is(err, openai.ErrChatCompletionInvalidModel) {
		return Reply{}, &failure{code: CodeRejected, message: "it is not a chat model"}
	}
	reply := Reply{Usage: Usage{max(0, response.Usage.PromptTokens), max(0, response.Usage.CompletionTokens)}}
	if f := x.failure(err); f != nil {
		return reply, f
	}
	if err != nil || len(response.Choices) == 0 {
		return reply, &failure{code: CodeBadReply, message: "the response is not a chat completion: " + string(x.body)}
	}
	var failed *failure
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
		return "", &failure{code: CodeTruncated}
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
