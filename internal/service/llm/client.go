package llm

import (
	"cmp"
	"context"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	openai "github.com/sashabaranov/go-openai"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// Message is one turn of a conversation.
type Message struct {
	Role    string `json:"role"` // system, user or assistant
	Content string `json:"content"`
}

// System is a message with the caller's instructions.
func System(text string) Message { return Message{openai.ChatMessageRoleSystem, text} }

// User is a message for the model to answer.
func User(text string) Message { return Message{openai.ChatMessageRoleUser, text} }

// Assistant is an earlier reply of the model.
func Assistant(text string) Message { return Message{openai.ChatMessageRoleAssistant, text} }

// Reply is what a model said.
type Reply struct {
	Text  string // may begin with a <think> block; reasoning that the server returns apart is left out
	Usage Usage
}

// Usage counts tokens as the server reports them; zero if it does not.
type Usage struct {
	PromptTokens     int `json:"prompt_tokens"`
	CompletionTokens int `json:"completion_tokens"`
}

// Add is the sum of two counts.
func (u Usage) Add(more Usage) Usage {
	return Usage{u.PromptTokens + more.PromptTokens, u.CompletionTokens + more.CompletionTokens}
}

// Total is the number of tokens read and written.
func (u Usage) Total() int { return u.PromptTokens + u.CompletionTokens }

// Options configure a client. The zero value works.
type Options struct {
	// JSON asks the server for a JSON object, unless the server refuses that. The prompt must ask for one too.
	JSON     bool
	APIKey   string        // for this Spec's endpoint; empty: the key that the environment binds to it, if any
	Timeout  time.Duration // of one Chat, retries included; default 10 minutes
	Attempts int           // requests for one Chat while failures are transient; default 5
	Backoff  time.Duration // the first wait without Retry-After, which then doubles; default 500 ms
	// OnRetry is told of each transient failure, before the wait.
	OnRetry   func(err error, wait time.Duration)
	Getenv    func(string) string // default os.Getenv
	Transport http.RoundTripper   // default http.DefaultTransport
}

// Client calls one model. It is safe for concurrent use.
type Client struct {
	Options
	name        string
	at          endpoint
	key, keyVar string
	secrets     httpout.Secrets
	err         error

	// What the server has shown that it needs.
	noJSON, noSystem, underV1 atomic.Bool
}

// New makes a client without contacting the server. A Spec without a URL means OPENAI_BASE_URL,
// else OpenAI if OPENAI_API_KEY is set, else Ollama at OLLAMA_HOST or on this machine.
func New(spec Spec, o Options) *Client {
	c := &Client{name: spec.Name, key: strings.TrimSpace(o.APIKey)}
	o.APIKey = ""
	o.Timeout, o.Attempts, o.Backoff = cmp.Or(o.Timeout, 10*time.Minute), cmp.Or(o.Attempts, 5), cmp.Or(o.Backoff, 500*time.Millisecond)
	if o.Getenv == nil {
		o.Getenv = os.Getenv
	}
	getenv := func(name string) string { return strings.TrimSpace(o.Getenv(name)) }
	c.Options = o
	if c.at, c.err = endpointOf(spec, getenv); c.err == nil && c.key == "" {
		c.key, c.keyVar, c.err = keyFor(c.at, getenv)
	}
	if strings.ContainsFunc(c.key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		c.err = machine.Refuse(CodeBadModel, "copy the key again", "the API key for %s contains white space or characters outside ASCII", c.at.base)
	}
	c.secrets = secretsOf(c.key, c.at)
	return c
}

// Err is bad_model if the environment's URL or key is unusable. Every Chat then fails with it.
func (c *Client) Err() error { return c.err }

// Endpoint is the base URL that the client calls, without credentials.
func (c *Client) Endpoint() string { return c.at.base }

// String is NAME@BASE_URL without credentials.
func (c *Client) String() string { return c.name + "@" + c.at.base }

// Redact masks the client's credentials in a text that goes elsewhere. Short ones stay: local
// servers take placeholders such as "ollama" for keys, and a reply must keep those words.
func (c *Client) Redact(text string) string { return c.secrets.Hide(text, 8) }

// Chat sends a conversation and returns the model's next message. It retries transient
// failures. Usage is also set when a reply was billed but is of no use.
func (c *Client) Chat(ctx context.Context, messages []Message) (Reply, error) {
	return c.chat(ctx, messages, c.JSON)
}

func (c *Client) chat(ctx context.Context, messages []Message, asJSON bool, media ...Media) (out Reply, err error) {
	err = c.call(ctx, asJSON, func(ctx context.Context, d dialect) *failure {
		reply, failed := c.complete(ctx, messages, media, d)
		out = Reply{c.Redact(reply.Text), out.Usage.Add(reply.Usage)}
		meter(ctx, reply.Usage)
		return failed
	})
	return out, err
}

// call repeats a request while its failure is transient or calls for another dialect.
func (c *Client) call(ctx context.Context, withFormat bool, request func(context.Context, dialect) *failure) error {
	if c.err != nil {
		return c.err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, c.Timeout,
		machine.Refuse(CodeTimeout, "allow more time, or use a faster model", "%s did not reply within %s", c, c.Timeout))
	defer cancel()
	for attempt := 1; ; {
		sent := dialect{noJSON: c.noJSON.Load() || !withFormat, noSystem: c.noSystem.Load(), underV1: c.underV1.Load()}
		failed := request(ctx, sent)
		switch {
		case failed == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case c.adapt(failed, sent):
			continue
		}
		if err := c.pause(ctx, failed, attempt); err != nil {
			return err
		}
		attempt++
	}
}

// dialect is how one request departs from the standard form.
type dialect struct{ noJSON, noSystem, underV1 bool }

// adapt reports whether a failure calls for another dialect, and remembers it. Each applies once.
func (c *Client) adapt(f *failure, sent dialect) bool {
	said := strings.ToLower(f.message)
	refused := f.status == http.StatusBadRequest || f.status == http.StatusUnprocessableEntity || f.status == http.StatusInternalServerError
	switch {
	case f.status == http.StatusNotFound && c.at.guess && !sent.underV1 && !strings.Contains(said, "model"):
		c.underV1.Store(true)
	case refused && !sent.noJSON && containsAny(said, "response_format", "response format", "json_object", "json mode", "'json'", "generate json", "grammar"):
		c.noJSON.Store(true)
	case refused && !sent.noSystem && containsAny(said, "system role", "'system'", "system message", "developer instruction", "roles must alternate"):
		c.noSystem.Store(true)
	default:
		return false
	}
	return true
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// request sets no temperature and no token limit: reasoning models refuse the former, and
// servers disagree on the name of the latter.
func (c *Client) request(messages []Message, d dialect) openai.ChatCompletionRequest {
	r := openai.ChatCompletionRequest{Model: c.name}
	for _, m := range messages {
		if d.noSystem && m.Role == openai.ChatMessageRoleSystem {
			m.Role = openai.ChatMessageRoleUser
		}
		if last := len(r.Messages) - 1; d.noSystem && last >= 0 && r.Messages[last].Role == m.Role {
			r.Messages[last].Content += "\n\n" + m.Content
			continue
		}
		r.Messages = append(r.Messages, openai.ChatCompletionMessage{Role: m.Role, Content: cmp.Or(m.Content, " ")})
	}
	if !d.noJSON {
		r.ResponseFormat = &openai.ChatCompletionResponseFormat{Type: openai.ChatCompletionResponseFormatTypeJSONObject}
	}
	return r
}
