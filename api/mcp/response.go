package mcp

import (
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// responseWriter bounds the time and memory that a slow reader takes, and turns the
// SDK's errors in plain text into JSON-RPC errors.
type responseWriter struct {
	http.ResponseWriter
	http   httpapi.Interface
	call   *jsonrpc.Request // that is being answered; nil if there is none
	failed int              // the status of an error whose text is still to come

	cancelled atomic.Bool // by the client, which then expects no response
}

func (w *responseWriter) refuse(status int, e *jsonrpc.Error) {
	w.Header().Set("Content-Type", "application/json")
	w.ResponseWriter.WriteHeader(status)
	_, _ = w.send(errorResponse(w.call, e)) // the client is gone: nobody to tell
}

// turnAway refuses a request that the node does not admit.
func (w *responseWriter) turnAway(number int64, err error) {
	status, refusal := w.http.Refusing(w.ResponseWriter, err)
	w.refuse(status, protocolError(number, refusal))
}

// WriteHeader implements http.ResponseWriter.
func (w *responseWriter) WriteHeader(status int) {
	if status >= http.StatusBadRequest && strings.HasPrefix(w.Header().Get("Content-Type"), "text/plain") {
		w.failed = status
		return
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *responseWriter) Write(b []byte) (int, error) {
	if w.cancelled.Load() {
		return len(b), nil
	}
	if w.failed == 0 {
		return w.send(b)
	}
	if text := strings.TrimSpace(string(b)); w.call != nil && strings.HasPrefix(text, "JSON RPC not handled") {
		w.refuse(http.StatusOK, protocolError(jsonrpc.CodeMethodNotFound, machine.Refuse(machine.CodeNotFound, "use tools/list and tools/call", "there is no method %.64q", w.call.Method)))
	} else {
		w.refuse(w.failed, protocolError(jsonrpc.CodeInvalidRequest, machine.Refuse(machine.CodeMalformed, "send it as MCP's Streamable HTTP describes", "%.300s", text)))
	}
	return len(b), nil
}

// send writes and flushes. The deadline is lifted afterwards: a stream may be silent while a person thinks.
func (w *responseWriter) send(b []byte) (int, error) {
	conn := http.NewResponseController(w.ResponseWriter) // not every writer has deadlines; a real connection has
	_ = conn.SetWriteDeadline(time.Now().Add(api.ExchangeTime))
	defer func() { _ = conn.SetWriteDeadline(time.Time{}) }()
	share := w.http.Hold(w.ResponseWriter)
	defer share.Close()
	if !share.Grow(int64(len(b))) {
		return 0, httpapi.NoRoom(len(b))
	}
	if _, err := w.ResponseWriter.Write(httpapi.EscapeSeparators(b)); err != nil {
		return 0, err
	}
	return len(b), conn.Flush()
}

// Flush implements http.Flusher. Each write has been flushed already.
func (*responseWriter) Flush() {}
