package rpc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"mime"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/internal/token"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a handler needs.
type Config struct {
	Backend api.Backend
	Tokens  token.Verifier
	Log     *slog.Logger

	// MaxPolls bounds the long polls waiting at once at this door, 1,024
	// when 0; MaxPollsAll those of an operator with all that it answers for, 512
	// when 0; MaxPollsEach those of one principal, 8 when 0.
	MaxPolls, MaxPollsAll, MaxPollsEach int
	// Memory bounds the bytes of all bodies that are arriving, from senders
	// nobody has authenticated yet, and of all answers that are leaving; 64 MiB when 0.
	Memory int64
	// Stop ends waiting polls when it is closed; nil is never.
	Stop <-chan struct{}
	// Timeout bounds one call besides a poll's own wait, 8 s when 0: a client that waits longer hears why nothing happens.
	Timeout time.Duration
	// OnCall hears of each call: its method, "" where it names none that there
	// is, and the code of its refusal, "" where it was carried out.
	OnCall func(method, code string)
}

// Handler serves POST /rpc.
type Handler struct {
	cfg     Config
	methods map[string]method
	listing func() (json.RawMessage, error) // answer of rpc.discover
	polls   *api.Gate
	memory  *api.Budget // of bodies that arrive and answers that leave
	turns   api.Turns   // of strangers
}

// method runs one call.
type method func(ctx context.Context, c call) (any, error)

// call is one request with what the door knows about it.
type call struct {
	request
	bearer string       // Authorization header
	wait   api.Finality // how final an answer has to be; empty: as the kind wants it
	batch  bool
	proven func() // ends a stranger's turn: a member has signed this
}

// New makes the handler; it errs when two machines claim one method name.
func New(cfg Config) (*Handler, error) {
	if cfg.MaxPolls == 0 {
		cfg.MaxPolls = 1024
	}
	if cfg.MaxPollsAll == 0 {
		cfg.MaxPollsAll = 512
	}
	if cfg.MaxPollsEach == 0 {
		cfg.MaxPollsEach = 8
	}
	if cfg.Memory == 0 {
		cfg.Memory = 64 << 20
	}
	if cfg.Timeout == 0 {
		cfg.Timeout = 8 * time.Second
	}
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	h := &Handler{cfg: cfg, polls: api.NewGate("long polls", cfg.MaxPolls, cfg.MaxPollsAll, cfg.MaxPollsEach), memory: api.NewBudget(cfg.Memory)}
	return h, h.register()
}

// Polls is how many long polls are waiting.
func (h *Handler) Polls() int { return h.polls.Open() }

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		h.fail(w, http.StatusMethodNotAllowed, invalid("method_not_allowed", "use POST", "this door takes POST only"))
		return
	}
	if typ, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || typ != "application/json" {
		h.fail(w, http.StatusUnsupportedMediaType, invalid("unsupported_media_type", "send Content-Type: application/json", "the body is not declared as application/json"))
		return
	}
	wait, err := api.ParseFinality(r.URL.Query().Get("wait"), "")
	if refusal, ok := machine.IsRefusal(err); ok {
		h.fail(w, http.StatusBadRequest, fromRefusal(InvalidRequest, refusal))
		return
	}
	body, ok := h.readBody(w, r)
	if !ok {
		return
	}
	proven := func() {}
	if !api.Vouched(r.Context()) {
		done, err := h.turns.Take(r.Context(), len(body))
		if refusal, ok := machine.IsRefusal(err); ok {
			h.fail(w, http.StatusServiceUnavailable, fromRefusal(Unavailable, refusal))
		}
		if err != nil {
			return
		}
		defer done()
		proven = done
	}
	calls, batch, bad := parse(body)
	if bad != nil {
		h.fail(w, http.StatusOK, bad)
		return
	}
	conn := http.NewResponseController(w)
	share := h.memory.Open(func() { _ = conn.SetWriteDeadline(time.Now()) }) // whoever reads too slowly makes room
	defer share.Close()
	var out []response
	size := 0
	for _, one := range calls {
		answer := h.run(r.Context(), call{request: one, bearer: r.Header.Get("Authorization"), wait: wait, batch: batch, proven: proven})
		h.tell(one.Method, answer.Error)
		if one.Notification {
			continue
		}
		size += len(answer.Result)
		if !share.Grow(int64(len(answer.Result))) || size > strangersAnswer && !api.Vouched(r.Context()) {
			answer.Result, answer.Error = nil, fromRefusal(Unavailable, machine.Refuse(api.CodeBusy, "ask for less at once", "there is no room for this answer of %d bytes", len(answer.Result)))
		}
		out = append(out, answer)
	}
	if len(out) == 0 {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	text := make([]byte, 0, size+len(out)*128)
	for i, one := range out {
		if batch {
			text = append(text, "[,"[min(i, 1)])
		}
		text = one.append(text)
	}
	if batch {
		text = append(text, ']')
	}
	proven()                                                    // whoever reads slowly keeps nobody waiting
	_ = conn.SetWriteDeadline(time.Now().Add(api.ExchangeTime)) // not every writer has deadlines
	write(w, http.StatusOK, text)
}

