package transport_test

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "8") // the tests wait for retries most of the time
	goleak.VerifyTestMain(m)
}

const answer = `{"jsonrpc":"2.0","id":1,"result":{"protocolVersion":"2025-11-25"}}`

func connect(t *testing.T, handle http.HandlerFunc) transport.Conn {
	web := httptest.NewServer(handle)
	t.Cleanup(web.Close)
	conn, err := transport.HTTP(web.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// ask sends request 1, and returns the error of its response or of the connection.
func ask(conn transport.Conn, method string) error {
	id, _ := jsonrpc.MakeID(1.0)
	if err := conn.Write(&jsonrpc.Request{ID: id, Method: method}); err != nil {
		return err
	}
	m, err := conn.Read()
	if err != nil {
		return err
	}
	return m.(*jsonrpc.Response).Error
}

func TestAStreamThatEndsEarlyIsResumedAndNoRequestIsSentTwice(t *testing.T) {
	t.Parallel()
	for first, want := range map[string]error{"id: 7\ndata:\n\n": nil, ": no id\n\n": transport.ErrNoAnswer} {
		var posts atomic.Int64
		conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "text/event-stream")
			if r.Method == http.MethodPost {
				posts.Add(1)
				io.WriteString(w, first)
			} else if r.Header.Get("Last-Event-ID") == "7" {
				io.WriteString(w, "data: "+answer+"\n\n")
			}
		})
		if err := ask(conn, "tools/call"); !errors.Is(err, want) || posts.Load() != 1 {
			t.Errorf("%q: %v after %d posts", first, err, posts.Load())
		}
	}
}

func TestARedirectIsNotFollowed(t *testing.T) {
	conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/again", http.StatusTemporaryRedirect)
	})
	if err := ask(conn, "tools/call"); !errors.Is(err, transport.ErrNoAnswer) || !strings.Contains(err.Error(), "307") {
		t.Error(err)
	}
}

func TestASessionIsNamedInEachRequestUntilItIsClosed(t *testing.T) {
	seen := make(chan string, 3)
	conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
		seen <- r.Method + " " + r.Header.Get("Mcp-Session-Id") + " " + r.Header.Get("Mcp-Protocol-Version")
		w.Header().Set("Mcp-Session-Id", "s")
		io.WriteString(w, answer)
	})
	if err := errors.Join(ask(conn, "initialize"), ask(conn, "ping"), conn.Close()); err != nil {
		t.Fatal(err)
	}
	if got := <-seen + "," + <-seen + "," + <-seen; got != "POST  ,POST s 2025-11-25,DELETE s 2025-11-25" {
		t.Error(got)
	}
}

func TestAServerThatWillNotEndIsKilled(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	conn, err := transport.CommandWithPatience(exec.Command("sh", "-c", "trap '' TERM; echo ready; exec sleep 3600"), 50*time.Millisecond)
	if err != nil {
		t.Skip(err)
	}
	if _, err := conn.Read(); !errors.Is(err, transport.ErrMalformed) {
		t.Error(err)
	}
	if err := conn.Close(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Error(err)
	}
}

// FuzzLines wants each message that is read to be written as one line: a second could
// hold a call that nobody has looked at.
func FuzzLines(f *testing.F) {
	f.Add([]byte(answer + "\r\n\nrubbish\n" + `{"jsonrpc":"2.0","method":"a\n","params":[` + "\r" + answer + "\r]}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		var out bytes.Buffer
		conn := transport.Streams(bytes.NewReader(text), &out)
		for m, err := conn.Read(); !errors.Is(err, io.EOF); m, err = conn.Read() {
			if out.Reset(); err == nil && conn.Write(m) == nil && bytes.IndexAny(out.Bytes(), "\r\n") != out.Len()-1 {
				t.Errorf("%q", out.Bytes())
			}
		}
	})
}

func TestARequestAboutATaskNamesItInAHeader(t *testing.T) {
	named := make(chan string, 1)
	conn := connect(t, func(w http.ResponseWriter, r *http.Request) {
		named <- r.Header.Get("Mcp-Name")
		io.WriteString(w, answer)
	})
	id, _ := jsonrpc.MakeID(1.0)
	for _, method := range []string{"tasks/get", "tasks/update", "tasks/cancel"} {
		conn.Write(&jsonrpc.Request{ID: id, Method: method, Params: []byte(`{"taskId":"t7","_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28"}}`)})
		if conn.Read(); <-named != "t7" {
			t.Errorf("%s does not name its task", method)
		}
	}
}

func TestAResponseThatIsTooLargeNamesTheLimit(t *testing.T) {
	t.Parallel()
	large := "id: 1\n\ndata: " + strings.Repeat("x", 64<<20)
	conns := map[string]transport.Conn{"stdio": transport.Streams(strings.NewReader(large[7:]), io.Discard)}
	for _, kind := range []string{"application/json", "text/event-stream"} {
		conns[kind] = connect(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", kind)
			io.WriteString(w, large)
		})
	}
	for kind, conn := range conns {
		if err := ask(conn, "tools/call"); err == nil || !strings.Contains(err.Error(), "limit of 64 MiB") {
			t.Errorf("%s: %.200v", kind, err)
		}
	}
}
