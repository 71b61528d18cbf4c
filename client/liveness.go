package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// A frozen node keeps its connections open and sends nothing, just like a healthy
// one during a long poll. GET /healthz tells them apart.
const (
	quietTime = 2 * time.Second // of silence from a node before it is probed
	probeTime = 2 * time.Second // without an answer to the probe before the other nodes are probed
)

// errFrozen ends the requests to a frozen node. It is a timeout: a write may have been ordered.
var errFrozen = fmt.Errorf("it has stopped answering: %w", context.DeadlineExceeded)

// endpoint is a node that the client knows.
type endpoint struct {
	url   string
	alive atomic.Pointer[time.Time] // when it last sent anything, or passed a check
}

func (e *endpoint) heard() {
	now := time.Now()
	e.alive.Store(&now)
}

// silence is how long nothing has been heard; quietTime if nothing ever was.
func (e *endpoint) silence() time.Duration {
	if last := e.alive.Load(); last != nil {
		return time.Since(*last)
	}
	return quietTime
}

// send is [http.Client.Do] for a request to the endpoint at a position. Until the
// response's body is closed, the request fails with errFrozen if the node freezes.
func (c *Client) send(ctx context.Context, req *http.Request, at uint32) (*http.Response, error) {
	if len(c.endpoints) == 1 {
		return c.watchdog.Do(c.http, req)
	}
	c.noteRequest(at)
	// Probes do not inherit the request's context, which may carry a trace.
	watching, unwatch := context.WithCancel(ctx)
	sending, cancel := context.WithCancelCause(req.Context())
	timer := time.AfterFunc(quietTime, func() {
		if c.awaitFreeze(watching, at) {
			cancel(errFrozen)
		}
	})
	body := &watchedBody{from: c.endpoint(at), ctx: sending, end: func() {
		timer.Stop()
		unwatch()
		cancel(nil)
	}}
	res, err := c.watchdog.Do(c.http, req.WithContext(sending))
	if err != nil {
		defer body.end()
		return nil, body.explain(err)
	}
	body.ReadCloser, res.Body = res.Body, body
	return res, nil
}

// watchedBody is a response's body whose bytes count as signs of life.
type watchedBody struct {
	io.ReadCloser
	from *endpoint
	ctx  context.Context // the request's
	end  func()
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.from.heard()
	}
	return n, b.explain(err)
}

func (b *watchedBody) Close() error {
	defer b.end()
	return b.ReadCloser.Close()
}

// explain names the freeze where a transport reports only the cancellation.
func (b *watchedBody) explain(err error) error {
	if err != nil && !errors.Is(err, io.EOF) && errors.Is(context.Cause(b.ctx), errFrozen) {
		return errFrozen
	}
	return err
}

// awaitFreeze reports true when a node is found frozen, and false when ctx ends.
// All requests to one node share its checks.
func (c *Client) awaitFreeze(ctx context.Context, at uint32) bool {
	node := c.endpoint(at)
	for ctx.Err() == nil {
		if left := quietTime - node.silence(); left > 0 {
			_ = sleep.For(ctx, left)
			continue
		}
		frozen, _, _ := c.checks.Do(node.url, func() (any, error) {
			frozen := c.isFrozen(ctx, at)
			if !frozen && ctx.Err() == nil {
				node.heard()
			}
			return frozen, nil
		})
		if frozen.(bool) {
			return true
		}
	}
	return false
}

// isFrozen reports whether a node ignores a probe while another answers one, and
// then moves the client to that other node. So a slow network, a busy cluster or a
// suspended client ends no request. Any response, and a refused connection too,
// shows that the node is not frozen: it may be finishing its calls before it stops.
func (c *Client) isFrozen(ctx context.Context, at uint32) bool {
	ctx, cancel := context.WithTimeout(ctx, 3*probeTime)
	defer cancel()
	var queued atomic.Bool // the transport limits connections, and the probe waits for one
	trace := &httptrace.ClientTrace{
		GetConn:      func(string) { queued.Store(true) },
		ConnectStart: func(string, string) { queued.Store(false) },
		GotConn:      func(httptrace.GotConnInfo) { queued.Store(false) },
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		c.probe(httptrace.WithClientTrace(ctx, trace), at)
	}()
	select {
	case <-ended:
		return false
	case <-time.After(probeTime):
	}
	if queued.Load() {
		return false
	}
	select {
	case <-ended: // also when ctx ends
		return false
	case other := <-c.probeOthers(ctx, at):
		if c.endpoint(at).silence() < probeTime {
			return false
		}
		c.at.CompareAndSwap(at, other)
		return true
	}
}

// probeOthers sends the positions of the other nodes as they answer.
func (c *Client) probeOthers(ctx context.Context, at uint32) <-chan uint32 {
	healthy := make(chan uint32, len(c.endpoints))
	for step := range uint32(len(c.endpoints) - 1) {
		go func() {
			if other := at + 1 + step; c.probe(ctx, other) {
				healthy <- other
			}
		}()
	}
	return healthy
}

// probe reports whether a node answers GET /healthz with 200, as it does while its process runs.
func (c *Client) probe(ctx context.Context, at uint32) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.endpoint(at).url+"/healthz", nil)
	if err != nil {
		return false
	}
	req.Header.Set("User-Agent", userAgent())
	res, err := c.watchdog.Do(c.http, req)
	if err != nil {
		return false
	}
	defer func() { _ = res.Body.Close() }()                    // the status is all that counts
	_, _ = io.Copy(io.Discard, io.LimitReader(res.Body, 4096)) // so that the connection is used again
	return res.StatusCode == http.StatusOK
}
