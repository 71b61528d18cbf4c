package client

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
)

func TestConcurrentCallsKeepTheirConnections(t *testing.T) {
	t.Parallel()
	const calls, waves = 16, 4
	var opened atomic.Int32
	var arrived sync.WaitGroup
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		arrived.Done()
		arrived.Wait() // so that each call of a wave needs a connection of its own
		_, _ = io.WriteString(w, `{"jsonrpc":"2.0","id":1,"result":{}}`)
	}))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			opened.Add(1)
		}
	}
	server.Start()
	defer server.Close()
	c, err := New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	for range waves {
		var wave sync.WaitGroup
		arrived.Add(calls)
		for range calls {
			wave.Go(func() {
				if _, err := c.Status(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		wave.Wait()
	}
	if n := opened.Load(); n > 2*calls { // a connection may return to the pool a moment after its call
		t.Errorf("%d waves of %d calls opened %d connections", waves, calls, n)
	}
}
