// Package redial ends requests to nodes whose connection has gone silent, as when a NAT has
// forgotten it, and sees to it that the next request dials again.
//
// It uses httptrace instead of HTTP/2 pings, so that it also works over HTTP/1.1, and with
// a transport that belongs to the caller.
package redial

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"github.com/deliberd/deliberd/internal/sys/keyed"
)

// Silence is how long a request may wait for its response, or for the next bytes of it.
// It is longer than the time between a node's heartbeats.
const Silence = 20 * time.Second

// step is the most bytes that must arrive within [Silence] for a download to go on. It is the size of a TLS record.
const step = 16 << 10

// ErrSilent ends a request after [Silence]. It is a timeout: the node may have received the request.
var ErrSilent = fmt.Errorf("the connection has gone silent: %w", context.DeadlineExceeded)

// Transport returns a copy of base with small HTTP/2 frames. Only a whole frame counts as progress,
// and one of the default size could take longer than [Silence] on a slow link.
func Transport(base *http.Transport) *http.Transport {
	t := base.Clone()
	if t.HTTP2 == nil {
		t.HTTP2 = &http.HTTP2Config{MaxReadFrameSize: step}
	}
	return t
}

// Watchdog watches the requests of one client. The zero value works.
type Watchdog struct {
	failed keyed.Map[string, time.Time] // by host: when a connection to it last broke or timed out
}

// Do is [http.Client.Do], but the request and each read of the response fail with [ErrSilent].
// A request with a body must have GetBody.
func (w *Watchdog) Do(client *http.Client, req *http.Request) (*http.Response, error) {
	for body := req.Body; ; {
		x := &exchange{watchdog: w, host: req.URL.Host}
		res, err := x.send(client, req, body)
		if err == nil || !x.discarded.Load() || req.Context().Err() != nil {
			return res, err
		}
		if req.GetBody != nil {
			if body, err = req.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

// stale reports whether a connection was idle when another one to its host failed. They usually die together,
// and to try each of a pool in turn would take minutes.
func (w *Watchdog) stale(host string, info httptrace.GotConnInfo) bool {
	failed, ok := w.failed.Load(host)
	return ok && info.WasIdle && info.IdleTime > time.Since(failed)
}

// exchange is one request, and then the body of its response.
type exchange struct {
	watchdog  *Watchdog
	host      string
	ctx       context.Context
	cancel    context.CancelCauseFunc
	timer     *time.Timer
	body      io.ReadCloser
	shared    atomic.Pointer[tls.Conn] // its HTTP/2 connection, which a cancellation would leave open
	discarded atomic.Bool              // its connection was stale, and was closed before anything was sent
}

func (x *exchange) send(client *http.Client, req *http.Request, body io.ReadCloser) (*http.Response, error) {
	x.ctx, x.cancel = context.WithCancelCause(req.Context())
	req = req.WithContext(httptrace.WithClientTrace(x.ctx, &httptrace.ClientTrace{GotConn: x.gotConn}))
	req.Body = body
	began := time.Now()
	x.timer = time.AfterFunc(Silence, func() { x.cancel(ErrSilent) })
	res, err := client.Do(req)
	if err = x.settle(began, err); err != nil {
		x.cancel(nil)
		return nil, err
	}
	x.body, res.Body = res.Body, x
	return res, nil
}

func (x *exchange) gotConn(info httptrace.GotConnInfo) {
	stale := x.watchdog.stale(x.host, info)
	x.discarded.Store(stale)
	x.shared.Store(nil)
	if stale {
		hangUp(info.Conn)
	} else if conn, ok := info.Conn.(*tls.Conn); ok && conn.ConnectionState().NegotiatedProtocol == "h2" {
		x.shared.Store(conn)
	}
}

// Read counts only the time that it waits, because the caller may take long between two reads.
func (x *exchange) Read(p []byte) (int, error) {
	began := time.Now()
	x.timer.Reset(Silence)
	n, err := x.body.Read(p[:min(len(p), step)]) // net/http may wait until the buffer is full
	if err == io.EOF {
		x.timer.Stop()
		return n, err
	}
	return n, x.settle(began, err)
}

func (x *exchange) Close() error {
	defer x.cancel(nil)
	return x.body.Close()
}

// settle ends a wait, notes what its error says about the connection, and returns the error to report.
func (x *exchange) settle(began time.Time, err error) error {
	x.timer.Stop()
	conn := x.shared.Load()
	if err == nil {
		heardFrom(conn)
		return nil
	}
	cause := context.Cause(x.ctx)
	timedOut := errors.Is(cause, context.DeadlineExceeded)
	if timedOut || cause == nil && !x.discarded.Load() {
		x.watchdog.failed.Store(x.host, time.Now())
	}
	if timedOut && conn != nil {
		closeUnlessHeard(conn, began)
	}
	if errors.Is(cause, ErrSilent) {
		return ErrSilent
	}
	return err
}

// lastHeard tells when each HTTP/2 connection last delivered something. It is global because clients share connections.
var lastHeard sync.Map // weak.Pointer[tls.Conn] to time.Time

func heardFrom(conn *tls.Conn) {
	if conn == nil {
		return
	}
	key := weak.Make(conn)
	if _, known := lastHeard.Swap(key, time.Now()); !known {
		runtime.AddCleanup(conn, lastHeard.Delete, any(key))
	}
}

// closeUnlessHeard takes a connection on which a request has timed out, and closes it once no request has heard from it
// for [Silence]. Without that, a caller whose deadlines are shorter would use a dead connection forever.
func closeUnlessHeard(conn *tls.Conn, since time.Time) {
	heard, known := lastHeard.Load(weak.Make(conn))
	if known && heard.(time.Time).After(since) {
		since = heard.(time.Time)
	}
	left := Silence - time.Since(since)
	if left <= 0 {
		hangUp(conn)
		return
	}
	time.AfterFunc(left, func() {
		if now, _ := lastHeard.Load(weak.Make(conn)); now == heard {
			hangUp(conn)
		}
	})
}

// hangUp closes a connection without the closing message of TLS, which could block.
func hangUp(conn net.Conn) {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	_ = conn.Close() // it may be closed already
}
