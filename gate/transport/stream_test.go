package transport_test

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/gate/transport"
)

func events(w http.ResponseWriter, text string) {
	w.Header().Set("Content-Type", "text/event-stream")
	io.WriteString(w, text)
}

// restarting is a server that forgets its session when told to.
type restarting struct {
	mu       sync.Mutex
	sessions int
	known    string
	accepted []string
}

func (s *restarting) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	m, _ := jsonrpc.DecodeMessage(body)
	req, _ := m.(*jsonrpc.Request)
	switch session := r.Header.Get("Mcp-Session-Id"); {
	case req == nil:
		w.WriteHeader(http.StatusMethodNotAllowed)
		return
	case req.Method == "initialize" && session == "":
		s.sessions++
		s.known = fmt.Sprint(s.sessions)
		w.Header().Set("Mcp-Session-Id", s.known)
	case session != s.known:
		w.WriteHeader(http.StatusNotFound)
		return
	}
	if s.accepted = append(s.accepted, req.Method+string(req.Params)); req.IsCall() {
		text, _ := jsonrpc.EncodeMessage(&jsonrpc.Response{ID: req.ID, Result: []byte("{}")})
		w.Write(text)
	}
}

func TestASessionThatTheServerHasForgottenIsOpenedAgainOnce(t *testing.T) {
	t.Parallel()
	s := &restarting{}
	conn := connect(t, s.ServeHTTP)
	send := func(n float64, method, params string) {
		id, _ := jsonrpc.MakeID(n)
		conn.Write(&jsonrpc.Request{ID: id, Method: method, Params: []byte(params)})
	}
	receive := func() {
		if m, err := conn.Read(); err != nil || m.(*jsonrpc.Response).Error != nil {
			t.Fatalf("%+v, %v", m, err)
		}
	}
	send(1, "initialize", `{"a":1}`)
	receive()
	s.mu.Lock()
	s.known, s.accepted = "none", nil
	s.mu.Unlock()
	send(2, "tools/call", "{}")
	send(3, "tools/call", "{}")
	receive()
	receive()
	if want := []string{`initialize{"a":1}`, "notifications/initialized", "tools/call{}", "tools/call{}"}; !slices.Equal(s.accepted, want) {
		t.Errorf("%q", s.accepted)
	}
}

func TestAStreamIsResumedThroughFailuresThatPassAndNoSoonerThanTheServerSays(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		retry    time.Duration
		statuses []int
		want     error
	}{
		{1200 * time.Millisecond, nil, nil},
		{0, []int{503, 429, 502}, nil},
		{0, []int{404}, transport.ErrNoAnswer},
		{0, slices.Repeat([]int{503}, 8), transport.ErrNoAnswer},
	} {
		t.Run(fmt.Sprint(tc.statuses), func(t *testing.T) {
			t.Parallel()
			var gets atomic.Int64
			conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost {
					events(w, fmt.Sprintf("id: 7\r\nretry: %d\r\ndata:\r\n\r\n", tc.retry.Milliseconds()))
				} else if n := int(gets.Add(1)); n <= len(tc.statuses) {
					w.WriteHeader(tc.statuses[n-1])
				} else {
					events(w, "data: "+answer+"\n\n")
				}
			})
			began := time.Now()
			if err := ask(conn, "tools/call"); !errors.Is(err, tc.want) || errors.Is(err, transport.ErrTurnedAway) || time.Since(began) < tc.retry {
				t.Errorf("%v after %s", err, time.Since(began))
			}
		})
	}
}

func TestTheStreamOfNotificationsIsOpenedAgainAfterAFailure(t *testing.T) {
	t.Parallel()
	var gets atomic.Int64
	conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			return
		}
		switch gets.Add(1) {
		case 1:
			events(w, "retry: 1\n\n")
		case 2:
			w.WriteHeader(http.StatusServiceUnavailable)
		case 3:
			events(w, `data: {"jsonrpc":"2.0","method":"news"}`+"\n\n")
		default:
			w.WriteHeader(http.StatusMethodNotAllowed)
		}
	})
	conn.Write(&jsonrpc.Request{Method: "notifications/initialized"})
	if m, err := conn.Read(); err != nil || m.(*jsonrpc.Request).Method != "news" {
		t.Errorf("%+v, %v", m, err)
	}
}

func TestOnlyARequestThatCannotHaveRunCountsAsTurnedAway(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]bool{401: true, 403: true, 413: true, 429: true, 408: false, 499: false, 500: false, 504: false} {
		err := ask(connect(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }), "tools/call")
		if errors.Is(err, transport.ErrTurnedAway) != want || !strings.Contains(err.Error(), fmt.Sprint(status)) {
			t.Errorf("%d: %v", status, err)
		}
	}
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer web.Close()
	conn, _ := transport.HTTP(web.URL, nil)
	defer conn.Close()
	if err := ask(conn, "tools/call"); !errors.Is(err, transport.ErrNoAnswer) || errors.Is(err, transport.ErrTurnedAway) {
		t.Errorf("a broken connection: %v", err)
	}
}

func TestAFailedHandshakeIsNamedAndNoErrorShowsACredential(t *testing.T) {
	t.Parallel()
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, fmt.Sprint(r.URL, r.Header), http.StatusUnauthorized)
	})
	plain, secure := httptest.NewServer(echo), httptest.NewUnstartedServer(echo)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	for url, want := range map[string]string{plain.URL: "HTTP 401", secure.URL: "TLS failed"} {
		conn, _ := transport.HTTP(url+"?key=hunter1", http.Header{"Authorization": {"Bearer hunter2"}})
		err := ask(conn, "tools/call")
		if conn.Close(); !errors.Is(err, transport.ErrTurnedAway) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter") {
			t.Error(err)
		}
	}
	if _, err := transport.HTTP("ada:hunter2@127.0.0.1/mcp", nil); err == nil || strings.Contains(err.Error(), "hunter") {
		t.Error(err)
	}
}
