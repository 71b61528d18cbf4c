package transport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/tmaxmax/go-sse"
)

// ErrNoAnswer is the error of a response that stands in for one which an HTTP server
// did not give. The server may have carried out the request.
var ErrNoAnswer = errors.New("the server has not answered")

const (
	maxRequests = 1024 // that are open at once
	postTime    = 30 * time.Second
	resumePause = time.Second
)

// streamable is the client's side of Streamable HTTP. It sends no message twice.
type streamable struct {
	url      string
	client   *http.Client
	headers  *headers
	incoming chan jsonrpc.Message
	ctx      context.Context
	end      context.CancelCauseFunc
	listen   sync.Once
	closing  sync.Once

	mu   sync.Mutex
	open map[jsonrpc.ID]context.CancelFunc
}

// HTTP connects to the server at a URL; each request carries the header. Redirects are
// not followed, so that credentials go nowhere else.
func HTTP(address string, header http.Header) (Conn, error) {
	if u, err := url.Parse(address); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("%q is no http or https URL", address)
	}
	s := &streamable{url: address, headers: &headers{fixed: header}, incoming: make(chan jsonrpc.Message), open: map[jsonrpc.ID]context.CancelFunc{}}
	s.client = &http.Client{
		Transport:     http.DefaultTransport.(*http.Transport).Clone(),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	s.ctx, s.end = context.WithCancelCause(context.Background())
	return s, nil
}

func (s *streamable) Read() (jsonrpc.Message, error) {
	select {
	case m := <-s.incoming:
		return m, nil
	case <-s.ctx.Done():
		return nil, context.Cause(s.ctx)
	}
}

func (s *streamable) Write(m jsonrpc.Message) error {
	body, err := jsonrpc.EncodeMessage(m)
	if err != nil {
		return err
	}
	req, _ := m.(*jsonrpc.Request)
	if req != nil && req.IsCall() {
		return s.start(req, body)
	}
	if id, ok := Cancelled(m); ok {
		defer s.finish(id) // a stateless server learns it from the end of the request
	}
	ctx, cancel := context.WithTimeout(s.ctx, postTime)
	defer cancel()
	res, err := s.do(ctx, http.MethodPost, s.headers.of(req), body)
	if err != nil {
		return err
	}
	if req != nil && req.Method == "notifications/initialized" {
		s.listen.Do(func() { go s.follow() })
	}
	return res.Body.Close()
}

// Cancelled is the id of the request that a message cancels, if it does.
func Cancelled(m jsonrpc.Message) (jsonrpc.ID, bool) {
	var p struct{ RequestID any }
	if req, ok := m.(*jsonrpc.Request); !ok || req.Method != "notifications/cancelled" || json.Unmarshal(req.Params, &p) != nil {
		return jsonrpc.ID{}, false
	}
	id, err := jsonrpc.MakeID(p.RequestID)
	return id, err == nil
}

// start sends a request in the background.
func (s *streamable) start(req *jsonrpc.Request, body []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.open) >= maxRequests || s.open[req.ID] != nil {
		return fmt.Errorf("the request's id is in use, or %d requests are open", maxRequests)
	}
	ctx, cancel := context.WithCancel(s.ctx)
	s.open[req.ID] = cancel
	go func() {
		answer, err := s.exchange(ctx, req, body)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			answer = &jsonrpc.Response{ID: req.ID, Error: fmt.Errorf("%w: %w", ErrNoAnswer, &jsonrpc.Error{Code: jsonrpc.CodeInternalError, Message: err.Error()})}
		}
		s.headers.learn(req.Method, answer.Result)
		s.finish(req.ID)
		s.deliver(answer)
	}()
	return nil
}

func (s *streamable) finish(id jsonrpc.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancel := s.open[id]; cancel != nil {
		cancel()
		delete(s.open, id)
	}
}

func (s *streamable) deliver(m jsonrpc.Message) {
	select {
	case s.incoming <- m:
	case <-s.ctx.Done():
	}
}

// exchange posts a request and waits for its response. A stream that ends before it is
// resumed, if the server has numbered its events.
func (s *streamable) exchange(ctx context.Context, req *jsonrpc.Request, body []byte) (*jsonrpc.Response, error) {
	res, err := s.do(ctx, http.MethodPost, s.headers.of(req), body)
	for last := ""; err == nil && isStream(res); res, err = s.resume(ctx, last) {
		if answer := s.relay(res, req.ID, &last); answer != nil {
			return answer, nil
		}
		if last == "" || !pause(ctx) {
			return nil, errors.New("its stream ended early")
		}
	}
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, maxMessage))
	if err != nil {
		return nil, err
	}
	m, _ := decode(text)
	if answer, ok := m.(*jsonrpc.Response); ok && answer.ID == req.ID {
		return answer, nil
	}
	return nil, fmt.Errorf("HTTP %s: %.200q", res.Status, bytes.TrimSpace(text))
}

// follow relays what the server sends of its own accord, if it offers a stream for that.
func (s *streamable) follow() {
	for last, again := "", true; again; again = pause(s.ctx) {
		res, err := s.resume(s.ctx, last)
		if err != nil {
			continue
		}
		if !isStream(res) {
			_ = res.Body.Close() // nothing was read
			return
		}
		s.relay(res, jsonrpc.ID{}, &last)
	}
}

// relay delivers the messages of a stream up to the response with this id, which it
// returns; nil if the stream ends first. last is the id of the last event.
func (s *streamable) relay(res *http.Response, id jsonrpc.ID, last *string) *jsonrpc.Response {
	defer res.Body.Close()
	for event, err := range sse.Read(res.Body, &sse.ReadConfig{MaxEventSize: maxMessage}) {
		if err != nil {
			break
		}
		if event.LastEventID != "" {
			*last = event.LastEventID
		}
		m, err := decode([]byte(event.Data))
		if answer, ok := m.(*jsonrpc.Response); ok && answer.ID == id {
			return answer
		}
		if err == nil {
			s.deliver(m)
		}
	}
	return nil
}

func (s *streamable) resume(ctx context.Context, last string) (*http.Response, error) {
	header := s.headers.of(nil)
	if last != "" {
		header.Set("Last-Event-ID", last)
	}
	return s.do(ctx, http.MethodGet, header, nil)
}

func (s *streamable) do(ctx context.Context, method string, header http.Header, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = header
	res, err := s.client.Do(req)
	if err != nil {
		return nil, errors.Unwrap(err) // without the URL, which may hold a secret
	}
	if method == http.MethodPost && res.StatusCode == http.StatusNotFound && header.Get(sessionHeader) != "" {
		s.end(errors.New("it has ended the session"))
	}
	s.headers.join(res.Header.Get(sessionHeader))
	return res, nil
}

func (s *streamable) Close() error {
	s.closing.Do(func() {
		s.end(io.EOF)
		defer s.client.CloseIdleConnections()
		if header := s.headers.of(nil); header.Get(sessionHeader) != "" {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			if res, err := s.do(ctx, http.MethodDelete, header, nil); err == nil {
				_ = res.Body.Close() // otherwise the session expires by itself
			}
		}
	})
	return nil
}

func isStream(res *http.Response) bool {
	return res.StatusCode == http.StatusOK && strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream")
}

// pause waits before a stream is opened again, and reports whether ctx still lasts.
func pause(ctx context.Context) bool {
	select {
	case <-time.After(resumePause):
		return true
	case <-ctx.Done():
		return false
	}
}
