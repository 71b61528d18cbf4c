package oauth

import (
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/go-oauth2/oauth2/v4"
	"github.com/go-oauth2/oauth2/v4/errors"
	"github.com/go-oauth2/oauth2/v4/manage"
	"github.com/go-oauth2/oauth2/v4/server"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/internal/service/httpapi"
)

const (
	accessLife = time.Hour
	codeLife   = 2 * time.Minute
	maxBody    = 16 << 10
	// requestsPerHour limits one address at all of this package's routes together.
	requestsPerHour = 3600
)

// Config is what a [Server] needs.
type Config struct {
	Cluster   string // genesis hash
	Backend   api.Backend
	Tokens    *hosted.Store // keeps the delegated keys
	KeyFile   string        // of the key that encrypts tokens; created with the first grant
	PublicURL string        // tells that a proxy serves this host over HTTPS; may be empty
	Log       *slog.Logger

	Coalitions Coalitions
}

// Server is safe for concurrent use.
type Server struct {
	cfg     Config
	now     func() time.Time
	flows   *server.Server
	sealer  *sealer
	codes   codes
	callers *api.Callers
	guesses *api.Callers // of short codes
	http    httpapi.Interface
	secret  []byte     // derives the keys of requests that await consent
	issuing sync.Mutex // one change to a grant at a time
}

// New makes a server. It reads nothing from disk until a token arrives.
func New(cfg Config) *Server {
	s := &Server{cfg: cfg, now: time.Now, sealer: &sealer{path: cfg.KeyFile, log: cfg.Log}, callers: api.NewCallers(), http: httpapi.New(httpapi.OAuth, cfg.Log), secret: []byte(rand.Text() + rand.Text())}
	s.guesses = api.NewCallers()
	m := manage.NewManager()
	m.MapClientStorage(clients{})
	m.MapTokenStorage(tokenStore{s})
	m.MapAuthorizeGenerate(&s.codes)
	m.MapAccessGenerate(tokenStore{s})
	m.SetValidateURIHandler(checkRedirect)
	m.SetAuthorizeCodeExp(codeLife)
	m.SetAuthorizeCodeTokenCfg(&manage.Config{IsGenerateRefresh: true})
	m.SetRefreshTokenCfg(&manage.RefreshingConfig{IsGenerateRefresh: true})
	m.SetExtractExtensionHandler(attachConsent)
	s.flows = server.NewServer(&server.Config{
		TokenType:                   "Bearer",
		AllowedResponseTypes:        []oauth2.ResponseType{oauth2.Code},
		AllowedGrantTypes:           []oauth2.GrantType{oauth2.AuthorizationCode, oauth2.Refreshing},
		AllowedCodeChallengeMethods: []oauth2.CodeChallengeMethod{oauth2.CodeChallengeS256},
		ForcePKCE:                   true,
	}, m)
	s.flows.ClientInfoHandler = clientOf
	s.flows.InternalErrorHandler = s.describe
	s.flows.ResponseErrorHandler = func(_ context.Context, re *errors.Response) {
		if re.StatusCode == http.StatusUnauthorized { // the library's status for invalid_grant; RFC 6749 §5.2 says 400
			re.StatusCode = http.StatusBadRequest
		}
	}
	return s
}

// Routes are the server's handlers by ServeMux pattern.
func (s *Server) Routes() map[string]http.Handler {
	routes := map[string]http.Handler{}
	for pattern, handler := range map[string]http.HandlerFunc{
		"GET " + resourceMetadataPath:                             s.serveResourceMetadata,
		"GET " + resourceMetadataPath + mcp.Path:                  s.serveResourceMetadata,
		"GET /.well-known/oauth-authorization-server":             s.serveServerMetadata,
		"GET /.well-known/oauth-authorization-server/{prefix...}": underPrefix(s.serveServerMetadata),
		"GET /.well-known/openid-configuration":                   underPrefix(s.serveOpenIDMetadata),
		"GET /oauth/jwks":                                         underPrefix(serveNoKeys),
		"POST /oauth/register":                                    serveRegister,
		"GET /oauth/authorize":                                    serveAuthorize,
		"POST /oauth/token":                                       s.serveToken,
		"POST /oauth/revoke":                                      s.serveRevoke,
		"GET /oauth/consent":                                      s.serveRequest,
		"POST /oauth/consent/key":                                 respond(s, s.offerKey),
		"POST /oauth/consent/code":                                respond(s, s.issueCode),
		"POST /oauth/consent/invitation":                          respond(s, s.lookUp),
		"GET /oauth/seats/{coalition}":                            respond(s, s.heldSeat),
		"POST /oauth/seats/{coalition}/code":                      respond(s, s.grantSeat),
		"POST /oauth/seats/{coalition}/revoke":                    respond(s, s.revokeSeat),
	} {
		routes[pattern] = s.bounded(handler)
	}
	return routes
}

