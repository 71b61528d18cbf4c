package coalitionstart

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// Who may draft and start Coalitions.
const (
	Off   = "off"   // nobody
	Local = "local" // clients on the node's machine, and the operator
	Admin = "admin" // the operator, and whoever holds a start code
)

const (
	maxBody   = 64 << 10
	maxCodes  = 1024
	codeLife  = 24 * time.Hour
	startTime = 30 * time.Second
)

// Config is what the routes need.
type Config struct {
	Access string // Off, Local or Admin; "" is Off
	Host   Host
	Packs  func(context.Context) ([]*pack.Definition, error)
	// Seat redeems an invitation for a hosted member and joins it in a role. It returns the viewer's token.
	Seat func(ctx context.Context, invitation, role string) (string, error)
	// Room runs the Coalitions that start here; nil: nobody does.
	Room Room
	// Operator lets only requests with the admin token through.
	Operator func(http.HandlerFunc) http.Handler
	OnCall   func(path, code string)
	Log      *slog.Logger
}

// Room is what runs a Coalition once it has started.
type Room interface {
	// Prepare may amend a plan, or refuse it.
	Prepare(p *Plan, ownerName string) error
	// Open takes over. If it fails, it cancels the Coalition.
	Open(ctx context.Context, d Draft, p Plan, s Started, ownerName string) error
}

type routes struct {
	Config
	http  httpapi.Interface
	codes *keyed.LRU[[sha256.Size]byte, time.Time] // unused start codes, by hash, and when they expire
}

// Routes serves POST /v1/genesis/draft and POST /v1/genesis/start.
func Routes(cfg Config) map[string]http.Handler {
	codes := keyed.NewLRU[[sha256.Size]byte, time.Time](maxCodes)
	g := &routes{cfg, httpapi.New(httpapi.Coalitions, cfg.Log), codes}
	return map[string]http.Handler{"POST /v1/genesis/draft": g.guard(g.draft, false), "POST /v1/genesis/start": g.guard(g.start, true)}
}

func startCode(r *http.Request) (hash [sha256.Size]byte, given bool) {
	scheme, code, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return sha256.Sum256([]byte(strings.TrimSpace(code))), strings.EqualFold(scheme, "Start")
}

func badCode() error {
	return machine.Refuse(httpapi.CodeUnauthenticated, "ask the operator for a new draft", "the start code is unknown at this node, used or expired")
}

func (g *routes) guard(do func(*http.Request, []byte) (any, error), takesCode bool) http.HandlerFunc {
	serve := func(w http.ResponseWriter, r *http.Request) {
		var result any
		body, err := g.http.ReadJSON(w, r, maxBody)
		if err == nil {
			result, err = do(r, body)
		}
		g.OnCall(r.Pattern, g.http.Respond(w, result, err))
	}
	return func(w http.ResponseWriter, r *http.Request) {
		code, coded := startCode(r)
		expires, known := g.codes.Peek(code)
		var refusal error
		switch {
		case g.Access != Local && g.Access != Admin:
			refusal = machine.Refuse(machine.CodeNotFound, "the operator can set coalition_start to local or admin", "this node starts no Coalitions from a goal")
		case coded && takesCode && known && time.Now().Before(expires):
			serve(w, r)
		case coded:
			refusal = badCode()
		case g.Access == Admin || r.Header.Get("Authorization") != "":
			g.Operator(serve).ServeHTTP(w, r)
		case isLocal(r):
			serve(w, r)
		default:
			refusal = machine.Refuse(machine.CodeNotAuthorized, "connect from the node's machine, or send the admin token", "only local clients may start Coalitions here")
		}
		if refusal != nil {
			g.OnCall(r.Pattern, g.http.Refuse(w, refusal))
		}
	}
}

// isLocal reports whether a request comes from this machine, and neither through a proxy on it nor from another site's page.
func isLocal(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	name := (&url.URL{Host: r.Host}).Hostname()
	address, _ := netip.ParseAddr(name)
	if err != nil || !peer.Addr().IsLoopback() || name != "localhost" && !address.IsLoopback() {
		return false
	}
	for _, header := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-Ip", "Via"} {
		if r.Header.Get(header) != "" {
			return false
		}
	}
	origin := r.Header.Get("Origin")
	return origin == "" || origin == "http://"+r.Host || origin == "https://"+r.Host
}

func decode(body []byte, v any) error {
	text, err := canon.Canonicalize(body) // 60.0 is an integer
	if err == nil {
		err = canon.Decode(text, v)
	}
	if err != nil {
		return machine.Refuse(machine.CodeMalformed, "`deliberd help reference/rooms` lists the fields", "the body is refused: %s", canon.Detail(err))
	}
	return nil
}

func (g *routes) draft(r *http.Request, body []byte) (any, error) {
	var request Request
	if err := decode(body, &request); err != nil {
		return nil, err
	}
	packs, err := g.Packs(r.Context())
	if err != nil {
		return nil, err
	}
	var out struct {
		Proposal
		StartCode string `json:"start_code,omitempty"`
	}
	// Only the operator gets this far with a token.
	if out.Proposal, err = Read(request, packs, time.Now()); err == nil && r.Header.Get("Authorization") != "" {
		out.StartCode = rand.Text()
		g.codes.Add(sha256.Sum256([]byte(out.StartCode)), time.Now().Add(codeLife))
	}
	return out, err
}

func (g *routes) start(r *http.Request, body []byte) (any, error) {
	var request struct {
		Draft     Draft   `json:"draft"`
		OwnerName *string `json:"owner_name"`
	}
	if err := decode(body, &request); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), startTime) // not half a Coalition for a client that hangs up
	defer cancel()
	packs, err := g.Packs(ctx)
	if err != nil {
		return nil, err
	}
	name := *cmp.Or(request.OwnerName, new(string))
	plan, err := request.Draft.Plan(packs, time.Now())
	if err == nil && g.Room != nil {
		err = g.Room.Prepare(&plan, name)
	}
	if err != nil {
		return nil, err
	}
	code, coded := startCode(r)
	if coded && !g.codes.Remove(code) {
		return nil, badCode()
	}
	started, err := plan.Start(ctx, g.Host, g.Seat)
	if err == nil && g.Room != nil {
		err = g.Room.Open(ctx, request.Draft, plan, started, name)
	}
	return started, err
}
