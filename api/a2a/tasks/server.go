package tasks

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"mime"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/canon"
)

// Config is what a server needs. Zero durations and limits take the defaults.
type Config struct {
	Agent Agent
	Log   *slog.Logger
	// OnCall hears of each call: its operation, and the code of its refusal or "".
	OnCall func(method, code string)
	// PushDir keeps push configurations across restarts; empty: memory only.
	PushDir string
	// PushPolicy says where notifications may go besides public https addresses.
	PushPolicy outbound.Policy

	MaxEach   int           // open calls of one caller, and active push configurations; 64 each
	Memory    int64         // bytes of answers that wait or are leaving, 256 MiB; the oldest make room
	Heartbeat time.Duration // between the comments of an idle stream, 15 s
	MaxBlock  time.Duration // after which a blocking send answers with the task as it is, 4 min
	Retry     time.Duration // after a notification's first failure, 1 s; it doubles ten times
}

const (
	maxOpen   = 1024             // calls, and active push configurations; half for one operator
	agentTime = 20 * time.Second // for one call to the agent
)

// Server is the http.Handler of the three bindings.
type Server struct {
	cfg     Config
	ctx     context.Context
	bodies  *api.Budget
	answers *api.Budget
	calls   *api.Gate
	reading *api.Gate // requests that are being read and decoded
	push    *notifier
}

// New starts a server, which resumes the notifications kept in PushDir. Waiting
// calls and notifications end with ctx; then call [Server.Wait].
func New(ctx context.Context, cfg Config) (*Server, error) {
	cfg.MaxEach = cmp.Or(cfg.MaxEach, 64)
	cfg.Memory = cmp.Or(cfg.Memory, 256<<20)
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, 15*time.Second)
	cfg.MaxBlock = cmp.Or(cfg.MaxBlock, 4*time.Minute)
	cfg.Retry = cmp.Or(cfg.Retry, time.Second)
	cfg.PushPolicy.Secure = true
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	s := &Server{cfg: cfg, ctx: ctx, bodies: api.NewBudget(64 << 20), answers: api.NewBudget(cfg.Memory), calls: api.NewGate("A2A calls", maxOpen, maxOpen/2, cfg.MaxEach)}
	s.reading = api.NewGate("A2A requests", maxOpen, maxOpen/2, cfg.MaxEach)
	s.push = newNotifier(s)
	return s, s.push.resume()
}

// Wait returns once the server's context has ended and no notification is under way.
func (s *Server) Wait() {
	<-s.ctx.Done()
	s.push.wait()
}

// call is one request being served.
type call struct {
	*Server
	*request
	w       http.ResponseWriter
	r       *http.Request
	binding binding
	who     Caller
	events  *api.Push // once a stream has begun
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := &call{Server: s, request: &request{}, w: w, r: r, binding: bindingOf(r.URL.Path)}
	code := ""
	if err := c.serve(); err != nil {
		e := s.classify(err)
		code = e.Code
		if e.Class == unauthenticated {
			w.Header().Set("WWW-Authenticate", "Bearer")
		}
		// The server reads on where a body has not arrived yet.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(api.ExchangeTime))
		c.write(c.binding.failure(e))
	}
	s.cfg.OnCall(c.op, code)
}

func (c *call) serve() (err error) {
	if c.who, err = c.authenticate(); err != nil {
		return err
	}
	api.Vouch(c.r.Context())
	if err := c.read(); err != nil {
		return err
	}
	leave, err := c.calls.Enter(c.who.ID, c.who.Operator)
	if err != nil {
		return err
	}
	defer leave()
	ctx, cancel := context.WithTimeout(c.r.Context(), agentTime)
	defer cancel()
	answer, err := operations[c.op](c, ctx)
	if err == nil && c.events == nil {
		c.write(http.StatusOK, c.binding.result(answer, true))
	}
	return err
}

func (c *call) authenticate() (Caller, error) {
	ctx, cancel := context.WithTimeout(c.r.Context(), agentTime)
	defer cancel()
	who, err := c.cfg.Agent.Authenticate(ctx, c.r.Header.Get("Authorization"))
	if err == nil {
		return who, nil
	}
	e := c.classify(err)
	if !e.transient() {
		e = &Error{unauthenticated, e.Refusal}
	}
	return Caller{}, e
}

func (c *call) read() error {
	leave, err := c.reading.Enter(c.who.ID, c.who.Operator)
	if err != nil {
		return err
	}
	defer leave()
	body, _, refusal := c.bodies.ReadBody(c.w, c.r, canon.MaxBytes)
	if refusal == nil {
		refusal = api.CheckShape(body)
	}
	if refusal != nil {
		return refusal
	}
	if typ, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); len(body) > 0 && typ != jsonType && typ != "application/a2a+json" {
		return BadMediaType.Refuse("unsupported_media_type", "send Content-Type: application/json", "the body is not declared as JSON")
	}
	q, err := c.binding.read(c.r, body)
	if err != nil {
		return err
	}
	c.request = q
	return q.check()
}

// write sends the answer, or one event of a stream. It reports whether the client took it.
func (c *call) write(status int, v any) bool {
	text, conn := marshal(v), http.NewResponseController(c.w) // not every writer has deadlines; a real connection has
	share := c.answers.Open(func() { _ = conn.SetWriteDeadline(time.Now()) })
	defer share.Close()
	share.Grow(int64(len(text)))
	if c.events != nil {
		return c.events.Write(fmt.Appendf(nil, "data: %s\n\n", text)) == nil
	}
	_ = conn.SetWriteDeadline(time.Now().Add(api.ExchangeTime))
	c.w.Header().Set("Content-Type", jsonType)
	c.w.Header().Set("Cache-Control", "no-store")
	c.w.Header().Set("X-Content-Type-Options", "nosniff")
	c.w.WriteHeader(status)
	_, err := c.w.Write(append(text, '\n'))
	return err == nil
}
