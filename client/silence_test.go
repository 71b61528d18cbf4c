package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/sys/redial"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/forwarder"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

// The tests of this file run net/http and TLS over a network in memory, on synctest's clock.

const promised = 30 * time.Second

// distant is a client whose only node is behind a forwarder.
type distant struct {
	*Client
	*forwarder.Forwarder
}

// oldNode is as quiet as a node of release 0.4.0. Its only event comes two minutes after its start.
func oldNode(t *testing.T) http.HandlerFunc {
	due := time.Now().Add(2 * time.Minute)
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/rpc" {
			_ = sleep.For(r.Context(), waitOf(t, r))
			_, _ = io.WriteString(w, emptyInbox)
			return
		}
		for time.Now().Before(due) && r.Context().Err() == nil {
			_, _ = io.WriteString(w, "id: 0\n\n")
			w.(http.Flusher).Flush()
			_ = sleep.For(r.Context(), min(15*time.Second, time.Until(due)))
		}
		_, _ = io.WriteString(w, event(1))
	}
}

// overEachProtocol gives the test a function that connects a client, through a transport of the caller's own type.
func overEachProtocol(t *testing.T, test func(*testing.T, connector)) {
	t.Parallel()
	for _, protocol := range []string{"http", "https", "h2"} {
		t.Run(protocol, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test(t, func(f *forwarder.Forwarder, node http.HandlerFunc) distant { return connectOver(t, protocol, f, node) })
			})
		})
	}
}

func connectOver(t *testing.T, protocol string, f *forwarder.Forwarder, node http.Handler) distant {
	network := memnet.New()
	listen := func(address string) net.Listener {
		l, err := network.Listen(address)
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	server := &httptest.Server{Listener: listen("127.0.0.1:1"), Config: &http.Server{Handler: node}, EnableHTTP2: protocol == "h2"}
	c := clientOf(t, 1, nil)
	if c.endpoints[0].url = "http://127.0.0.1:2"; protocol == "http" {
		server.Start()
	} else {
		server.StartTLS()
		c.endpoints[0].url = "https://127.0.0.1:2"
	}
	transport := redial.Transport(server.Client().Transport.(*http.Transport))
	transport.DialContext, transport.MaxIdleConnsPerHost = network.DialContext, idlePerNode
	c.http.Transport = struct{ http.RoundTripper }{transport}
	f.Dial = func() (net.Conn, error) { return network.DialContext(t.Context(), "tcp", "127.0.0.1:1") }
	go f.Serve(t.Context(), listen("127.0.0.1:2"))
	t.Cleanup(func() {
		time.Sleep(time.Minute) // for all connections to end
		server.Close()
	})
	return distant{c, f}
}

type connector = func(*forwarder.Forwarder, http.HandlerFunc) distant

func (d distant) fillPool(t *testing.T) {
	var calls sync.WaitGroup
	for range 12 {
		calls.Go(func() { d.wantInbox(t, time.Second, time.Second) })
	}
	calls.Wait()
	time.Sleep(time.Second)
}

func (d distant) wantInbox(t *testing.T, wait, within time.Duration) {
	t.Helper()
	began := time.Now()
	if _, _, err := d.Inbox(t.Context(), wait, ""); err != nil || time.Since(began) > within || time.Since(began) < wait {
		t.Errorf("a wait of %v took %v, want at most %v (%v)", wait, time.Since(began), within, err)
	}
}

func (d distant) wantEvent(t *testing.T, within time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	for _, err := range d.Events(ctx, 0, false) {
		if err != nil {
			t.Error(err)
		}
		return
	}
	t.Errorf("no event within %v", within)
}

func TestSilenceOfAWholePoolCostsOneTimeout(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, oldNode(t))
		d.fillPool(t)
		d.Forget()
		d.wantInbox(t, 0, promised)
	})
}

func TestSilenceIsNoticedByCallsWithShortDeadlines(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, oldNode(t))
		d.fillPool(t)
		d.Forget()
		for range promised / time.Second {
			go func() { // they overlap, so an HTTP/2 connection is never idle
				ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
				defer cancel()
				_, _ = d.Status(ctx)
			}()
			time.Sleep(time.Second)
		}
		d.wantInbox(t, 0, time.Second)
	})
}

