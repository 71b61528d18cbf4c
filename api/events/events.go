package events

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a handler needs. Zero durations and limits take the defaults.
type Config struct {
	Backend api.Backend
	Tokens  token.Verifier
	Log     *slog.Logger

	Heartbeat  time.Duration   // between comments, 5 s
	Patience   time.Duration   // a write slower than this cuts the reader off, 5 s; at twice that the connection is reset
	MaxStreams int             // open at once at this door, 1,024
	MaxAll     int             // of an operator with all that it answers for, 512
	MaxEach    int             // of one principal, 16
	Stop       <-chan struct{} // closed when the node stops; nil is never
	// OnCall hears of each request whether it opened a stream, code "", or why not.
	OnCall func(code string)
}

// The default limits on open streams: at a node, and of one principal.
const maxStreams, maxEach = 1024, 16

// Handler serves GET /events.
type Handler struct {
	cfg  Config
	gate *api.Gate
	http httpapi.Interface
}

// New makes the handler.
func New(cfg Config) *Handler {
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, httpapi.Heartbeat)
	cfg.Patience = cmp.Or(cfg.Patience, 5*time.Second)
	cfg.MaxStreams, cfg.MaxAll, cfg.MaxEach = cmp.Or(cfg.MaxStreams, maxStreams), cmp.Or(cfg.MaxAll, maxStreams/2), cmp.Or(cfg.MaxEach, maxEach)
	if cfg.OnCall == nil {
		cfg.OnCall = func(string) {}
	}
	return &Handler{cfg: cfg, gate: api.NewGate("event streams", cfg.MaxStreams, cfg.MaxAll, cfg.MaxEach), http: httpapi.New(httpapi.Events, cfg.Log)}
}

// Open is how many streams are open.
func (h *Handler) Open() int { return h.gate.Open() }

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if err := h.serve(w, r); err != nil {
		h.cfg.OnCall(h.http.Refuse(w, err))
	}
}

// serve writes a stream, or returns why it cannot begin.
func (h *Handler) serve(w http.ResponseWriter, r *http.Request) error {
	if r.Method != http.MethodGet {
		return httpapi.WrongMethod(w, r, http.MethodGet)
	}
	principal, err := h.cfg.Tokens.Reader(r.Context(), r.Header.Get("Authorization"))
	if err != nil {
		return httpapi.BadToken(err)
	}
	api.Vouch(r.Context())
	q, err := h.readQuery(r)
	if err != nil {
		return err
	}
	operator, err := h.cfg.Backend.Operator(r.Context(), principal)
	if err != nil {
		return err
	}
	leave, err := h.gate.Enter(principal, operator)
	if err != nil {
		return err
	}
	defer leave()

	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	stream, err := h.subscribe(ctx, principal, q)
	if err != nil {
		return err
	}
	defer stream.Close()
	h.cfg.OnCall("")
	go api.CancelOn(ctx, h.cfg.Stop, cancel)
	f := follower{h: h, out: h.http.For(operator, principal).Stream(w, h.cfg.Patience), at: q.since, bearer: r.Header.Get("Authorization"), pulse: q.pulse}
	f.follow(ctx, stream, func(rec api.Record) bool {
		return rec.Type == api.Revoked || (!q.mine || rec.Concerns(principal)) && (q.subject == "" || rec.Subject == q.subject)
	})
	return nil
}

// resumer is a backend that continues an ordered stream from a record's cursor.
type resumer interface {
	Resume(ctx context.Context, reader, cursor string) (api.Stream, error)
}

func (h *Handler) subscribe(ctx context.Context, principal string, q query) (api.Stream, error) {
	if backend, ok := h.cfg.Backend.(resumer); ok && q.cursor != "" {
		return backend.Resume(ctx, principal, q.cursor)
	}
	return h.cfg.Backend.Subscribe(ctx, principal, q.since, q.wait)
}

type query struct {
	since   uint64
	cursor  string // of an ordered stream that resumes after since
	mine    bool
	subject string // empty: of everything
	wait    api.Finality
	pulse   bool // events of PULSE instead of records
}

