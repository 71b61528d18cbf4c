package mcp

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// Path is where a node serves MCP. The parameter tools chooses tool sets: /mcp?tools=acp,agora.
const Path = "/mcp"

const (
	sessionHeader   = "Mcp-Session-Id"
	maxNodeCalls    = 1024         // of all tokens together; half for one principal, and for all without one
	maxInitialize   = 32 << 10     // bytes of the parameters that a session keeps
	maxNotification = 8 << 10      // bytes; the SDK queues them
	maxRequests     = 3 * maxCalls // of one token: each call with an answer and a cancellation
)

var errStopping = machine.Refuse(api.CodeStopping, "when it is back, read whether the call took effect before you repeat it", "the node is stopping")

// Handler serves Streamable HTTP to the holders of tokens, until ctx ends. It belongs
// behind package door, which checks Host and Origin.
//
// Requests stand alone, as MCP 2026-07-28 has it, and so outlive a restart of the node.
// Only an older client that can ask its user gets a session, which elicitation needs there.
func (s *Server) Handler(ctx context.Context, tokens *hosted.Store) http.Handler {
	transport := func(stateless bool) http.Handler {
		options := &sdk.StreamableHTTPOptions{Stateless: stateless, SessionTimeout: sessionIdle, DisableLocalhostProtection: true}
		return sdk.NewStreamableHTTPHandler(func(*http.Request) *sdk.Server { return s.sdk }, options)
	}
	return &handler{
		server: s, serving: ctx, tokens: tokens, stateless: transport(true), stateful: transport(false), sessions: newSessions(ctx),
		cancellable: &cancellable{calls: map[callKey]*sameID{}},
		calls:       api.NewGate("MCP calls", maxNodeCalls, maxNodeCalls/2, maxCalls), http: httpapi.New(httpapi.MCP, nil),
		requests: api.NewGate("MCP requests", math.MaxInt, maxRequests, maxRequests),
	}
}

type handler struct {
	server              *Server
	serving             context.Context
	tokens              *hosted.Store
	stateless, stateful http.Handler
	sessions            *sessions
	cancellable         *cancellable
	requests, calls     *api.Gate
	http                httpapi.Interface
}

// exchange is one authenticated HTTP request.
type exchange struct {
	ctx      context.Context // ends with the request, the token, the session or the node
	who      *Participant
	session  *session // nil: the request stands alone
	sessions *sessions
}

func (h *handler) ServeHTTP(plain http.ResponseWriter, r *http.Request) {
	token, err := h.tokens.Authenticate(r)
	if err != nil {
		h.tokens.Refuse(plain, r, err)
		return
	}
	w := &responseWriter{ResponseWriter: plain, http: h.http.For(cmp.Or(token.Principal, "the host of Coalitions"), token.ID)}
	leave, err := h.requests.Enter("token "+token.ID, token.ID)
	if err != nil {
		w.turnAway(codeServerError, err)
		return
	}
	defer leave()
	body, err := w.http.ReadBody(plain, r, maxMessage)
	if refusal := api.CheckShape(body); refusal != nil {
		err = refusal
	}
	if err != nil {
		w.turnAway(jsonrpc.CodeInvalidRequest, err)
		return
	}
	x := &exchange{sessions: h.sessions}
	if x.who, err = h.participant(r, token); err != nil {
		w.refuse(http.StatusBadRequest, protocolError(jsonrpc.CodeInvalidRequest, err))
		return
	}
	if id := r.Header.Get(sessionHeader); id != "" {
		if x.session = h.sessions.use(token.ID, id); x.session == nil {
			w.refuse(http.StatusNotFound, protocolError(codeServerError, errNoSession))
			return
		}
		defer x.session.requests.Done()
	}
	switch {
	case r.Method == http.MethodPost:
		h.post(w, r, x, body)
	case r.Method == http.MethodDelete && x.session != nil:
		h.sessions.remove(x.session)
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Allow", http.MethodPost)
		w.refuse(http.StatusMethodNotAllowed, protocolError(jsonrpc.CodeInvalidRequest,
			machine.Refuse(machine.CodeMalformed, "POST each message, as Streamable HTTP does", "this server sends nothing outside of a call")))
	}
}

func (h *handler) participant(r *http.Request, token *hosted.Participant) (p *Participant, err error) {
	p = &Participant{Credential: token.ID, Hosted: token, EscapeStructured: r.URL.Query().Get("structured") == "escaped"}
	if token.Identity != nil {
		if p.Client, err = token.Client(); err != nil {
			return nil, err
		}
	}
	for _, names := range r.URL.Query()["tools"] {
		p.Toolsets = append(p.Toolsets, strings.Split(names, ",")...)
	}
	return p, h.server.checkToolsets(p.Toolsets)
}