func TestSilenceFromTheHandshakeOnOrDuringALongPoll(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, oldNode(t))
		d.IgnoreNext()
		d.wantInbox(t, 0, promised)
		time.AfterFunc(12*time.Second, d.Forget)
		d.wantInbox(t, time.Minute, time.Minute)
	})
}

func TestSilenceOfAStreamMakesItResume(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, oldNode(t))
		time.AfterFunc(106*time.Second, d.Forget)
		if d.wantEvent(t, 106*time.Second+promised); d.Accepted() != 2 {
			t.Errorf("%d connections, want one before the silence and one after it", d.Accepted())
		}
	})
}

func TestSilenceEndsADownloadButSlownessDoesNot(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{Pace: time.Second / 4}, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, strings.Repeat(" ", 400<<10)+emptyInbox)
		})
		const download = 140 * time.Second
		if d.wantInbox(t, 0, download); d.Accepted() != 1 {
			t.Errorf("a slow download took %d connections", d.Accepted())
		}
		time.AfterFunc(time.Minute, d.Forget)
		d.wantInbox(t, 0, time.Minute+promised+download)
	})
}

func TestWaitsOutlastTheIdleTimeoutOfAProxy(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{Idle: 10 * time.Second}, oldNode(t))
		d.wantInbox(t, 35*time.Second, 35*time.Second)
		d.wantEvent(t, 2*time.Minute)
	})
}

func TestALongPollByItsMethodsNameIsNoSilence(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, oldNode(t))
		if err := d.Query(t.Context(), "agent.inbox", map[string]any{"wait_ms": 35_000}, new(any)); err != nil || d.Accepted() != 1 {
			t.Errorf("%v, after %d connections", err, d.Accepted())
		}
	})
}

func TestAStalledRequestLeavesALiveSharedConnectionOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := http.NewServeMux()
		node.Handle("/events", oldNode(t))
		node.HandleFunc("/rpc", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		d := connectOver(t, "h2", &forwarder.Forwarder{}, node)
		time.AfterFunc(time.Second, func() { _, _ = d.Status(t.Context()) })
		if d.wantEvent(t, 3*time.Minute); d.Accepted() != 1 {
			t.Errorf("%d connections", d.Accepted())
		}
	})
}

func TestACallOutlastsADeadConnectionOnWhichAStreamWasHeardLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := connectOver(t, "h2", &forwarder.Forwarder{}, oldNode(t))
		d.patience = time.Second
		time.AfterFunc(11*time.Second, func() { d.wantInbox(t, pollTime, promised) })
		time.AfterFunc(15500*time.Millisecond, d.Forget)
		d.wantEvent(t, 3*time.Minute)
	})
}

func TestAStreamThatNeverDeliversEndsWithAnError(t *testing.T) {
	overEachProtocol(t, func(t *testing.T, connect connector) {
		d := connect(&forwarder.Forwarder{}, func(w http.ResponseWriter, r *http.Request) {
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		var last error
		for _, err := range d.Events(ctx, 0, false) {
			last = err
		}
		if CodeOf(last) != CodeUnreachable {
			t.Errorf("it ends with %v", last)
		}
	})
}

func TestACertificateThatIsRefusedIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	for want, config := range map[string]*tls.Config{
		"not trusted":  {RootCAs: x509.NewCertPool()},
		"another name": {RootCAs: roots, ServerName: "other.test"},
		"expired at":   {RootCAs: roots, Time: func() time.Time { return server.Certificate().NotAfter.Add(time.Hour) }},
	} {
		c := clientOf(t, 1, nil)
		c.endpoints[0].url, c.http.Transport = server.URL, &http.Transport{TLSClientConfig: config}
		_, err := c.Do(t.Context(), "agora.vote", map[string]any{})
		e, ok := AsError(err)
		if !ok || e.Code != CodeUnreachable || !strings.Contains(e.Message, want) || !strings.Contains(e.Fix, "certificate") {
			t.Errorf("want %q, got %#v", want, err)
		}
	}
}
