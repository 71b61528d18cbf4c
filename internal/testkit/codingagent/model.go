package codingagent

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"sync"
)

// Call is a tool call that the model makes.
type Call struct {
	Server    string // of an MCP tool; "" for the agent's own
	Namespace string // of one of Codex's own tools
	Tool      string
	Arguments map[string]any
	// Find is a regular expression for something that the agent chooses and tells the model, such as
	// a file's name. Its last match in the request replaces [Found] in the arguments.
	Find string
}

// Found stands in an argument for the match of [Call.Find].
const Found = "{found}"

// completed is the call with what it has to find in the request.
func (c Call) completed(request string) *Call {
	if c.Find == "" {
		return &c
	}
	matches := regexp.MustCompile(c.Find).FindAllString(request, -1)
	c.Arguments = maps.Clone(c.Arguments)
	for name, value := range c.Arguments {
		if text, ok := value.(string); ok && len(matches) > 0 {
			c.Arguments[name] = strings.ReplaceAll(text, Found, matches[len(matches)-1])
		}
	}
	return &c
}

type object = map[string]any

// A dialect is one vendor's API for models.
type dialect struct {
	path string // how the path of a request for a reply ends
	// isResult recognizes the result of one of the script's calls in a request.
	isResult func(part object) bool
	// reply makes the call with this id or, without a call, ends the turn with text.
	reply func(w http.ResponseWriter, request object, id string, call *Call, text string)
}

// model responds with the first call for which the request has no result. A subagent, whose
// requests lack the prompt, gets the text at once.
type model struct {
	dialect
	calls []Call
	text  string               // that ends the turn; "done" by default
	heard func(request string) // may be nil

	mu      sync.Mutex
	results []string
}

func (m *model) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request object
	if !strings.HasSuffix(r.URL.Path, m.path) || json.NewDecoder(r.Body).Decode(&request) != nil {
		http.NotFound(w, r)
		return
	}
	text := encode(request)
	if m.heard != nil {
		m.heard(text)
	}
	if !strings.Contains(text, prompt) {
		m.reply(w, request, "other", nil, cmp.Or(m.text, "done"))
		return
	}
	results := find(request, m.isResult)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(results) > len(m.results) {
		m.results = results
	}
	var next *Call
	if len(results) < len(m.calls) {
		next = m.calls[len(results)].completed(text)
	}
	m.reply(w, request, fmt.Sprint("call_", len(results)), next, cmp.Or(m.text, "done"))
}

func (m *model) read() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.results
}

// find lists the matching objects in a JSON value. Those of one list keep their order.
func find(value any, matches func(object) bool) (found []string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			found = append(found, find(item, matches)...)
		}
	case object:
		if matches(v) {
			return []string{encode(v)}
		}
		for _, field := range v {
			found = append(found, find(field, matches)...)
		}
	}
	return found
}

func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}

func stream(w http.ResponseWriter, events ...object) {
	w.Header().Set("Content-Type", "text/event-stream")
	for _, event := range events {
		fmt.Fprintf(w, "data: %s\n\n", encode(event))
	}
}
