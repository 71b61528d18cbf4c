package a2a

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"log/slog"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/a2aproject/a2a-go/v2/a2asrv"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/canon"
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
	Memory    int64         // bytes of all bodies that are arriving, 64 MiB
	MaxFeeds  int           // open at once, 1,024
	MaxEach   int           // feeds of one participant, 8
	Heartbeat time.Duration // between a feed's comments, 15 s
	Rotation  time.Duration // how long a feed lasts, 10 min
	Patience  time.Duration // a write slower than this ends a feed, 5 s
}

// Door serves the paths of this package.
type Door struct {
	cfg     Config
	rpc     http.Handler
	memory  *api.Budget
	turns   api.Turns // of strangers
	callers *api.Callers
	feeds   *api.Gate
}

// New makes a door.
func New(cfg Config) *Door {
	cfg.Timeout = cmp.Or(cfg.Timeout, 8*time.Second)
	cfg.Memory = cmp.Or(cfg.Memory, 64<<20)
	cfg.MaxFeeds = cmp.Or(cfg.MaxFeeds, 1024)
	cfg.MaxEach = cmp.Or(cfg.MaxEach, 8)
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, 15*time.Second)
	cfg.Rotation = cmp.Or(cfg.Rotation, 10*time.Minute)
	cfg.Patience = cmp.Or(cfg.Patience, 5*time.Second)
	if cfg.OnCall == nil {
		cfg.OnCall = func(string, string) {}
	}
	d := &Door{cfg: cfg, memory: api.NewBudget(cfg.Memory), callers: api.NewCallers(), feeds: api.NewGate("feeds", cfg.MaxFeeds, (cfg.MaxFeeds+1)/2, cfg.MaxEach)}
	d.rpc = a2asrv.NewJSONRPCHandler(messages{d})
	return d
}

// Feeds is how many feeds are open.
func (d *Door) Feeds() int { return d.feeds.Open() }

// Routes are the door's handlers by ServeMux pattern.
func (d *Door) Routes() map[string]http.Handler {
	return map[string]http.Handler{
		"GET /.well-known/agent-card.json":           &cardHandler{Door: d},
		"GET /.well-known/agent.json":                &cardHandler{Door: d, legacy: true},
		"POST /a2a":                                  http.HandlerFunc(d.exchange),
		"GET /v1/feed":                               http.HandlerFunc(d.feed),
		"GET /v1/log":                                http.HandlerFunc(d.log),
		"POST /invitations/redeem":                   http.HandlerFunc(d.redeem),
		"GET /coalitions":                            http.HandlerFunc(d.listed),
		"POST /coalitions/{id}/knocks":               http.HandlerFunc(d.knock),
		"POST /coalitions/{id}/knocks/answer":        http.HandlerFunc(d.answered),
		"POST /admin/coalitions":                     d.Admin(d.create),
		"GET /admin/coalitions":                      d.Admin(d.coalitions),
		"GET /admin/coalitions/{id}":                 d.Admin(d.coalitions),
		"POST /admin/coalitions/{id}/plans":          d.Admin(d.plan),
		"POST /admin/coalitions/{id}/invitations":    d.Admin(d.invite),
		"POST /admin/coalitions/{id}/host-events":    d.Admin(d.originate),
		"POST /admin/coalitions/{id}/admittance":     d.Admin(d.admittance),
		"POST /admin/coalitions/{id}/knocks/{knock}": d.Admin(d.respond),
	}
}

// bearer is the token of a request; "" where there is none.
func bearer(r *http.Request) string {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

// caller reports whom a request speaks for; if nobody it has answered.
func (d *Door) caller(w http.ResponseWriter, r *http.Request) (Caller, bool) {
	who, err := d.authenticate(r.Context(), bearer(r))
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
		token := bearer(r)
		sum := sha256.Sum256([]byte(token))
		if token == "" || subtle.ConstantTimeCompare(sum[:], d.cfg.Admin[:]) != 1 {
			d.fail(w, r, machine.Refuse(CodeUnauthenticated, "send the token in admin.token of the node's data folder", "the bearer token is not the operator's"))
			return
		}
		api.Vouch(r.Context())
		next(w, r)
	})
}

// body reports whether there is a whole JSON body; if not it has answered.
func (d *Door) body(w http.ResponseWriter, r *http.Request, most int64) ([]byte, bool) {
	if typ, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || typ != "application/json" {
		d.refuse(w, r, http.StatusUnsupportedMediaType, machine.Refuse("unsupported_media_type", "send Content-Type: application/json", "the body is not declared as application/json"))
		return nil, false
	}
	body, status, refusal := d.memory.ReadBody(w, r, most)
	if refusal != nil {
		d.refuse(w, r, status, refusal)
		return nil, false
	}
	return body, true
}

// writeWithin bounds how long an answer may take to leave. Not every writer has
// deadlines; a real connection has.
func writeWithin(w http.ResponseWriter, d time.Duration) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(d))
}

// answer writes what a call has led to.
func (d *Door) answer(w http.ResponseWriter, r *http.Request, v any, err error) {
	if err != nil {
		d.fail(w, r, err)
		return
	}
	d.cfg.OnCall(r.Pattern, "")
	writeWithin(w, api.ExchangeTime)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(v) // the client is gone: nobody to tell
}

// fail answers with an error of the host or of this door.
func (d *Door) fail(w http.ResponseWriter, r *http.Request, err error) {
	refusal := d.shown(r.Pattern, err)
	status := http.StatusBadRequest
	switch code := refusal.Code; {
	case code == CodeUnauthenticated:
		status = http.StatusUnauthorized
		w.Header().Set("WWW-Authenticate", "Bearer")
	case code == machine.CodeNotFound:
		status = http.StatusNotFound
	case code == machine.CodeMalformed, code == string(coalition.SchemaInvalid):
		status = http.StatusUnprocessableEntity
	case code == machine.CodeOverQuota:
		status = http.StatusTooManyRequests
	case code == api.CodeInternal:
		status = http.StatusInternalServerError
	case code == CodeNotServed:
		status = http.StatusNotImplemented
	case api.Unavailable(code):
		status = http.StatusServiceUnavailable
	}
	d.refuse(w, r, status, refusal)
}

func (d *Door) refuse(w http.ResponseWriter, r *http.Request, status int, refusal *machine.Refusal) {
	d.cfg.OnCall(r.Pattern, refusal.Code)
	// The server reads on where a body has not arrived yet.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(api.ExchangeTime))
	writeWithin(w, api.ExchangeTime)
	api.WriteRefusal(w, status, refusal)
}

// shown is what a client hears of an error. Texts of unexpected ones stay in the log.
func (d *Door) shown(path string, err error) *machine.Refusal {
	if r, ok := machine.IsRefusal(err); ok {
		return r
	}
	var r *coalition.Refusal
	switch {
	case errors.As(err, &r):
		return machine.Refuse(string(r.Code), "look the code up in Coalition Protocol v0.1, Errors", "%s", r.Detail.Message)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return machine.Refuse(api.CodeTimeout, "send the same again: an envelope keeps its event_id and counts once", "the node did not answer in time")
	}
	d.cfg.Log.Error("coalition call failed", "path", path, "err", err)
	return machine.Refuse(api.CodeInternal, "look into the node's log, or try another node", "the node could not carry this out")
}

// read decodes a body strictly.
func read(body []byte, v any) error {
	if err := canon.Decode(body, v); err != nil {
		return machine.Refuse(machine.CodeMalformed, "send the members that the protocol's documentation lists", "the body is refused: %s", canon.Detail(err))
	}
	return nil
}
