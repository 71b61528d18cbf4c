package llm

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// format is how a request constrains the reply, from most to least.
type format int

const (
	wholeSchema     format = iota
	unboundedSchema        // without the keywords for lengths and ranges, which many servers refuse
	anyObject
	plainText
)

// dialect is how one request departs from the standard form.
type dialect struct {
	format            format
	noSystem, underV1 bool
	maxTokens         int // of the reply, as far as the account's credit covers; 0: no limit
}

// dialect is the form of a call's first request: as wanted, except for what the server has refused.
func (c *Client) dialect(wanted format) dialect {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.learned
	d.format = max(d.format, wanted)
	return d
}

// learn remembers a dialect that has worked. It forgets the token limit, because credit changes.
func (c *Client) learn(d dialect, wanted format) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.learned.noSystem, c.learned.underV1 = c.learned.noSystem || d.noSystem, c.learned.underV1 || d.underV1
	if d.format > wanted {
		c.learned.format = max(c.learned.format, d.format)
	}
}

// adapt changes the dialect if a failure calls for that. It can do so only a few times.
func (d *dialect) adapt(f *failure, at endpoint) bool {
	said := strings.ToLower(f.message)
	invalid := f.code == CodeRejected && (f.status == http.StatusBadRequest || f.status == http.StatusUnprocessableEntity)
	refused := invalid || f.code == CodeUnavailable && f.status == http.StatusInternalServerError
	switch limit := affordable(said); {
	case f.status == http.StatusNotFound && at.guess && !d.underV1 && !strings.Contains(said, "model"):
		d.underV1 = true
	case f.status == http.StatusPaymentRequired && limit > 0 && (d.maxTokens == 0 || limit < d.maxTokens):
		d.maxTokens = limit
	case refused && d.format < plainText && containsAny(said, "response_format", "response format", "json_object", "json mode", "'json'", "generate json", "grammar"):
		d.format++
	case refused && !d.noSystem && containsAny(said, "system role", "'system'", "system message", "developer instruction", "roles must alternate"):
		d.noSystem = true
	// The last two are how llama.cpp and Ollama fail on a schema whose grammar they cannot build.
	case d.format < anyObject && (invalid || refused && containsAny(said, "schema", "format", "failed to parse input", "unexpectedly stopped")):
		d.format++
	default:
		return false
	}
	return true
}

var affords = lazyregexp.New(`afford (\d{1,9})`)

// affordable is the token limit to try after a 402, or 0. Without a limit, OpenRouter wants credit for
// the longest reply that the model can give. A tenth is left for concurrent calls.
func affordable(said string) int {
	if m := affords.FindStringSubmatch(said); m != nil {
		tokens, _ := strconv.Atoi(m[1])
		return tokens * 9 / 10
	}
	if strings.Contains(said, "max_tokens") {
		return replyRoom
	}
	return 0
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
