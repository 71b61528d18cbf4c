package llm

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"sync"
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
	// Text may begin with a <think> block; reasoning that the server returns apart is left out.
	// With the error model_truncated it is the part that came, and with other errors it is empty.
	Text  string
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
	// Request has further fields of each chat request, in the terms of the OpenAI API, such as
	// max_tokens or temperature. It cannot set model, messages or stream.
	Request map[string]any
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

	mu      sync.Mutex
	learned dialect // what the server has shown that it needs

	ollama ollama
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
	if o.Transport == nil {
		o.Transport = http.DefaultTransport
	}
	getenv := func(name string) string { return strings.TrimSpace(o.Getenv(name)) }
	c.Options = o
	if c.at, c.err = endpointOf(spec, getenv); c.err == nil && c.key == "" {
		c.key, c.keyVar, c.err = keyFor(c.at, getenv)
	}
	if strings.ContainsFunc(c.key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		c.err = machine.Refuse(CodeBadModel, "copy the key again", "the API key for %s contains white space or characters outside ASCII", c.at.base)
	}
	request, err := checkedFields(o.Request)
	c.Request, c.err = request, cmp.Or(c.err, err)
	c.secrets = secretsOf(c.key, c.at)
	return c
}

// Err is bad_model if the URL, the key or [Options.Request] is unusable. Every Chat then fails with it.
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
	return c.chat(ctx, prompt{messages: messages, json: c.JSON})
}

// ChatAs is Chat for a JSON object that matches a JSON Schema. It uses the server's structured
// output, or else JSON mode, or else plain text. The prompt must therefore describe the object
// too, and the caller must check the reply.
func (c *Client) ChatAs(ctx context.Context, messages []Message, schema json.RawMessage) (Reply, error) {
	return c.chat(ctx, prompt{messages: messages, json: true, schema: schema})
}

func (c *Client) chat(ctx context.Context, p prompt) (out Reply, err error) {
	err = c.call(ctx, p.format(), func(ctx context.Context, d dialect) *failure {
		reply, failed := c.exchange(ctx, p, d)
		out = Reply{c.Redact(reply.Text), out.Usage.Add(reply.Usage)}
		meter(ctx, reply.Usage)
		p.adviseOnMedia(failed)
		return failed
	})
	return out, err
}

// call repeats a request while its failure is transient or calls for another dialect.
func (c *Client) call(ctx context.Context, wanted format, request func(context.Context, dialect) *failure) error {
	if c.err != nil {
		return c.err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, c.Timeout,
		machine.Refuse(CodeTimeout, "allow more time, or use a faster model", "%s did not reply within %s", c, c.Timeout))
	defer cancel()
	d := c.dialect(wanted)
	for attempt := 1; ; {
		failed := request(ctx, d)
		switch {
		case failed == nil:
			c.learn(d, wanted)
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case d.adapt(failed, c.at):
			continue
		}
		if err := c.pause(ctx, failed, attempt); err != nil {
			return err
		}
		attempt++
	}
}
