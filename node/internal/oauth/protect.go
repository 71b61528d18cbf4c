package oauth

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// Protect puts OAuth in front of the MCP handler, which takes hosted tokens. Those pass unchanged.
// An access token is exchanged for the hosted token inside it, and limited to its scope's tool sets.
func (s *Server) Protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		bearer, _ := token.Bearer(r.Header.Get("Authorization"))
		if hosted.IsToken(bearer) {
			next.ServeHTTP(w, r)
			return
		}
		var grant *hosted.Participant
		var inner string
		c, err := s.checkAccess(r, bearer)
		if err == nil {
			grant, inner, err = s.open(r.Context(), c)
		}
		if err != nil {
			problem := ""
			if bearer != "" {
				problem = "invalid_token"
			}
			s.cfg.Tokens.Refuse(challenger{w, s.challenge(r, problem)}, r, err)
			return
		}
		tools, err := toolsets(r, c.Scope)
		if err != nil {
			s.cfg.Tokens.Refuse(challenger{w, s.challenge(r, "insufficient_scope")}, r, err)
			return
		}
		ctx := r.Context()
		if c.Coalition != "" { // the handler watches only the viewer token, which outlives the grant
			watched, stop := grant.Watch(ctx)
			defer stop()
			ctx = token.LimitToCoalition(watched, c.Coalition)
		}
		r = r.Clone(ctx)
		r.Header.Set("Authorization", "Bearer "+inner)
		query := r.URL.Query()
		query.Set("tools", strings.Join(tools, ","))
		r.URL.RawQuery = query.Encode()
		next.ServeHTTP(w, r)
	})
}

func (s *Server) checkAccess(r *http.Request, bearer string) (claims, error) {
	unauthenticated := func(message string) error {
		return machine.Refuse(hosted.CodeUnauthenticated, "authorize with OAuth, or send Authorization: Bearer and a token from `deliberd token issue`", "%s", message)
	}
	c, ok, err := s.sealer.open(accessPrefix, bearer)
	switch {
	case err != nil:
		return c, err
	case bearer == "":
		return c, unauthenticated("the request has no bearer token")
	case !ok:
		return c, unauthenticated("the bearer token is not known at this node")
	case s.now().Unix() >= c.Expires:
		return c, unauthenticated("the access token has expired")
	case c.Resource != s.resource(r):
		return c, unauthenticated("the access token is for " + c.Resource)
	}
	return c, nil
}

// toolsets are the tool sets of a request. A grant that can only read gets those of all
// protocols, whose actions the cluster refuses. Only a seat's grant gets the Coalition tools, because
// those act with keys of their own, which a delegation cannot limit.
func toolsets(r *http.Request, scope string) ([]string, error) {
	if scope == seatScope {
		return []string{seatScope}, nil
	}
	allowed := protocolsIn(scope)
	if len(allowed) == 0 {
		allowed = protocols
	}
	asked := r.URL.Query()["tools"]
	if len(asked) == 0 {
		return allowed, nil
	}
	var chosen []string
	for name := range strings.SplitSeq(strings.Join(asked, ","), ",") {
		for _, set := range allowed {
			if part := mcp.CoreProfile + "." + set; name == set || name == part {
				chosen = append(chosen, name)
			} else if name == mcp.CoreProfile {
				chosen = append(chosen, part)
			}
		}
	}
	if len(chosen) == 0 {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "choose among "+strings.Join(allowed, ", ")+", or authorize the client again", "the grant includes none of the tool sets in the URL")
	}
	return chosen, nil
}

// challenge is the WWW-Authenticate header that starts a client's discovery.
func (s *Server) challenge(r *http.Request, problem string) string {
	scope := allScopes()
	if r.URL.Query().Get("tools") == seatScope {
		scope = seatScope
	}
	header := fmt.Sprintf(`Bearer resource_metadata=%q, scope=%q`, s.issuer(r)+resourceMetadataPath+mcp.Path+queryOf(r), scope)
	if problem != "" {
		header += fmt.Sprintf(", error=%q", problem)
	}
	return header
}

// challenger adds a challenge to a response that refuses the credentials.
type challenger struct {
	http.ResponseWriter
	challenge string
}

func (c challenger) WriteHeader(status int) {
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		c.Header().Set("WWW-Authenticate", c.challenge)
	}
	c.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (c challenger) Unwrap() http.ResponseWriter { return c.ResponseWriter }
