// Package modeltest is a loopback server that answers chat and image requests in the shapes that
// OpenAI, Ollama, llama.cpp, vLLM and OpenRouter document.
//
//	s := modeltest.New(t, modeltest.Models{"steady": modeltest.Always(modeltest.Say(`{"answer": 4}`))})
//	spec, _ := model.ParseSpec(s.Spec("steady"))
package modeltest

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
)

// Request is a chat request as the server received it.
type Request struct {
	Model          string          `json:"model"`
	Messages       []llm.Message   `json:"messages"`
	ResponseFormat json.RawMessage `json:"response_format"`
	MaxTokens      int             `json:"max_tokens"`
	Media          []string        `json:"-"` // the parts of messages that are not text, as JSON
	Header         http.Header     `json:"-"`
	Number         int             `json:"-"` // how many requests for this model came before
	Context        context.Context `json:"-"` // ends when the client hangs up
}

// decode reads messages whose content is a string or a list of parts.
func (r *Request) decode(body []byte) error {
	wire := struct {
		*Request
		Messages []struct {
			Role    string
			Content json.RawMessage
		} `json:"messages"`
		Prompt string // of a request for a picture
	}{Request: r}
	if err := json.Unmarshal(body, &wire); err != nil {
		return err
	}
	if wire.Prompt != "" {
		r.Messages = []llm.Message{llm.User(wire.Prompt)}
	}
	for _, m := range wire.Messages {
		message := llm.Message{Role: m.Role}
		var parts []json.RawMessage
		if json.Unmarshal(m.Content, &message.Content) != nil {
			if err := json.Unmarshal(m.Content, &parts); err != nil {
				return err
			}
		}
		for _, raw := range parts {
			var part struct{ Type, Text string }
			if json.Unmarshal(raw, &part) != nil || part.Type != "text" {
				r.Media = append(r.Media, string(raw))
			}
			message.Content += part.Text
		}
		r.Messages = append(r.Messages, message)
	}
	return nil
}

// Prompt is the text of all messages.
func (r Request) Prompt() string {
	var all []string
	for _, m := range r.Messages {
		all = append(all, m.Content)
	}
	return strings.Join(all, "\n")
}

// Response is an HTTP response. Status 0 means 200.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Model answers the requests for one name. It may be called concurrently.
type Model func(Request) Response

// Models are a server's models by name. Other names get a 404.
type Models map[string]Model

// Server is a running server.
type Server struct {
	URL string // the base URL, with /v1

	models   Models
	mu       sync.Mutex
	requests map[string][]Request
}

// New starts a server that stops with the test.
func New(t testing.TB, models Models) *Server {
	s := &Server{models: models, requests: map[string][]Request{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/chat/completions", s.serve)
	mux.HandleFunc("POST /v1/images/generations", s.serve)
	listener := httptest.NewServer(mux)
	t.Cleanup(func() {
		listener.CloseClientConnections()
		listener.Close()
	})
	s.URL = listener.URL + "/v1"
	return s
}

// Spec is NAME@BASE_URL for one of the server's models.
func (s *Server) Spec(name string) string { return name + "@" + s.URL }

// Requests are those received for a model so far.
func (s *Server) Requests(name string) []Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests[name])
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	request := Request{Header: r.Header, Context: r.Context()}
	body, _ := io.ReadAll(r.Body)
	response := Error(http.StatusBadRequest, "invalid_request_error", "the body is not a chat request")
	if request.decode(body) == nil && len(request.Messages) > 0 {
		response = s.answer(request)
	}
	w.Header().Set("Content-Type", "application/json")
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(cmp.Or(response.Status, http.StatusOK))
	_, _ = io.WriteString(w, response.Body)
}

func (s *Server) answer(r Request) Response {
	s.mu.Lock()
	r.Number = len(s.requests[r.Model])
	s.requests[r.Model] = append(s.requests[r.Model], r)
	s.mu.Unlock()
	if m := s.models[r.Model]; m != nil {
		return m(r)
	}
	return Error(http.StatusNotFound, "model_not_found", "model '"+r.Model+"' not found")
}
