// Package httpapi is what all HTTP interfaces of a node share: one table of statuses,
// one memory budget for bodies in transit, error responses and event streams.
//
//	x := httpapi.New(httpapi.Coalitions, log).For(coalition, participant)
//	body, err := x.ReadJSON(w, r, 4096)
//	…
//	x.Respond(w, result, err)
package httpapi

import (
	"cmp"
	"log/slog"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/machine"
)

// Memory bounds the bytes of all requests that are arriving and all responses that are leaving.
const Memory = 128 << 20

// memory belongs to the process, so nodes that are embedded in one share it. When it is used
// up, the largest caller of the largest interface loses its oldest transfer.
var memory = api.NewBudget(Memory)

// Interface admits the requests of one HTTP interface and writes its responses. Until
// [Interface.For] names a caller, memory is charged to all unauthenticated clients as one.
type Interface struct {
	name   Name
	log    *slog.Logger
	memory *api.Budget
}

// New makes an interface. A nil log is slog's default.
func New(name Name, log *slog.Logger) Interface {
	return Interface{name, cmp.Or(log, slog.Default()), memory.For(string(name))}
}

// WithMemory gives the interface a budget of its own in place of the node's, unless bytes is 0.
func (i Interface) WithMemory(bytes int64) Interface {
	if bytes != 0 {
		i.memory = api.NewBudget(bytes)
	}
	return i
}

// For charges memory to an authenticated caller, within its group: an operator or a Coalition.
func (i Interface) For(group, caller string) Interface {
	i.memory = i.memory.For(group, caller)
	return i
}

// ReadBody reads a whole body of at most so many bytes. It refuses with too_large, busy or body_incomplete.
func (i Interface) ReadBody(w http.ResponseWriter, r *http.Request, most int64) ([]byte, error) {
	body, _, refusal := i.memory.ReadBody(w, r, most)
	if refusal == nil {
		return body, nil
	}
	if r.ProtoMajor == 1 {
		w.Header().Set("Connection", "close") // or net/http would wait for the rest of the body before it responds
	}
	return nil, refusal
}

// ReadJSON is [Interface.ReadBody] for a body that must be declared as JSON.
func (i Interface) ReadJSON(w http.ResponseWriter, r *http.Request, most int64) ([]byte, error) {
	if err := DeclaresJSON(r); err != nil {
		return nil, err
	}
	return i.ReadBody(w, r, most)
}

// DeclaresJSON refuses with unsupported_media_type unless the request's Content-Type
// is application/json or one of also.
func DeclaresJSON(r *http.Request, also ...string) error {
	if typ, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || typ != "application/json" && !slices.Contains(also, typ) {
		return machine.Refuse(CodeMediaType, "send Content-Type: application/json", "the body is not declared as application/json")
	}
	return nil
}

// Reserve begins to count memory that a waiting call holds. cut must end the wait.
func (i Interface) Reserve(cut func()) *api.Share { return i.memory.Open(cut) }

// Hold begins to count the memory of a response. If its share is cut off, the write fails.
// The caller closes the share.
func (i Interface) Hold(w http.ResponseWriter) *api.Share {
	return i.memory.Open(func() { _ = http.NewResponseController(w).SetWriteDeadline(time.Now()) }) // not every writer has deadlines
}

// NoRoom is the refusal of a response that the budget cannot hold.
func NoRoom(bytes int) *machine.Refusal {
	return machine.Refuse(api.CodeBusy, "ask for less at once, or try again later", "there is no memory for this response of %d bytes", bytes)
}

// Write responds with a value as JSON, and bounds the time and memory that a slow reader
// takes. If it returns an error it has written nothing.
func (i Interface) Write(w http.ResponseWriter, status int, v any) error {
	text, err := plainjson.Line(v)
	if err != nil {
		return err
	}
	share := i.Hold(w)
	defer share.Close()
	if !share.Grow(int64(len(text))) {
		return NoRoom(len(text))
	}
	WriteText(w, status, text)
	return nil
}

// setDeadlines bounds the time in which a response leaves.
func setDeadlines(w http.ResponseWriter) {
	conn, deadline := http.NewResponseController(w), time.Now().Add(api.ExchangeTime)
	_ = conn.SetReadDeadline(deadline) // net/http reads what is left of the body
	_ = conn.SetWriteDeadline(deadline)
}

// WriteText responds with JSON text whose memory the caller holds.
func WriteText(w http.ResponseWriter, status int, text []byte) {
	WriteAs(w, status, "application/json", text)
}

// WriteAs is [WriteText] for any media type.
func WriteAs(w http.ResponseWriter, status int, mediaType string, text []byte) {
	setDeadlines(w)
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Length", strconv.Itoa(len(text))) // or more than 2 KiB would be sent in chunks
	w.WriteHeader(status)
	_, _ = w.Write(text) // the client is gone: nobody to tell
}

// Respond writes the result of a call with status 200, or its error. It returns the code
// of the refusal, or "".
func (i Interface) Respond(w http.ResponseWriter, v any, err error) (code string) {
	if err == nil {
		err = i.Write(w, http.StatusOK, v)
	}
	if err != nil {
		return i.Refuse(w, err)
	}
	return ""
}
