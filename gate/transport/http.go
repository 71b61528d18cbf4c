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
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/internal/sys/httpout"
)

// ErrNoAnswer is the error of a response that stands in for one which an HTTP server
// did not give. The server may have carried out the request, unless the error is also
// [ErrTurnedAway].
var ErrNoAnswer = errors.New("the server has not answered")

// ErrTurnedAway is a request that the server has not accepted, or that never reached it.
var ErrTurnedAway = errors.New("the server did not accept the request")

const (
	maxRequests = 1024 // that are open at once
	postTime    = 30 * time.Second
)

// streamable is the client's side of Streamable HTTP. It sends a message again only if
// the server has refused it for naming a session that has ended.
type streamable struct {
	url      string
	client   *http.Client
	headers  *headers
	incoming chan jsonrpc.Message
	ctx      context.Context
	end      context.CancelCauseFunc
	listen   sync.Once
	closing  sync.Once
	session  session

	mu   sync.Mutex
	open map[jsonrpc.ID]context.CancelFunc
}

// HTTP connects to the server at a URL; each request carries the header. Redirects are
// not followed, so that credentials go nowhere else.
func HTTP(address string, header http.Header) (Conn, error) {
	if u, err := url.Parse(address); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("%q is no http or https URL", httpout.MaskURL(address))
	}
	s := &streamable{url: address, headers: &headers{fixed: header}, incoming: make(chan jsonrpc.Message), open: map[jsonrpc.ID]context.CancelFunc{}}
	s.session.renewed = make(chan struct{}, 1)
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.HTTP2 = httpout.Pings()
	s.client = &http.Client{Transport: transport}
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
		s.session.remember(req)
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
		answer, err := s.request(ctx, req, body)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			answer = &jsonrpc.Response{ID: req.ID, Error: unanswered{err}}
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

// unanswered is why a request has no response.
type unanswered struct{ error }

func (u unanswered) Unwrap() []error {
	return []error{ErrNoAnswer, u.error, &jsonrpc.Error{Code: jsonrpc.CodeInternalError, Message: u.Error()}}
}

// request posts a request and waits for its response, in a new session if its own has ended.
func (s *streamable) request(ctx context.Context, req *jsonrpc.Request, body []byte) (*jsonrpc.Response, error) {
	header := s.headers.of(req)
	res, err := s.do(ctx, http.MethodPost, header, body)
	if err == nil && sessionEnded(res) {
		_ = res.Body.Close() // nothing was read
		if err := s.renew(header.Get(sessionHeader)); err != nil {
			return nil, fmt.Errorf("%w: its session has ended, and no new one could be opened: %v", ErrTurnedAway, err)
		}
		res, err = s.do(ctx, http.MethodPost, s.headers.of(req), body)
	}
	if failed := httpout.As(err); failed != nil && failed.Unsent {
		err = fmt.Errorf("%w: %w", ErrTurnedAway, err)
	}
	if err != nil {
		return nil, err
	}
	return s.response(ctx, req.ID, res)
}

// response reads the response to a request that has been posted.
func (s *streamable) response(ctx context.Context, id jsonrpc.ID, res *http.Response) (*jsonrpc.Response, error) {
	if isStream(res) {
		return s.awaitResponse(ctx, id, res)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, maxMessage+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxMessage {
		return nil, errTooLarge
	}
	m, _ := decode(text)
	if answer, ok := m.(*jsonrpc.Response); ok && answer.ID == id && res.StatusCode != http.StatusUnauthorized {
		return answer, nil
	}
	err = httpout.StatusError(res, text)
	if turnsAway(res) {
		err = fmt.Errorf("%w: %w", ErrTurnedAway, err)
	}
	return nil, err
}

// turnsAway reports whether a status says that the request was not carried out. A 5xx, a
// timeout or a 303 can come from a proxy that has passed it on.
func turnsAway(res *http.Response) bool {
	code := res.StatusCode
	return code == http.StatusTemporaryRedirect || code == http.StatusPermanentRedirect ||
		code >= http.StatusBadRequest && code <= http.StatusUnavailableForLegalReasons && code != http.StatusRequestTimeout
}

func (s *streamable) do(ctx context.Context, method string, header http.Header, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = header
	res, err := httpout.Send(s.client, req)
	if err != nil {
		return nil, err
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
