package mcp

import (
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/service/httpapi"
)

// keptAlive writes comments into the stream of a call that waits, so that no proxy closes it as idle.
// The SDK writes each event at once, so a comment never splits one.
type keptAlive struct {
	header http.Header // the SDK's, which it changes without the lock

	mu      sync.Mutex
	out     http.ResponseWriter
	timer   *time.Timer
	begun   bool // the header is written
	stopped bool
}

// keepAlive wraps the response to a call. Call stop before the handler returns.
func keepAlive(out http.ResponseWriter) *keptAlive {
	k := &keptAlive{out: out, header: out.Header().Clone()}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.timer = time.AfterFunc(httpapi.Heartbeat, k.beat)
	return k
}

func (k *keptAlive) beat() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.stopped {
		return
	}
	if !k.begun {
		k.begun = true
		k.out.Header().Set("Content-Type", "text/event-stream")
		k.out.Header().Set("Cache-Control", "no-cache, no-transform")
		k.out.Header().Set("X-Accel-Buffering", "no")
	}
	if k.streams() {
		_, _ = k.out.Write([]byte(": keep-alive\n\n")) // if the client is gone, the request's context ends
		k.timer.Reset(httpapi.Heartbeat)
	}
}

func (k *keptAlive) streams() bool { return k.out.Header().Get("Content-Type") == "text/event-stream" }

func (k *keptAlive) stop() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.begin()
	k.stopped = true
	k.timer.Stop()
}

// begin passes the SDK's header on, and reports false if it is too late for that.
func (k *keptAlive) begin() bool {
	if k.begun {
		return false
	}
	maps.Copy(k.out.Header(), k.header)
	k.begun = true
	return true
}

// Header implements http.ResponseWriter.
func (k *keptAlive) Header() http.Header { return k.header }

// WriteHeader implements http.ResponseWriter.
func (k *keptAlive) WriteHeader(status int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.begin() {
		k.out.WriteHeader(status)
	}
}

// Write implements http.ResponseWriter.
func (k *keptAlive) Write(b []byte) (int, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.begin()
	if k.streams() && k.header.Get("Content-Type") == "application/json" { // the SDK sends some errors without a stream
		_, err := fmt.Fprintf(k.out, "event: message\ndata: %s\n\n", b)
		return len(b), err
	}
	return k.out.Write(b)
}

// Flush implements http.Flusher. A [responseWriter] flushes each write.
func (*keptAlive) Flush() {}
