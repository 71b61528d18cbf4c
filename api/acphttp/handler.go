// Package acphttp serves the wire objects of ACP (§12) over HTTP, as docs/reference/acp.md
// specifies. It turns each object into an action of the machine in package acp, signed
// with the caller's hosted key. The machine decides, and says what the caller may read.
package acphttp

import (
	"context"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// Path is the base of the binding at a node.
const Path = "/acp/v1"

const (
	maxRequests = 1024 // at once at a node; half of them for one operator's principals
	maxEach     = 32   // at once for one principal
	requestTime = 30 * time.Second
)

// Config is what the binding needs of its node. All fields are required.
type Config struct {
	Cluster  string // genesis hash
	Backend  api.Backend
	Identify func(ctx context.Context, authorization string) (hosted.Caller, error)
	// Attested waits until the voters have signed all that this node has applied.
	Attested func(context.Context) error
	// OnCall hears of each request: its route, "" if there is none, and the code of its refusal or "".
	OnCall func(route, code string)
	Log    *slog.Logger
}

type handler struct {
	Config
	requests *api.Gate
	http     httpapi.Interface
}

// request is one call, with its authenticated caller and its body.
type request struct {
	*http.Request
	http    httpapi.Interface
	who     hosted.Caller
	body    []byte
	headers http.Header // of the answer
}

// methods are what a resource does, by HTTP method. A result is answered as JSON.
type methods map[string]func(*request) (any, error)

// New makes the handler of everything below [Path]. It belongs behind package door,
// which checks Host and Origin.
func New(cfg Config) http.Handler {
	h := &handler{Config: cfg, requests: api.NewGate("ACP requests", maxRequests, maxRequests/2, maxEach), http: httpapi.New(httpapi.ACP, cfg.Log)}
	mux := http.NewServeMux()
	for path, m := range map[string]methods{
		"/":                          nil,
		"/schemas":                   {"GET": listSchemas},
		"/schemas/{name}":            {"GET": getSchema},
		"/participant":               {"GET": participant},
		"/proposals":                 {"GET": h.list, "POST": h.submit},
		"/proposals/{id}":            {"GET": h.get},
		"/proposals/{id}/responses":  {"POST": h.update(string(acp.KindRespond), responseBody)},
		"/proposals/{id}/escalation": {"POST": h.update(string(acp.KindEscalate), escalationBody)},
		"/proposals/{id}/resolution": {"POST": h.update(string(acp.KindResolve), resolutionBody)},
		"/proposals/{id}/decisions":  {"GET": h.decisions},
		"/proposals/{id}/audit":      {"GET": h.audit},
	} {
		mux.Handle(Path+path, h.resource(m, strings.HasPrefix(path, "/schemas")))
	}
	return mux
}

func (h *handler) resource(m methods, public bool) http.HandlerFunc {
	allowed := strings.Join(slices.Sorted(maps.Keys(m)), ", ")
	return func(w http.ResponseWriter, plain *http.Request) {
		ctx, cancel := context.WithTimeout(plain.Context(), requestTime)
		defer cancel()
		r := &request{Request: plain.WithContext(ctx), http: h.http, headers: w.Header()}
		route, code := r.Method+" "+r.Pattern, ""
		var err error
		switch operation := m[r.Method]; {
		case m == nil:
			route, err = "", machine.Refuse(machine.CodeNotFound, "use "+Path+"/proposals or "+Path+"/schemas", "there is no resource %.100q", r.URL.Path)
		case operation == nil:
			route, err = "", httpapi.WrongMethod(w, plain, allowed)
		case public:
			err = h.run(w, r, operation)
		default:
			err = h.runAuthenticated(w, r, operation)
		}
		if err != nil {
			code = r.refuse(w, err)
		}
		h.OnCall(route, code)
	}
}

// runAuthenticated reads no body before it knows the caller.
func (h *handler) runAuthenticated(w http.ResponseWriter, r *request, operation func(*request) (any, error)) (err error) {
	if r.who, err = h.Identify(r.Context(), r.Header.Get("Authorization")); err != nil {
		return unauthenticated(err)
	}
	api.Vouch(r.Context())
	r.http = h.http.For(r.who.Operator, r.who.ID)
	leave, err := h.requests.Enter(r.who.ID, r.who.Operator)
	if err != nil {
		return err
	}
	defer leave()
	if r.Method == http.MethodPost {
		if r.who.Key == nil {
			return machine.Refuse(machine.CodeNotAuthorized, "use a token from `deliberd token issue`, or send a signed action to /rpc", "a reader's token does not let the node sign")
		}
		if r.who.Asks {
			return machine.Refuse(machine.CodeNotAuthorized, "act over MCP or with the command line, or use a token issued without --ask", "this token asks before it signs, and ACP over HTTP cannot ask")
		}
		if r.body, err = r.http.ReadBody(w, r.Request, canon.MaxBytes); err != nil {
			return err
		}
	}
	return h.run(w, r, operation)
}

func (h *handler) run(w http.ResponseWriter, r *request, operation func(*request) (any, error)) error {
	result, err := operation(r)
	if err != nil {
		return err
	}
	if r.Method == http.MethodPost {
		return r.http.Write(w, http.StatusCreated, result)
	}
	return r.http.Write(w, http.StatusOK, result)
}

// versioned is an object of the binding with one member besides schema_version.
func versioned(name string, value any) map[string]any {
	return map[string]any{"schema_version": acp.SchemaVersion, name: value}
}
