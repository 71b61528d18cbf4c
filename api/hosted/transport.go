package hosted

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"runtime/debug"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// transport hands a participant's requests to the node's door without a socket.
type transport struct{ who *Participant }

// RoundTrip implements http.RoundTripper. The handler runs until it is done, the
// body is closed, or the request's context or the token ends.
func (t transport) RoundTrip(req *http.Request) (*http.Response, error) {
	handler, watch := t.who.store.cfg.Door, t.who.Watch
	if err := t.who.Check(req.Context()); err != nil {
		handler, watch = t.refusing(err), context.WithCancel // Watch would cut the refusal off
	}
	ctx, cancel := watch(api.WithConnection(req.Context(), func() {}))
	api.Vouch(ctx)
	inner := req.Clone(token.LimitToCoalition(ctx, t.who.OnlyCoalition))
	inner.RemoteAddr, inner.RequestURI = t.address(), req.URL.RequestURI()
	if inner.Body == nil {
		inner.Body = http.NoBody
	}
	out, in := io.Pipe()
	context.AfterFunc(ctx, func() { in.CloseWithError(context.Cause(ctx)) })
	w := &pipeWriter{pipe: in, header: http.Header{}, head: make(chan *http.Response, 1)}
	go t.serve(handler, w, inner)
	select {
	case res := <-w.head:
		res.Request, res.Body = req, responseBody{out, cancel}
		return res, nil
	case <-ctx.Done():
		cancel()
		return nil, context.Cause(ctx)
	}
}

// address is a private IPv6 network of the token's own. Doors count short codes and knocks
// by address, and one token must not use up what the others may try.
func (t transport) address() string {
	addr := [16]byte(t.who.Secret("address"))
	addr[0] = 0xfd
	return netip.AddrPortFrom(netip.AddrFrom16(addr), 0).String()
}

func (t transport) serve(handler http.Handler, w *pipeWriter, r *http.Request) {
	defer func() {
		_ = r.Body.Close() // nobody reads it any more
		// As with net/http, a handler's panic costs one request and not the node.
		if v := recover(); v != nil {
			t.who.store.cfg.Log.Error("a handler panicked", "path", r.URL.Path, "panic", v, "stack", string(debug.Stack()))
			w.WriteHeader(http.StatusInternalServerError)
			w.pipe.CloseWithError(io.ErrUnexpectedEOF)
		}
		w.WriteHeader(http.StatusOK)
		w.pipe.CloseWithError(context.Cause(r.Context()))
	}()
	handler.ServeHTTP(w, r)
}

func (t transport) refusing(err error) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		status, why := t.who.store.http.Explain(err)
		// Clients of /events read code and fix from the error, those of JSON-RPC from its data.
		api.WriteRefusal(w, status, machine.Refuse(why.Code, why.Fix, "%s", why.Message).With("code", why.Code).With("fix", why.Fix))
	}
}

// pipeWriter is an http.ResponseWriter without a buffer.
type pipeWriter struct {
	pipe   *io.PipeWriter
	header http.Header
	head   chan *http.Response
	once   sync.Once
}

func (w *pipeWriter) Header() http.Header { return w.header }

func (w *pipeWriter) WriteHeader(status int) {
	w.once.Do(func() {
		w.head <- &http.Response{StatusCode: status, Status: fmt.Sprint(status, " ", http.StatusText(status)),
			Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: w.header.Clone(), ContentLength: -1}
	})
}

func (w *pipeWriter) Write(b []byte) (int, error) {
	w.Flush()
	return w.pipe.Write(b)
}

func (w *pipeWriter) Flush() { w.WriteHeader(http.StatusOK) }

type responseBody struct {
	io.Reader
	cancel context.CancelFunc
}

func (b responseBody) Close() error {
	b.cancel()
	return nil
}
