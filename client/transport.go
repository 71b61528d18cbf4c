package client

import (
	"context"
	"net/http"
	"sync"
)

// idlePerNode is how many unused connections to one node stay open. With net/http's
// default of 2, most concurrent calls would open a new one, and a node serves the first
// request of a connection at its rate for unauthenticated clients.
const idlePerNode = 256

// pooled is [http.DefaultTransport] with room for more idle connections. All clients
// share them. If the program has replaced the default transport, that one is used as it is.
type pooled struct{}

var (
	standardTransport, _ = http.DefaultTransport.(*http.Transport)

	// pool is made at the first request, so it has the settings that a program makes at start.
	pool = sync.OnceValue(func() *http.Transport {
		t := standardTransport.Clone()
		t.MaxIdleConns, t.MaxIdleConnsPerHost = 0, idlePerNode
		return t
	})
)

func (pooled) RoundTrip(r *http.Request) (*http.Response, error) {
	if http.DefaultTransport != http.RoundTripper(standardTransport) {
		return http.DefaultTransport.RoundTrip(r)
	}
	return pool().RoundTrip(r)
}

type noRedirectsKey struct{}

// withoutRedirects marks the requests of a write. The node that redirects has the action already,
// so nothing that happens at the next address shows whether it runs.
func withoutRedirects(ctx context.Context) context.Context {
	return context.WithValue(ctx, noRedirectsKey{}, true)
}

// httpFor is the HTTP client for a request under ctx.
func (c *Client) httpFor(ctx context.Context) *http.Client {
	if ctx.Value(noRedirectsKey{}) == nil {
		return c.http
	}
	direct := *c.http
	direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &direct
}