func (h *Handler) readQuery(r *http.Request) (query, error) {
	values := r.URL.Query()
	var q query
	for name, v := range values {
		if len(v) != 1 || name != "since" && name != "for" && name != "subject" && name != "wait" && name != "form" {
			return q, machine.Refuse(machine.CodeMalformed, "use since=N, for=me, subject=ID, wait=ordered and form=pulse, each once", "the query parameter %q is unknown or repeated", name)
		}
	}
	q.subject = values.Get("subject")
	wait, err := api.ParseFinality(values.Get("wait"), "")
	if err != nil {
		return q, err
	}
	q.wait = wait
	switch values.Get("for") {
	case "me":
		q.mine = true
	case "":
	default:
		return q, machine.Refuse(machine.CodeMalformed, "use for=me, or leave it out to follow everything", "the parameter for is %q", values.Get("for"))
	}
	switch values.Get("form") {
	case "pulse":
		q.pulse = true
	case "":
	default:
		return q, machine.Refuse(machine.CodeMalformed, "use form=pulse, or leave it out to get records of the decision log", "the parameter form is %.40q", values.Get("form"))
	}
	text := r.Header.Get("Last-Event-ID")
	if text == "" {
		text = values.Get("since")
	}
	if text == "" {
		st, err := h.cfg.Backend.Status(r.Context())
		q.since = st.Since()
		return q, err
	}
	if leaf, _, ok := strings.Cut(text, "."); ok && q.wait == api.Ordered {
		q.cursor, text = text, leaf
	}
	since, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return q, machine.Refuse(machine.CodeMalformed, "use the id of the last event seen", "the place to resume from, %.40q, is not a leaf number", text)
	}
	q.since = since
	return q, nil
}

// follower writes one stream.
type follower struct {
	h      *Handler
	out    *httpapi.Stream
	at     uint64 // last leaf seen
	bearer string // its token: the stream ends with it, and with the key behind it
	pulse  bool
}

func (f *follower) follow(ctx context.Context, stream api.Stream, wanted func(api.Record) bool) {
	if !f.write(fmt.Appendf(nil, "retry: 1000\nid: %d\n\n", f.at)) {
		return
	}
	beat := time.Now().Add(f.h.cfg.Heartbeat)
	for {
		within, cancel := context.WithDeadline(ctx, beat)
		rec, err := stream.Next(within)
		cancel()
		switch {
		case err == nil:
			told := wanted(rec)
			if told || rec.Cursor == "" { // a reader must not resume behind a leaf that it cannot check
				f.at = rec.Index
			}
			if told && !f.tell(rec) {
				return
			}
			if time.Now().Before(beat) {
				continue
			}
		case ctx.Err() != nil:
			f.cut(machine.Refuse(api.CodeStopping, "reconnect, here or at another node", "the node is stopping"))
			return
		case !errors.Is(err, context.DeadlineExceeded):
			f.end(err)
			return
		}
		if _, err := f.h.cfg.Tokens.Reader(ctx, f.bearer); err != nil {
			f.end(err)
			return
		}
		if !f.write(fmt.Appendf(nil, ": heartbeat\nid: %d\n\n", f.at)) {
			return
		}
		beat = time.Now().Add(f.h.cfg.Heartbeat)
	}
}

// tell sends a record in the stream's form, if it has one, and reports whether the
// stream goes on.
func (f *follower) tell(rec api.Record) bool {
	typ, data := rec.Type, any(rec)
	if f.pulse && rec.Type != api.Revoked {
		e, err := f.h.cfg.Backend.Pulse(rec)
		if err != nil {
			f.end(err)
		}
		if err != nil || e == nil {
			return err == nil
		}
		typ, data = e.Type, e
	}
	return f.write(fmt.Appendf(nil, "id: %d\nevent: %s\ndata: %s\n\n", rec.Index, typ, canon.MustMarshal(data)))
}

// write sends one message and reports whether the stream goes on.
func (f *follower) write(text []byte) bool {
	err := f.out.Write(text)
	if errors.Is(err, api.ErrSlow) {
		f.cut(machine.Refuse(api.CodeSlowReader, "read faster, or follow less with for=me; resume with Last-Event-ID", "the reader took too long"))
	}
	return err == nil
}

// end tells why the backend ended the stream.
func (f *follower) end(err error) {
	_, refusal := f.h.http.Explain(err)
	f.cut(refusal)
}

// cut is the last message of a stream that the node ends.
func (f *follower) cut(r *machine.Refusal) {
	data, err := json.Marshal(struct {
		*machine.Refusal
		ResumeAfter uint64 `json:"resume_after"`
	}{r, f.at})
	if err != nil {
		return
	}
	_ = f.out.Write(fmt.Appendf(nil, "event: cut\ndata: %s\n\n", data)) // best effort: the connection ends anyway
}
