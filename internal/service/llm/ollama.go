package llm

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"
)

// probeTimeout bounds a request that only asks what the server is.
const probeTimeout = 5 * time.Second

// ollama is what a client knows about its server being Ollama.
type ollama struct {
	mu        sync.Mutex
	known, is bool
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
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	body, failed := c.send(ctx, c.at.root()+"/api/version", nil, maxResponse)
	var said struct{ Version string }
	o.is = failed == nil && json.Unmarshal(body, &said) == nil && said.Version != ""
	o.known = failed == nil || failed.code != CodeUnreachable && failed.status <= http.StatusNotImplemented
	return o.is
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
