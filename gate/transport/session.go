package transport

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

// session is what it takes to open a new session when the server has ended one, as it does
// by restarting. The gate's client, which speaks stdio, has no way to do so.
type session struct {
	initialize atomic.Pointer[jsonrpc.Request] // the client's
	renewing   sync.Mutex
	renewed    chan struct{} // wakes the stream of notifications
}

func (s *session) remember(req *jsonrpc.Request) {
	if req.Method == "initialize" {
		s.initialize.Store(req)
	}
}

// Session is the server's current session; "" if it has none.
func (s *streamable) Session() string { return s.headers.current() }

func sessionEnded(res *http.Response) bool {
	return res.StatusCode == http.StatusNotFound && res.Request.Header.Get(sessionHeader) != ""
}

// renew replaces a session that has ended, unless another request has done so.
func (s *streamable) renew(ended string) error {
	s.session.renewing.Lock()
	defer s.session.renewing.Unlock()
	if s.headers.current() != ended {
		return nil
	}
	first := s.session.initialize.Load()
	if first == nil {
		return errors.New("the client has sent no initialize")
	}
	ctx, cancel := context.WithTimeout(s.ctx, postTime)
	defer cancel()
	id, _ := jsonrpc.MakeID(rand.Text()) // any string is an id
	res, err := s.postIn(ctx, "", &jsonrpc.Request{ID: id, Method: first.Method, Params: first.Params})
	if err != nil {
		return err
	}
	answer, err := s.response(ctx, id, res)
	if err != nil {
		return err
	}
	if answer.Error != nil {
		return answer.Error
	}
	s.headers.learn(first.Method, answer.Result)
	opened := res.Header.Get(sessionHeader)
	if res, err = s.postIn(ctx, opened, &jsonrpc.Request{Method: "notifications/initialized"}); err != nil {
		return err
	}
	s.headers.replace(opened) // only now, so that no request comes before the notification
	if len(s.session.renewed) == 0 {
		s.session.renewed <- struct{}{}
	}
	return res.Body.Close()
}

// postIn posts a message in a session other than the current one; "" is none.
func (s *streamable) postIn(ctx context.Context, session string, req *jsonrpc.Request) (*http.Response, error) {
	body, err := jsonrpc.EncodeMessage(req)
	if err != nil {
		return nil, err
	}
	header := s.headers.of(req)
	if header.Del(sessionHeader); session != "" {
		header.Set(sessionHeader, session)
	}
	return s.do(ctx, http.MethodPost, header, body)
}
