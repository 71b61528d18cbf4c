package client

import (
	"net/http"
	"sync"

	"github.com/deliberd/deliberd/internal/sys/redial"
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
		t := redial.Transport(standardTransport)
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
