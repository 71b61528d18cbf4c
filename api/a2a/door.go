package a2a

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// CodeUnauthenticated is the code of requests without a good token.
const CodeUnauthenticated = "unauthenticated"

// Config is what a door needs. Zero durations and limits take the defaults.
type Config struct {
	Host Host
	Log  *slog.Logger
	// Admin is the SHA-256 of the bearer token for /admin; zero: nobody has one.
	Admin [sha256.Size]byte
	Stop  <-chan struct{} // closed when the node stops, to end feeds; nil is never
	// Cardless redeems for who brings no card, and keeps their keys; nil: Host is asked.
	Cardless func(context.Context, Redemption) (Admission, error)
	// OnCall hears of each call, by its path, and the code of its refusal, or "".
	OnCall func(path, code string)

	Timeout   time.Duration // of one call to the host, 8 s
	Memory    int64         // bytes of a budget of its own for bodies and answers; 0: the node's
	MaxFeeds  int           // open at once, 1,024
	MaxEach   int           // feeds of one participant, 8
	Heartbeat time.Duration // between a feed's comments, 5 s
	Rotation  time.Duration // how long a feed lasts, 10 min
	Patience  time.Duration // a write slower than this ends a feed, 5 s
}

// The default limits on open feeds: at a node, and of one participant.
const maxFeeds, maxFeedsEach = 1024, 8

// Door serves the paths of this package.
type Door struct {
	cfg     Config
	http    httpapi.Interface
	turns   api.Turns // of strangers
	callers *api.Callers
	feeds   *api.Gate
}

// New makes a door.
func New(cfg Config) *Door {
	cfg.Timeout = cmp.Or(cfg.Timeout, 8*time.Second)
	cfg.MaxFeeds = cmp.Or(cfg.MaxFeeds, maxFeeds)
	cfg.MaxEach = cmp.Or(cfg.MaxEach, maxFeedsEach)
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, httpapi.Heartbeat)
	cfg.Rotation = cmp.Or(cfg.Rotation, 10*time.Minute)
	cfg.Patience = cmp.Or(cfg.Patience, 5*time.Second)
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	return &Door{cfg: cfg, http: httpapi.New(httpapi.Coalitions, cfg.Log).WithMemory(cfg.Memory), callers: api.NewCallers(), feeds: api.NewGate("feeds", cfg.MaxFeeds, (cfg.MaxFeeds+1)/2, cfg.MaxEach)}
}

// Feeds is how many feeds are open.
func (d *Door) Feeds() int { return d.feeds.Open() }

// Routes are the door's handlers by ServeMux pattern.
func (d *Door) Routes() map[string]http.Handler {
	server, _ := tasks.New(context.Background(), tasks.Config{Extension: d.Extension(), Log: d.cfg.Log}) // only a PushDir can fail
	return map[string]http.Handler{
		"GET /.well-known/agent-card.json":           &cardHandler{Door: d},
		"GET /.well-known/agent.json":                &cardHandler{Door: d, legacy: true},
		"GET /cards/{coalition}/{participant}":       http.HandlerFunc(d.hostedCard),
		exchangeRoute:                                server,
		"GET /v1/feed":                               http.HandlerFunc(d.feed),
		"POST /v1/feed":                              http.HandlerFunc(d.feed),
		"GET /v1/agent":                              http.HandlerFunc(d.followAgent),
		"POST /v1/agent":                             http.HandlerFunc(d.runAgent),
		"GET /v1/log":                                http.HandlerFunc(d.log),
		"GET /v1/skills":                             http.HandlerFunc(d.skills),
		"POST /v1/skills":                            http.HandlerFunc(d.skillsWith),
		"GET " + schemasPath:                         http.HandlerFunc(d.listSchemas),
		"GET " + schemasPath + "/{$}":                http.HandlerFunc(d.listSchemas),
		"GET " + schemasPath + "/{file}":             http.HandlerFunc(d.schema),
		"GET " + catalogPath:                         http.HandlerFunc(d.catalog),
		"POST /invitations/redeem":                   http.HandlerFunc(d.redeem),
		"GET /coalitions":                            http.HandlerFunc(d.listed),
		"POST /coalitions/{id}/knocks":               http.HandlerFunc(d.knock),
		"POST /coalitions/{id}/knocks/answer":        http.HandlerFunc(d.answered),
		"POST /admin/coalitions":                     operated(d, canon.MaxBytes, create),
		"GET /admin/coalitions":                      operated(d, 0, coalitions),
		"GET /admin/coalitions/{id}":                 operated(d, 0, coalitions),
		"GET /admin/coalitions/{id}/stubs":           d.Admin(d.stubs),
		"POST /admin/coalitions/{id}/plans":          operated(d, canon.MaxBytes, plan),
		"POST /admin/coalitions/{id}/invitations":    operated(d, canon.MaxBytes, invite),
		"POST /admin/coalitions/{id}/host-events":    operated(d, canon.MaxBytes, originate),
		"POST /admin/coalitions/{id}/model-calls":    operated(d, smallBody, modelCall),
		"POST /admin/coalitions/{id}/quarantine":     operated(d, smallBody, quarantine),
		"POST /admin/coalitions/{id}/admittance":     operated(d, smallBody, admittance),
		"POST /admin/coalitions/{id}/knocks/{knock}": operated(d, smallBody, respond),
	}
}

