package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/internal/sys/sse"
)

const (
	resumePause   = time.Second // unless the server names one
	leastPause    = 10 * time.Millisecond
	maxBackoff    = 30 * time.Second // what failures raise the pause to
	maxRetryAfter = time.Hour
	resumeTries   = 8 // in a row, for the stream of a request
)

// stream is an event stream across the connections that carry it.
type stream struct {
	session  string
	last     string        // the id of the last event
	retry    time.Duration // the pause before the next connection
	failures int           // of connections, in a row
	notUntil time.Time     // by Retry-After
}

func isStream(res *http.Response) bool {
	return res.StatusCode == http.StatusOK && strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream")
}

// awaitResponse relays the stream of a request up to its response. A stream that ends before
// is resumed, if the server has numbered its events.
func (s *streamable) awaitResponse(ctx context.Context, id jsonrpc.ID, res *http.Response) (*jsonrpc.Response, error) {
	st := &stream{session: res.Request.Header.Get(sessionHeader), retry: resumePause}
	if st.session == "" {
		st.session = res.Header.Get(sessionHeader)
	}
	for {
		answer, err := s.relay(res, id, st)
		if answer != nil || err != nil {
			return answer, err
		}
		if st.last == "" {
			return nil, errors.New("its stream ended early")
		}
		if res, err = s.resume(ctx, st); err != nil {
			return nil, fmt.Errorf("its stream ended early, and could not be resumed: %w", err)
		}
	}
}

// resume connects to a request's stream again, through failures that may pass.
func (s *streamable) resume(ctx context.Context, st *stream) (*http.Response, error) {
	for st.pause(ctx, nil) {
		res, err := s.connect(ctx, st)
		final := res != nil && turnsAway(res) && res.StatusCode != http.StatusTooManyRequests && res.StatusCode != http.StatusConflict
		if err == nil || final || st.failures == resumeTries {
			return res, err
		}
	}
	return nil, context.Cause(ctx)
}

// follow relays what the server sends of its own accord, unless it offers no stream for that.
func (s *streamable) follow() {
	st, worked := &stream{retry: resumePause}, false
	for again := true; again; again = st.pause(s.ctx, s.session.renewed) {
		if session := s.headers.current(); session != st.session {
			st, worked = &stream{session: session, retry: st.retry}, false
		}
		switch res, err := s.connect(s.ctx, st); {
		case err == nil:
			worked = true
			_, _ = s.relay(res, jsonrpc.ID{}, st) // no request waits for this stream
		case res == nil:
		case res.StatusCode == http.StatusMethodNotAllowed:
			return
		case worked && sessionEnded(res): // otherwise the server may just have no route for GET
			_ = s.renew(st.session) // the next round tries again
		}
	}
}

// connect opens a stream after its last event. With an error the response, if there is one, is closed.
func (s *streamable) connect(ctx context.Context, st *stream) (*http.Response, error) {
	header := s.headers.of(nil)
	if st.session != "" {
		header.Set(sessionHeader, st.session)
	}
	if st.last != "" {
		header.Set("Last-Event-ID", st.last)
	}
	st.failures++
	res, err := s.do(ctx, http.MethodGet, header, nil)
	if err != nil {
		return nil, err
	}
	if isStream(res) {
		st.failures = 0
		return res, nil
	}
	_ = res.Body.Close() // nothing was read
	failed := httpout.StatusError(res, nil)
	st.notUntil = time.Now().Add(min(failed.RetryAfter, maxRetryAfter))
	return res, failed
}

// pause waits before the next connection, or until woken, and reports whether ctx still lasts.
func (st *stream) pause(ctx context.Context, wake <-chan struct{}) bool {
	backoff := min(max(st.retry, leastPause)<<min(st.failures, 12), maxBackoff)
	select {
	case <-time.After(max(st.retry, backoff, time.Until(st.notUntil))):
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// relay delivers the messages of a connection up to the response with this id, which it
// returns; nil if the connection ends first. It errs if resuming the stream cannot help.
func (s *streamable) relay(res *http.Response, id jsonrpc.ID, st *stream) (*jsonrpc.Response, error) {
	defer res.Body.Close()
	in := sse.NewReader(res.Body, maxMessage)
	in.Retry = st.retry
	for {
		event, err := in.Next()
		if st.retry = in.Retry; errors.Is(err, sse.ErrTooLarge) {
			return nil, errTooLarge
		} else if err != nil {
			return nil, nil
		}
		st.last = cmp.Or(event.ID, st.last)
		m, err := decode(event.Data)
		if answer, ok := m.(*jsonrpc.Response); ok && answer.ID == id {
			return answer, nil
		}
		if err == nil {
			s.deliver(m)
		}
	}
}