// respond serves a route that the console calls.
func respond[T any](s *Server, do func(*http.Request) (T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		out, err := do(r)
		s.http.Respond(w, out, err)
	}
}

// bounded limits a caller's rate, the size of its body, and the time that a request takes.
func (s *Server) bounded(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body []byte
		err := s.callers.Charge(r, requestsPerHour)
		if err == nil {
			body, err = s.http.ReadBody(w, r, maxBody)
		}
		if err != nil {
			status, refusal := s.http.Refusing(w, err)
			code := "invalid_request"
			if httpapi.Transient(status) {
				code = "temporarily_unavailable"
			}
			writeError(w, status, code, refusal.Message)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), api.ExchangeTime)
		defer cancel()
		r = r.WithContext(ctx)
		r.Body = io.NopCloser(bytes.NewReader(body))
		next(w, r)
	}
}

// issuer is the address at which the caller reached this node, with a proxy's path prefix.
func (s *Server) issuer(r *http.Request) string { return s.origin(r) + httpapi.BaseOf(r).Prefix }

// origin is the issuer without its path. Package door has checked the Host header.
func (s *Server) origin(r *http.Request) string {
	if origin := httpapi.BaseOf(r).Origin; origin != "" {
		return origin
	}
	host := strings.ToLower(r.Host)
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" || strings.EqualFold(strings.TrimSuffix(s.cfg.PublicURL, "/"), "https://"+host) {
		return "https://" + host
	}
	return "http://" + host
}

// resource is the audience of the tokens that this request may get or use.
func (s *Server) resource(r *http.Request) string { return s.issuer(r) + mcp.Path }

// checkResource accepts the resource indicators (RFC 8707) that name this node's MCP endpoint,
// with any query. Clients of MCP 2025-03-26 send none.
func (s *Server) checkResource(r *http.Request) error {
	for _, given := range r.Form["resource"] {
		u, err := url.Parse(given)
		if err != nil || u.Fragment != "" || u.User != nil || !strings.EqualFold(u.Scheme+"://"+u.Host, s.origin(r)) || strings.TrimSuffix(u.EscapedPath(), "/") != httpapi.BaseOf(r).Prefix+mcp.Path {
			return refuse("invalid_target", "the only resource is "+s.resource(r))
		}
	}
	return nil
}

// parseForm refuses a parameter that is given twice (RFC 6749 §3.1).
func parseForm(r *http.Request) error {
	if r.ParseForm() != nil {
		return refuse("invalid_request", "the parameters are not form-encoded")
	}
	for name, values := range r.Form {
		if len(values) > 1 && name != "resource" {
			return refuse("invalid_request", "a parameter is given twice")
		}
	}
	return nil
}

// oauthError is an error with one of OAuth's codes.
type oauthError struct{ code, description string }

func (e *oauthError) Error() string { return e.code }

func refuse(code, description string) error { return &oauthError{code, description} }

// describe gives the library the response for an error that it does not know.
func (s *Server) describe(_ context.Context, err error) *errors.Response {
	if e, ok := err.(*oauthError); ok {
		return &errors.Response{Error: e, Description: e.description, StatusCode: http.StatusBadRequest}
	}
	switch status, r := s.http.Explain(err); {
	case httpapi.Transient(status):
		return &errors.Response{Error: errors.ErrTemporarilyUnavailable, Description: r.Message + "; " + r.Fix, StatusCode: status}
	case status != http.StatusInternalServerError:
		return &errors.Response{Error: errors.ErrInvalidGrant, Description: r.Message, StatusCode: http.StatusBadRequest}
	}
	return nil
}

func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	data, status, _ := s.flows.GetErrorData(r.Context(), err)
	api.WriteJSON(w, status, data)
}

func writeError(w http.ResponseWriter, status int, code, description string) {
	api.WriteJSON(w, status, map[string]string{"error": code, "error_description": description})
}
