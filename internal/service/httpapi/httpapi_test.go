package httpapi

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
)

func TestAnErrorGetsItsStatusAndHeaders(t *testing.T) {
	t.Parallel()
	refusal := func(code string) *machine.Refusal { return machine.Refuse(code, "a fix", "a message") }
	for _, c := range []struct {
		at   Name
		err  error
		want string // status, code, WWW-Authenticate, Retry-After
	}{
		{Events, refusal("over_quota").With("wait_ms", int64(2500)), "429 over_quota  3"},
		{MCP, refusal("busy"), "503 busy  1"},
		{A2A, refusal("read_too_long"), "503 read_too_long  1"},
		{ACP, refusal("malformed"), "400 malformed  "},
		{Coalitions, refusal("malformed"), "422 malformed  "},
		{Coalitions, fmt.Errorf("wrapped: %w", refusal("not_found")), "404 not_found  "},
		{Agent, refusal("no_model"), "503 no_model  "},
		{Agent, refusal("model_failed"), "502 model_failed  "},
		{Agent, refusal("not_open"), "409 not_open  "},
		{Agent, refusal("not_ready"), "503 not_ready  1"},
		{Events, refusal("revoked"), "403 revoked  "},
		{Events, BadToken(refusal("revoked")), "401 revoked Bearer "},
		{Events, BadToken(refusal("not_ready")), "503 not_ready  1"},
		{Node, context.DeadlineExceeded, "503 timeout  1"},
		{Node, BadToken(errors.New("a secret")), "500 internal  "},
	} {
		var log bytes.Buffer
		w := httptest.NewRecorder()
		code := New(c.at, slog.New(slog.NewTextHandler(&log, nil))).Refuse(w, c.err)
		if got := fmt.Sprint(w.Code, " ", code, " ", w.Header().Get("WWW-Authenticate"), " ", w.Header().Get("Retry-After")); got != c.want {
			t.Errorf("%s, %v: got %q, want %q", c.at, c.err, got, c.want)
		}
		if strings.Contains(w.Body.String(), "secret") || strings.Contains(log.String(), "secret") != (code == "internal") {
			t.Errorf("%v: the client got %s, the log has %q", c.err, w.Body, &log)
		}
	}
}

// slowReader is a connection during whose write something else happens.
type slowReader struct {
	http.ResponseWriter
	deadline  time.Time
	meanwhile func()
}

func (w *slowReader) SetWriteDeadline(at time.Time) error { w.deadline = at; return nil }
func (w *slowReader) Write(text []byte) (int, error)      { w.meanwhile(); return len(text), nil }

func TestOnlyTheLargestCallerLosesAResponse(t *testing.T) {
	t.Parallel()
	i := New(ACP, nil).WithMemory(100)
	write := func(caller string, bytes int, meanwhile func()) (cut bool) {
		w := &slowReader{ResponseWriter: httptest.NewRecorder()}
		var first time.Time
		w.meanwhile = func() { first = w.deadline; meanwhile() }
		if err := i.For("operator", caller).Write(w, http.StatusOK, strings.Repeat("x", bytes)); err != nil || first.IsZero() {
			t.Errorf("%s: error %v, deadline %v", caller, err, first)
		}
		return w.deadline.Before(first)
	}
	var largeCut bool
	smallCut := write("small", 20, func() { largeCut = write("large", 60, func() { write("new", 20, func() {}) }) })
	if smallCut || !largeCut {
		t.Errorf("the older, small response was cut: %t; the large one: %t", smallCut, largeCut)
	}
	w := httptest.NewRecorder()
	if code := i.Respond(w, strings.Repeat("x", 100), nil); code != "busy" || w.Code != http.StatusServiceUnavailable {
		t.Errorf("a response beyond the budget: %d %s", w.Code, w.Body)
	}
	if write("later", 90, func() {}) {
		t.Error("memory was not given back")
	}
}

// Not parallel: it fills the process's budget.
func TestOneInterfaceCannotStarveAnother(t *testing.T) {
	var cut []Name
	for _, name := range []Name{MCP, RPC, RPC, RPC, A2A} {
		share := New(name, nil).Reserve(func() { cut = append(cut, name) })
		defer share.Close()
		if !share.Grow(Memory / 4) {
			t.Errorf("%s was refused", name)
		}
	}
	if len(cut) != 1 || cut[0] != RPC {
		t.Errorf("cut %v, want one transfer of the interface that holds the most", cut)
	}
}

func TestASenderWhoIsCutOffIsToldAtOnce(t *testing.T) {
	t.Parallel()
	i, begun := New(RPC, nil).WithMemory(100), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Body = io.NopCloser(io.MultiReader(strings.NewReader(strings.Repeat(" ", 90)), signal(begun), r.Body))
		_, err := i.ReadBody(w, r, 1000)
		i.Refuse(w, err)
	}))
	defer server.Close()
	conn, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n")
	<-begun
	i.For("operator", "ada").Reserve(func() {}).Grow(20)
	if res, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || res.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("got %v, %v; want 503", res, err)
	}
}

// signal is an empty reader that closes its channel when it is reached.
type signal chan struct{}

func (s signal) Read([]byte) (int, error) { close(s); return 0, io.EOF }

func TestAStreamEscapesWhatLineReadersSplitAt(t *testing.T) {
	t.Parallel()
	w := httptest.NewRecorder()
	if err := New(Events, nil).Stream(w, time.Minute).Write([]byte("data: \"a\u2028b\u2029\u0085é\u2027\"\n\n")); err != nil {
		t.Fatal(err)
	}
	if want := `data: "a\u2028b\u2029\u0085é` + "\u2027\"\n\n"; w.Body.String() != want {
		t.Errorf("got %q, want %q", w.Body, want)
	}
}