// strangersAnswer bounds what those may read at once who have not said who they
// are, in bytes: more than every method for them answers.
const strangersAnswer = 4 << 20

// readBody reports whether there is a whole body; if not it has answered.
func (h *Handler) readBody(w http.ResponseWriter, r *http.Request) ([]byte, bool) {
	body, status, refusal := h.memory.ReadBody(w, r, canon.MaxBytes)
	switch status {
	case 0:
		return body, true
	case http.StatusRequestEntityTooLarge:
		h.fail(w, status, fromRefusal(ParseError, refusal))
	case http.StatusServiceUnavailable:
		h.fail(w, status, fromRefusal(Unavailable, refusal))
	default:
		h.fail(w, status, fromRefusal(InvalidRequest, refusal))
	}
	return nil, false
}

func (h *Handler) run(ctx context.Context, c call) response {
	out := response{ID: c.ID}
	if c.err != nil {
		out.Error = c.err
		return out
	}
	m, ok := h.methods[c.Method]
	if !ok {
		out.Error = fromRefusal(MethodNotFound, machine.Refuse("method_not_found", "rpc.discover lists the methods", "there is no method %q", c.Method))
		return out
	}
	result, err := m(ctx, c)
	if err != nil && errors.Is(err, context.Canceled) && isStopped(h.cfg.Stop) {
		err = errStopping
	}
	if err == nil {
		out.Result, err = encode(result)
	}
	if err != nil {
		out.Error, out.Result = h.errorOf(c, err), nil
	}
	return out
}

// tell lets OnCall hear of a call.
func (h *Handler) tell(method string, e *rpcError) {
	if _, known := h.methods[method]; !known {
		method = ""
	}
	code := ""
	if e != nil {
		code = e.Data.Code
	}
	h.cfg.OnCall(method, code)
}

func isStopped(stop <-chan struct{}) bool {
	select {
	case <-stop:
		return true
	default:
		return false
	}
}

// errorOf turns a method's error into the wire's. Texts of unexpected errors
// stay in the log.
func (h *Handler) errorOf(c call, err error) *rpcError {
	var e *wireError
	if errors.As(err, &e) {
		return e.rpcError
	}
	if r, ok := machine.IsRefusal(err); ok {
		return fromRefusal(numberOf(r), r)
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fromRefusal(Unavailable, machine.Refuse(api.CodeTimeout, "repeat the request; a write keeps its id and runs once", "the node did not answer in time"))
	}
	h.cfg.Log.Error("rpc call failed", "method", c.Method, "err", err)
	return fromRefusal(InternalError, machine.Refuse(api.CodeInternal, "look into the node's log, or try another node", "the node could not carry this out"))
}

// wireError carries an error that already has its number.
type wireError struct{ *rpcError }

func (e *wireError) Error() string { return e.Data.Code + ": " + e.Message }

func (h *Handler) fail(w http.ResponseWriter, status int, e *rpcError) {
	h.cfg.OnCall("", e.Data.Code)
	write(w, status, response{ID: null, Error: e}.append(nil))
}

// encode is json.Marshal without the escaping meant for HTML: texts reach the
// reader as they were written. What is JSON already stays as it is: going
// through a large answer again is the dearest thing that a stranger can ask for.
func encode(v any) (json.RawMessage, error) {
	if text, ok := v.(json.RawMessage); ok && len(text) > 0 {
		return text, nil
	}
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false)
	err := enc.Encode(v)
	return bytes.TrimSpace(buf.Bytes()), err
}

func write(w http.ResponseWriter, status int, text []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // the client is gone: nobody to tell
}
