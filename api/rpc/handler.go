package rpc

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/token"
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
	// Memory gives the handler a budget of its own, in bytes, for bodies that are arriving
	// and answers that are leaving. When 0 it shares the node's.
	Memory int64
	// Stop ends waiting polls when it is closed; nil is never.
	Stop <-chan struct{}
	// Timeout bounds one call besides a poll's own wait, 8 s when 0: a client that waits longer hears why nothing happens.
	Timeout time.Duration
	// OnCall hears of each call: its method, "" where it names none that there
	// is, and the code of its refusal, "" where it was carried out.
	OnCall func(method, code string)
}

// The defaults of [Config].
const maxPolls, maxPollsEach, callTime = 1024, 8, 8 * time.Second

// Handler serves POST /rpc.
type Handler struct {
	cfg     Config
	methods map[string]method
	listing func() (json.RawMessage, error) // answer of rpc.discover
	polls   *api.Gate
	checks  *api.Gate // of policies
	http    httpapi.Interface
	turns   api.Turns // of strangers
}

// method runs one call.
type method func(ctx context.Context, c call) (any, error)

// call is one request with what the door knows about it.
type call struct {
	request
	bearer string       // Authorization header
	wait   api.Finality // how final an answer has to be; empty: attested, with a proof if the kind is binding
	batch  bool
	proven func() // ends an unauthenticated client's turn, once the rest is cheap or only waits
}

// New makes the handler; it errs when two machines claim one method name.
func New(cfg Config) (*Handler, error) {
	cfg.MaxPolls, cfg.MaxPollsAll, cfg.MaxPollsEach = cmp.Or(cfg.MaxPolls, maxPolls), cmp.Or(cfg.MaxPollsAll, maxPolls/2), cmp.Or(cfg.MaxPollsEach, maxPollsEach)
	cfg.Timeout = cmp.Or(cfg.Timeout, callTime)
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	h := &Handler{cfg: cfg, polls: api.NewGate("long polls", cfg.MaxPolls, cfg.MaxPollsAll, cfg.MaxPollsEach), http: httpapi.New(httpapi.RPC, cfg.Log).WithMemory(cfg.Memory)}
	h.checks = api.NewGate("checks of policies", maxChecks, maxChecksAll, maxChecksEach)
	return h, h.register()
}

// Polls is how many long polls are waiting.
func (h *Handler) Polls() int { return h.polls.Open() }

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	wait, body, err := h.read(w, r)
	if err != nil {
		h.refuse(w, err)
		return
	}
	proven := func() {}
	if !api.Vouched(r.Context()) {
		done, err := h.takeTurn(r.Context(), len(body))
		if err != nil {
			h.refuse(w, err)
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
	share := h.account(r).Hold(w)
	defer share.Close()
	var out []response
	size := 0
	for _, one := range calls {
		answer := h.run(r.Context(), call{
			request: one, bearer: r.Header.Get("Authorization"), wait: wait, batch: batch, proven: proven,
		})
		h.tell(one.Method, answer.Error)
		if one.Notification {
			continue
		}
		tooMuch := size+len(answer.Result) > strangersAnswer && !api.Vouched(r.Context())
		if tooMuch || !share.Grow(int64(len(answer.Result))) {
			answer.Result, answer.Error = nil, fromRefusal(Unavailable, httpapi.NoRoom(len(answer.Result)))
		}
		size += len(answer.Result) // a refused result takes no room in the response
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
	proven() // whoever reads slowly keeps nobody waiting
	httpapi.WriteText(w, http.StatusOK, append(text, '\n'))
}

// takeTurn waits for an unauthenticated request's turn. A request that waits for a quarter of a
// call's time, or whose body the memory budget cannot hold, is refused: its client then knows
// that it had no effect.
func (h *Handler) takeTurn(ctx context.Context, size int) (done func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Timeout/4)
	defer cancel()
	share := h.http.Reserve(cancel)
	defer share.Close()
	if !share.Grow(int64(size)) {
		cancel()
	}
	if done, err = h.turns.Take(ctx, size); err != nil {
		return nil, machine.Refuse(api.CodeBusy, "send the same request again after data.wait_ms, or to another node", "too many requests are arriving at once").
			With("wait_ms", (h.cfg.Timeout / 4).Milliseconds())
	}
	return done, nil
}

// strangersAnswer bounds what those may read at once who have not said who they
// are, in bytes: more than every method for them answers.
const strangersAnswer = 4 << 20

// account is whom a request's memory is charged to. Signatures are inside the body, so it
// is the address of a connection that has carried a good one before.
func (h *Handler) account(r *http.Request) httpapi.Interface {
	if !api.Vouched(r.Context()) {
		return h.http
	}
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	return h.http.For(host, r.RemoteAddr)
}

func (h *Handler) read(w http.ResponseWriter, r *http.Request) (wait api.Finality, body []byte, err error) {
	if r.Method != http.MethodPost {
		return "", nil, httpapi.WrongMethod(w, r, http.MethodPost)
	}
	if wait, err = api.ParseFinality(r.URL.Query().Get("wait"), ""); err == nil {
		body, err = h.account(r).ReadJSON(w, r, canon.MaxBytes)
	}
	return wait, body, err
}

// refuse answers a request whose calls were not read.
func (h *Handler) refuse(w http.ResponseWriter, err error) {
	status, refusal := h.http.Refusing(w, err)
	number := InvalidRequest
	switch status {
	case http.StatusRequestEntityTooLarge:
		number = ParseError
	case http.StatusServiceUnavailable:
		number = Unavailable
	}
	h.fail(w, status, fromRefusal(number, refusal))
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
	if c.wait == api.Ordered {
		ctx = api.WithFinality(ctx, c.wait)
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
	_, refusal := h.http.Explain(fmt.Errorf("%s: %w", c.Method, err))
	return fromRefusal(numberOf(refusal), refusal)
}

// wireError carries an error that already has its number.
type wireError struct{ *rpcError }

func (e *wireError) Error() string { return e.Data.Code + ": " + e.Message }

func (h *Handler) fail(w http.ResponseWriter, status int, e *rpcError) {
	h.cfg.OnCall("", e.Data.Code)
	httpapi.WriteText(w, status, append(response{ID: null, Error: e}.append(nil), '\n'))
}

// encode is json.Marshal without the escaping meant for HTML: texts reach the
// reader as they were written. What is JSON already stays as it is: going
// through a large answer again is the dearest thing that a stranger can ask for.
func encode(v any) (json.RawMessage, error) {
	if text, ok := v.(json.RawMessage); ok && len(text) > 0 {
		return text, nil
	}
	return plainjson.Marshal(v)
}