func (h *handler) post(w *responseWriter, r *http.Request, x *exchange, body []byte) {
	m, refusal := readMessage(body)
	if refusal != nil {
		w.refuse(http.StatusBadRequest, refusal)
		return
	}
	if req, ok := m.(*jsonrpc.Request); ok && !req.IsCall() && len(body) > maxNotification {
		w.turnAway(jsonrpc.CodeInvalidParams, machine.Refuse(string(canon.TooLarge), "say less", "the notification has more than %d bytes", maxNotification))
		return
	}
	if id, ok := cancelledID(m); ok && x.session == nil {
		h.cancellable.cancel(callKey{x.who.Credential, id})
	}
	// Only calls take a place: a person's answer must get through to the calls that wait for it.
	if w.call = callOf(m); w.call != nil {
		leave, err := h.admit(x.who)
		if err != nil {
			w.turnAway(codeServerError, err)
			return
		}
		defer leave()
	}
	transport := h.stateless
	if x.session != nil {
		transport = h.stateful
	} else if wantsSession(w.call) {
		if len(w.call.Params) > maxInitialize {
			w.turnAway(jsonrpc.CodeInvalidParams, machine.Refuse(string(canon.TooLarge), "say less about the client", "initialize has more than %d bytes", maxInitialize))
			return
		}
		transport = h.stateful
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	h.run(transport, w, r, x)
}

// admit gives a call its concurrency slot. It waits a moment for one: a client's cancellations
// travel on other connections, and may arrive after its next call.
func (h *handler) admit(p *Participant) (leave func(), err error) {
	for range 20 {
		if leave, err = h.calls.Enter("token "+p.Credential, cmp.Or(p.Hosted.Principal, "the host of Coalitions")); err == nil {
			break
		}
		time.Sleep(25 * time.Millisecond)
	}
	return leave, err
}

// wantsSession reports whether a call is the initialize of a client that can ask its user,
// or whose name decides the form of its results.
func wantsSession(call *jsonrpc.Request) bool {
	var params struct {
		Capabilities struct {
			Elicitation *struct{} `json:"elicitation"`
		} `json:"capabilities"`
		ClientInfo struct {
			Name string `json:"name"`
		} `json:"clientInfo"`
	}
	return call != nil && call.Method == "initialize" && json.Unmarshal(call.Params, &params) == nil &&
		(params.Capabilities.Elicitation != nil || slices.Contains(modelClients, params.ClientInfo.Name))
}

// exchangeKey finds the exchange in the token's information, which is all that the SDK
// hands from an HTTP request to the handler of a session.
const exchangeKey = "exchange"

// run hands a request to the SDK. What interrupts the work leaves the request itself
// open, so that the caller reads why.
func (h *handler) run(transport http.Handler, w *responseWriter, r *http.Request, x *exchange) {
	watched, unwatch := x.who.Hosted.Watch(r.Context())
	defer unwatch()
	ctx, interrupt := context.WithCancelCause(watched)
	defer interrupt(nil)
	within := h.serving
	if x.session != nil {
		within = x.session.ctx
	}
	defer context.AfterFunc(within, func() {
		if h.serving.Err() != nil {
			interrupt(errStopping)
		} else {
			interrupt(errNoSession)
		}
	})()
	if w.call != nil && x.session == nil { // in a session the SDK cancels
		defer h.cancellable.add(callKey{x.who.Credential, w.call.ID}, func() {
			w.cancelled.Store(true)
			interrupt(context.Canceled)
		})()
	}
	x.ctx = ctx

	var current atomic.Pointer[exchange]
	current.Store(x)
	defer current.Store(nil) // a session keeps what its first request carried, and must not keep the key
	verified := func(context.Context, string, *http.Request) (*auth.TokenInfo, error) {
		return &auth.TokenInfo{Extra: map[string]any{exchangeKey: &current}}, nil
	}
	var out http.ResponseWriter = w
	if w.call != nil && w.call.Method == "tools/call" {
		stream := keepAlive(w)
		defer stream.stop()
		out = stream
	}
	auth.RequireBearerToken(verified, &auth.RequireBearerTokenOptions{AllowMissingExpiration: true})(transport).ServeHTTP(out, r)
}

// bindToRequest gives the handler of a call over HTTP the participant and the lifetime of
// the request that brought it. Streams are not resumed, so nobody could read a later answer.
func bindToRequest(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, req sdk.Request) (sdk.Result, error) {
		extra := req.GetExtra()
		if extra == nil || extra.TokenInfo == nil || strings.HasPrefix(method, "notifications/") {
			return next(ctx, method, req)
		}
		x := extra.TokenInfo.Extra[exchangeKey].(*atomic.Pointer[exchange]).Load()
		if x == nil {
			return nil, context.Canceled
		}
		if s := req.GetSession().(*sdk.ServerSession); x.session == nil && s.ID() != "" {
			if err := x.sessions.add(x.who.Credential, s); err != nil {
				return nil, protocolError(codeServerError, err)
			}
		}
		ctx, cancel := context.WithCancelCause(withParticipant(ctx, x.who))
		defer cancel(nil)
		defer context.AfterFunc(x.ctx, func() { cancel(context.Cause(x.ctx)) })()
		return next(ctx, method, req)
	}
}
