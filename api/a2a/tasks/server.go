package tasks

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
)

// Config is what a server needs. Zero durations and limits take the defaults.
type Config struct {
	Agent Agent
	// Extension serves the callers that it claims; it may be nil.
	Extension *Extension
	Log       *slog.Logger
	// OnCall hears of each call: its operation, and the code of its refusal or "".
	OnCall func(method, code string)
	// PushDir keeps push configurations across restarts; empty: memory only.
	PushDir string
	// PushPolicy says where notifications may go besides public https addresses.
	PushPolicy outbound.Policy

	MaxEach   int           // open calls of one caller, and active push configurations; 64 each
	Memory    int64         // bytes of a budget of its own for answers that wait; 0: the node's
	Heartbeat time.Duration // between the comments of an idle stream, 5 s
	MaxBlock  time.Duration // after which a blocking send answers with the task as it is, 4 min
	Retry     time.Duration // after a notification's first failure, 1 s; it doubles ten times
}

const (
	maxOpen   = 1024             // calls, and active push configurations; half for one operator
	maxEach   = 64               // of one caller, by default
	agentTime = 20 * time.Second // for one call to the agent
)

// Server is the http.Handler of the three bindings.
type Server struct {
	cfg           Config
	ctx           context.Context
	http          httpapi.Interface
	waiting       httpapi.Interface // for the tasks of blocking sends
	own, extended skill
	push          *notifier
}

// skill is an agent with its own slots, so that callers who wait for one do not shut out the other's.
type skill struct {
	agent     Agent
	extension *Extension
	calls     *api.Gate
	reading   *api.Gate // requests that are being read and decoded
}

func newSkill(agent Agent, x *Extension, each int) skill {
	return skill{agent, x, api.NewGate("A2A calls", maxOpen, maxOpen/2, each), api.NewGate("A2A requests", maxOpen, maxOpen/2, each)}
}

// New starts a server, which resumes the notifications kept in PushDir. Waiting
// calls and notifications end with ctx; then call [Server.Wait].
func New(ctx context.Context, cfg Config) (*Server, error) {
	cfg.MaxEach = cmp.Or(cfg.MaxEach, maxEach)
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, httpapi.Heartbeat)
	cfg.MaxBlock = cmp.Or(cfg.MaxBlock, 4*time.Minute)
	cfg.Retry = cmp.Or(cfg.Retry, time.Second)
	cfg.PushPolicy.Secure = true
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	s := &Server{cfg: cfg, ctx: ctx, http: httpapi.New(httpapi.A2A, cfg.Log), own: newSkill(cfg.Agent, nil, cfg.MaxEach)}
	s.waiting = s.http.WithMemory(cfg.Memory)
	if x := cfg.Extension; x != nil {
		s.extended = newSkill(x.Agent, x, maxOpen/4)
	}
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
	skill
	w       http.ResponseWriter
	r       *http.Request
	binding binding
	who     Caller
	arrived bool            // the body has been read
	events  *httpapi.Stream // once a stream has begun
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := &call{Server: s, request: &request{}, skill: s.own, w: w, r: r, binding: bindingOf(r.URL.Path)}
	if s.cfg.Extension.claims(r) {
		c.skill = s.extended
	}
	code := ""
	if err := c.serve(); err != nil {
		code = c.refuse(err)
	}
	if c.extension == nil {
		s.cfg.OnCall(c.op, code)
	} else if code != "" && c.extension.OnRefusal != nil {
		c.extension.OnRefusal(code)
	}
}

// refuse answers with an error, and returns its code.
func (c *call) refuse(err error) string {
	if _, isRPC := c.binding.(*jsonRPC); isRPC && c.extension != nil && !c.arrived {
		return httpapi.New(httpapi.Coalitions, c.cfg.Log).Refuse(c.w, err)
	}
	e := c.classify(err)
	status, body := c.binding.failure(e)
	if c.events != nil {
		c.emit(body)
		return e.Code
	}
	httpapi.SetHeaders(c.w, status, e.Refusal)
	httpapi.WriteText(c.w, status, append(marshal(body), '\n'))
	return e.Code
}

func (c *call) serve() (err error) {
	if c.who, err = c.authenticate(); err != nil {
		return err
	}
	api.Vouch(c.r.Context())
	if c.who.Activated = c.extension != nil && c.extension.activatedBy(c.r); c.who.Activated {
		c.w.Header().Set(extensionsHeader, c.extension.URI)
	}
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
		err = c.account().Write(c.w, http.StatusOK, c.binding.result(answer, true))
	}
	return err
}

func (c *call) authenticate() (Caller, error) {
	ctx, cancel := context.WithTimeout(c.r.Context(), agentTime)
	defer cancel()
	who, err := c.agent.Authenticate(ctx, c.r.Header.Get("Authorization"))
	return who, httpapi.BadToken(err)
}

func (c *call) read() error {
	leave, err := c.reading.Enter(c.who.ID, c.who.Operator)
	if err != nil {
		return err
	}
	defer leave()
	body, err := c.account().ReadBody(c.w, c.r, canon.MaxBytes)
	if err == nil && len(body) > 0 {
		err = httpapi.DeclaresJSON(c.r, "application/a2a+json")
	}
	if err != nil {
		return err
	}
	c.arrived = true
	if _, isREST := c.binding.(rest); len(body) > 0 || !isREST {
		if err = checkBody(body); err != nil && c.extension != nil {
			err = checkBody(c.extension.around(body))
		}
	}
	if err != nil {
		return err
	}
	q, err := c.binding.read(c.r, body)
	if err != nil {
		return err
	}
	c.request = q
	return q.check(c.extension != nil)
}

// account is the account that the caller's requests and answers are charged to.
func (c *call) account() httpapi.Interface { return c.http.For(c.who.Operator, c.who.ID) }

// emit sends one event of a stream. It reports whether the client took it.
func (c *call) emit(v any) bool {
	return c.events.Write(fmt.Appendf(nil, "data: %s\n\n", marshal(v))) == nil
}