// caller reports whom a request speaks for; if nobody it has answered.
func (d *Door) caller(w http.ResponseWriter, r *http.Request) (Caller, bool) {
	who, err := d.authenticate(r.Context(), httpapi.Bearer(r))
	if err != nil {
		d.fail(w, r, err)
		return Caller{}, false
	}
	api.Vouch(r.Context())
	return who, true
}

func (d *Door) authenticate(ctx context.Context, token string) (Caller, error) {
	if token == "" {
		return Caller{}, machine.Refuse(CodeUnauthenticated, "send Authorization: Bearer and the token of your invitation", "the request has no bearer token")
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	who, err := d.cfg.Host.Authenticate(ctx, token)
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return Caller{}, machine.Refuse(CodeUnauthenticated, "redeem an invitation for a token", "the bearer token is not known here")
	}
	return who, err
}

// Admin lets only who has the operator's token through.
func (d *Door) Admin(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token := httpapi.Bearer(r)
		sum := sha256.Sum256([]byte(token))
		if token == "" || subtle.ConstantTimeCompare(sum[:], d.cfg.Admin[:]) != 1 {
			d.fail(w, r, machine.Refuse(CodeUnauthenticated, "send the token in admin.token of the node's data directory", "the bearer token is not the operator's"))
			return
		}
		api.Vouch(r.Context())
		next(w, r)
	})
}

// askHost answers with what the host says, if it is an H.
func askHost[H any](d *Door, w http.ResponseWriter, r *http.Request, f func(context.Context, H) (any, error)) {
	host, ok := d.cfg.Host.(H)
	if !ok {
		d.fail(w, r, machine.Refuse(CodeNotServed, "ask a node of the cluster", "this host does not serve %s", r.Pattern))
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), d.cfg.Timeout)
	defer cancel()
	answer, err := f(ctx, host)
	d.answer(w, r, answer, err)
}

// operated is an operator's route. f gets the body, of at most so many bytes; with 0 there is none.
func operated[H, B any](d *Door, most int64, f func(ctx context.Context, host H, r *http.Request, body B) (any, error)) http.Handler {
	return d.Admin(func(w http.ResponseWriter, r *http.Request) {
		var body B
		if most > 0 {
			text, err := d.http.For("operator", "").ReadJSON(w, r, most)
			if err == nil {
				err = read(text, &body)
			}
			if err != nil {
				d.fail(w, r, err)
				return
			}
		}
		askHost(d, w, r, func(ctx context.Context, host H) (any, error) { return f(ctx, host, r, body) })
	})
}

// writeWithin bounds how long an answer may take to leave. Not every writer has
// deadlines; a real connection has.
func writeWithin(w http.ResponseWriter, d time.Duration) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(d))
}

// answer writes what a call has led to.
func (d *Door) answer(w http.ResponseWriter, r *http.Request, v any, err error) {
	d.cfg.OnCall(r.Pattern, d.http.Respond(w, v, asRefusal(err)))
}

// fail answers with an error of the host or of this door.
func (d *Door) fail(w http.ResponseWriter, r *http.Request, err error) { d.answer(w, r, nil, err) }

// shown is what a client hears of an error.
func (d *Door) shown(err error) *machine.Refusal {
	_, refusal := d.http.Explain(asRefusal(err))
	return refusal
}

// asRefusal gives an error of the Coalition Protocol the form of all others.
func asRefusal(err error) error {
	if r, ok := errors.AsType[*coalition.Refusal](err); ok {
		return machine.Refuse(string(r.Code), "look the code up in Coalition Protocol v0.1, Errors", "%s", r.Detail.Message)
	}
	return err
}

// read decodes a body strictly.
func read(body []byte, v any) error {
	if err := canon.Decode(body, v); err != nil {
		return machine.Refuse(machine.CodeMalformed, "send the members that the protocol's documentation lists", "the body is refused: %s", canon.Detail(err))
	}
	return nil
}
