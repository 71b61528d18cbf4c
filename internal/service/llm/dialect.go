package llm

import (
	"net/http"
	"slices"
	"strings"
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
}

// dialect is the form of the next request: as wanted, except for what the server has refused.
func (c *Client) dialect(wanted format) dialect {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.learned
	d.format = max(d.format, wanted)
	return d
}

// adapt reports whether a failure calls for another dialect, and remembers it. Each applies once.
func (c *Client) adapt(f *failure, sent dialect) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	said := strings.ToLower(f.message)
	refused := f.status == http.StatusBadRequest || f.status == http.StatusUnprocessableEntity || f.status == http.StatusInternalServerError
	switch {
	case f.status == http.StatusNotFound && c.at.guess && !sent.underV1 && !strings.Contains(said, "model"):
		c.learned.underV1 = true
	case refused && refusesFormat(said, sent.format):
		c.learned.format = max(c.learned.format, sent.format+1)
	case refused && !sent.noSystem && containsAny(said, "system role", "'system'", "system message", "developer instruction", "roles must alternate"):
		c.learned.noSystem = true
	default:
		return false
	}
	return true
}

// refusesFormat reports whether a server's error, in lower case, is about the format that it was sent.
func refusesFormat(said string, sent format) bool {
	if sent < anyObject && containsAny(said, "schema", "structured output", "maxlength", "maxitems", "anyof", "additionalproperties", "format") {
		return true
	}
	return sent < plainText && containsAny(said, "response_format", "response format", "json_object", "json mode", "'json'", "generate json", "grammar")
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
