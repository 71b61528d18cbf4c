package llm

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/httpout"
)

// probeTimeout bounds a request that only asks about the server or the model.
const probeTimeout = 10 * time.Second

// ollama is what a client knows about its server being Ollama, and about its model there.
type ollama struct {
	mu        sync.Mutex
	known, is bool
	refuses   bool // it honours truncate and shift, so it refuses a prompt or ends a reply instead of dropping text
	largest   int  // the window that the model supports, in tokens; 0 if it is not known
	window    int  // the largest that was asked for so far
}

// Queues reports whether the server is known to make requests for different models wait their
// turn, as Ollama does when they do not fit in memory together.
func (c *Client) Queues(ctx context.Context) bool { return c.err == nil && c.isOllama(ctx) }

// isOllama asks the server until it has responded once.
func (c *Client) isOllama(ctx context.Context) bool {
	o := &c.ollama
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known || c.at.hosted() {
		return o.is
	}
	var said struct{ Version string }
	failed := c.probe(ctx, "/api/version", nil, &said)
	// One busy moment must not send a prompt to the API that drops text.
	for again := 0; again < 2 && failed != nil && failed.transient && httpout.Sleep(ctx, c.Backoff) == nil; again++ {
		failed = c.probe(ctx, "/api/version", nil, &said)
	}
	o.is = failed == nil && said.Version != ""
	o.refuses = honoursTruncate(said.Version)
	o.known = failed == nil || failed.code != CodeUnreachable && !failed.transient
	return o.is
}

// honoursTruncate reports whether a version of Ollama has truncate and shift, which came during 0.12.
func honoursTruncate(version string) bool {
	var major, minor int
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return err == nil && (major > 0 || minor > 12)
}

// droppedText reports whether a reply's counts of tokens show that a part of the prompt has left the window.
func (o *ollama) droppedText(used Usage, window int, reason string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.refuses { // the MLX runner takes the window as a hint, and goes beyond it without a loss
		return used.PromptTokens == window
	}
	// The last token of a reply needs no place in the window.
	return used.PromptTokens >= window || used.Total() > window+1 && reason != "length"
}

// notOllama records that the server only has a version where Ollama has one.
func (o *ollama) notOllama() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.is = false
}

// probe reads what it can of a response of Ollama's API.
func (c *Client) probe(ctx context.Context, path string, request, response any) *failure {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	body, failed := c.send(ctx, c.at.root()+path, request, maxResponse)
	_ = json.Unmarshal(body, response)
	return failed
}

// ollamaWindow is the num_ctx for a request that needs so many tokens, and the largest that may be tried.
// Ollama reloads a model whenever num_ctx changes, so the window is a power of two that only
// grows, and the one with which the model is loaded is kept if it is large enough.
func (c *Client) ollamaWindow(ctx context.Context, tokens int) (window, largest int) {
	o := &c.ollama
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.largest == 0 {
		o.largest, window = c.showModel(ctx)
	}
	largest = cmp.Or(o.largest, maxUnknownWindow)
	if window = max(window, o.window, c.loadedWindow(ctx)); window < tokens {
		for window = replyRoom; window < tokens; {
			window *= 2
		}
	}
	o.window = min(window, largest)
	return o.window, largest
}

// maxUnknownWindow bounds the window of a model that does not declare its own, in tokens.
const maxUnknownWindow = 256 << 10

var numCtx = lazyregexp.New(`(?m)^num_ctx\s+(\d{1,9})`)

// showModel returns the window that the model supports, and the one that its Modelfile sets; 0 for none.
func (c *Client) showModel(ctx context.Context) (largest, configured int) {
	var said struct {
		Parameters string
		Info       fields `json:"model_info"`
	}
	_ = c.probe(ctx, "/api/show", fields{"model": c.name}, &said) // the chat request reports the failure
	architecture, _ := said.Info["general.architecture"].(string)
	length, _ := said.Info[architecture+".context_length"].(float64)
	if m := numCtx.FindStringSubmatch(said.Parameters); m != nil {
		configured, _ = strconv.Atoi(m[1])
	}
	return int(max(0, min(length, 1<<30))), configured
}

// loadedWindow is the window with which the model is in memory; 0 if it is not.
func (c *Client) loadedWindow(ctx context.Context) int {
	var said struct {
		Models []struct {
			Name   string
			Window int `json:"context_length"`
		}
	}
	_ = c.probe(ctx, "/api/ps", nil, &said) // without an answer, the model may be reloaded
	for _, m := range said.Models {
		if strings.EqualFold(m.Name, c.name) || strings.EqualFold(m.Name, c.name+":latest") {
			return m.Window
		}
	}
	return 0
}

// exchange makes one request. Ollama gets it through its own API, because its OpenAI API cannot
// set the window, and drops what does not fit. Its own API takes no media but images.
func (c *Client) exchange(ctx context.Context, p prompt, d dialect) (Reply, *failure) {
	if !slices.ContainsFunc(p.media, func(m Media) bool { return !strings.HasPrefix(m.kind, "image/") }) && c.isOllama(ctx) {
		reply, failed := c.ollamaChat(ctx, p, d)
		noRoute := failed != nil && (failed.code == CodeNotFound && !strings.Contains(strings.ToLower(failed.message), "model") ||
			failed.status == http.StatusForbidden || failed.status == http.StatusMethodNotAllowed || failed.foreign)
		if !noRoute {
			return reply, failed
		}
		c.ollama.notOllama()
	}
	return c.complete(ctx, p, d)
}

// root is the base URL without /v1.
func (e endpoint) root() string { return strings.TrimSuffix(e.base, "/v1") }

// hosted reports whether the endpoint is a well-known service, whose models are not on an Ollama of the user's.
func (e endpoint) hosted() bool {
	host, _, _ := strings.Cut(strings.TrimPrefix(e.base, "https://"), "/")
	for domain := range strings.FieldsSeq(hostedDomains) {
		if strings.HasSuffix("."+host, "."+domain) {
			return true
		}
	}
	return false
}

const hostedDomains = `openai.com openrouter.ai anthropic.com googleapis.com openai.azure.com ai.azure.com cognitiveservices.azure.com
mistral.ai groq.com deepseek.com x.ai together.xyz together.ai fireworks.ai cerebras.ai cohere.ai perplexity.ai deepinfra.com
huggingface.co github.ai ollama.com`
