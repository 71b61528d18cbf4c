package oauth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-oauth2/oauth2/v4"
	"github.com/go-oauth2/oauth2/v4/server"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// For an account, the console's page calls three routes, each with the query of the authorization request:
//
//	GET  /oauth/consent       what the client asks for
//	POST /oauth/consent/key   a new key, which the person then adds with registry.delegate
//	POST /oauth/consent/code  the redirect with the code, once that delegation is attested

// CodeBadAuthorization refuses an invalid authorization request. If the client may be told,
// data.redirect is the URL that tells it.
const CodeBadAuthorization = "bad_authorization"

// maxQuery bounds an authorization request, parts of which are kept with its code.
const maxQuery = 6 << 10

// serveAuthorize hands every request to the console. Even an error is shown there first:
// anybody can register a client, so a redirect without a click would be an open redirect.
func serveAuthorize(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Location", "/#/authorize?"+r.URL.RawQuery)
	w.WriteHeader(http.StatusFound)
}

// request is a valid authorization request.
type request struct {
	*server.AuthorizeRequest
	client registration
}

func (s *Server) readRequest(r *http.Request) (request, error) {
	const fix = "start again from the MCP client; if that fails too, remove this server from the client and add it again"
	client, err := checkClient(r)
	if err != nil {
		data, _, _ := s.flows.GetErrorData(r.Context(), err)
		return request{}, machine.Refuse(CodeBadAuthorization, fix, "%s", data["error_description"])
	}
	valid, err := s.flows.ValidationAuthorizeRequest(r)
	if err == nil {
		err = s.checkResource(r)
	}
	if err != nil {
		data, _, _ := s.flows.GetErrorData(r.Context(), err)
		return request{}, machine.Refuse(CodeBadAuthorization, fix, "%s", data["error_description"]).With("redirect", s.redirect(r, data))
	}
	return request{valid, client}, nil
}

// checkClient makes the checks without which nothing may be sent to the redirect URI.
func checkClient(r *http.Request) (registration, error) {
	if len(r.URL.RawQuery) > maxQuery {
		return registration{}, refuse("invalid_request", "the authorization request is too long")
	}
	r.PostForm = map[string][]string{} // only the query counts
	if err := parseForm(r); err != nil {
		return registration{}, err
	}
	client, err := parseClient(r.Form.Get("client_id"))
	if err != nil {
		return client, err
	}
	return client, checkRedirect(strings.Join(client.Redirects, " "), r.Form.Get("redirect_uri"))
}

// redirect is the authorization response to a request that has passed checkClient.
func (s *Server) redirect(r *http.Request, data map[string]any) string {
	data["iss"] = s.issuer(r) // RFC 9207
	to := &server.AuthorizeRequest{ResponseType: oauth2.Code, RedirectURI: r.Form.Get("redirect_uri"), State: r.Form.Get("state")}
	uri, _ := s.flows.GetRedirectURI(to, data) // checkClient has parsed the URI
	return uri
}

func (s *Server) serveRequest(w http.ResponseWriter, r *http.Request) {
	req, err := s.readRequest(r)
	if err != nil {
		s.http.Refuse(w, err)
		return
	}
	asked, named := protocolsIn(req.Scope), strings.Fields(req.Scope)
	seatOnly := false
	if len(asked) == 0 && !slices.Contains(named, readScope) {
		asked = protocols
		seatOnly = slices.Contains(named, seatScope)
	}
	api.WriteJSON(w, http.StatusOK, map[string]any{
		"client_name": req.client.Name, "redirect_uri": req.RedirectURI, "scope": asked, "seat_only": seatOnly,
		"deny": s.redirect(r, map[string]any{"error": "access_denied", "error_description": "the person declined"}),
	})
}

// signedIn is readRequest for a person with a bearer token, whose id it sets as UserID.
func (s *Server) signedIn(r *http.Request) (request, error) {
	req, err := s.readRequest(r)
	if err == nil {
		readers := token.Verifier{Cluster: s.cfg.Cluster, Authenticate: s.cfg.Backend.Authenticate, Now: time.Now}
		req.UserID, err = readers.Reader(r.Context(), r.Header.Get("Authorization"))
	}
	return req, err
}

// delegatedKey is bound to the person and the whole request, so consent to one request is of no use for another.
func (s *Server) delegatedKey(req request, nonce string) (sign.Key, error) {
	mac := hmac.New(sha256.New, s.secret)
	fmt.Fprintf(mac, "%q %q %q %q", req.UserID, nonce, s.resource(req.Request), req.Request.URL.RawQuery)
	return sign.KeyFromSeed(mac.Sum(nil))
}

// offer is the response of /oauth/consent/key.
type offer struct {
	registry.HeldKey
	Nonce string `json:"nonce"`
}

func (s *Server) offerKey(r *http.Request) (offer, error) {
	req, err := s.signedIn(r)
	if err != nil {
		return offer{}, err
	}
	nonce := rand.Text()
	key, err := s.delegatedKey(req, nonce)
	if err != nil {
		return offer{}, err
	}
	held, err := registry.NewHeldKey(s.cfg.Cluster, req.UserID, key)
	return offer{held, nonce}, err
}

func (s *Server) issueCode(r *http.Request) (any, error) {
	req, err := s.signedIn(r)
	if err != nil {
		return nil, err
	}
	var body struct{ Nonce string }
	if json.NewDecoder(r.Body).Decode(&body) != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "send {nonce} as /oauth/consent/key gave it", "the body is not JSON")
	}
	key, err := s.delegatedKey(req, body.Nonce)
	if err != nil {
		return nil, err
	}
	signed, err := s.delegation(r.Context(), req.UserID, key.KID())
	if err != nil {
		return nil, err
	}
	req.Scope = scopeText(signed.Scope)
	return s.redirectWithCode(req, consent{secret: string(key.Seed()), expires: signed.Expires})
}

// redirectWithCode is the response that sends the browser back to the client.
func (s *Server) redirectWithCode(req request, given consent) (any, error) {
	r := req.Request
	given.resource = s.resource(r)
	req.Request = r.WithContext(context.WithValue(r.Context(), consentKey{}, given))
	code, err := s.flows.GetAuthorizeToken(r.Context(), req.AuthorizeRequest)
	if err != nil {
		return nil, err
	}
	return map[string]string{"redirect": s.redirect(r, s.flows.GetAuthorizeData(oauth2.Code, code))}, nil
}

// delegation finds a live delegation in the attested state.
func (s *Server) delegation(ctx context.Context, principal, kid string) (registry.SecondaryKey, error) {
	text, err := s.cfg.Backend.Query(ctx, string(registry.QueryKeys), principal, canon.MustMarshal(registry.GetParams{ID: principal}), false)
	if err != nil {
		return registry.SecondaryKey{}, err
	}
	var list registry.KeyList
	if err := json.Unmarshal(text, &list); err != nil {
		return registry.SecondaryKey{}, err
	}
	for _, k := range list.Keys {
		if k.KID == kid && k.Role == registry.KeyDelegation {
			return k, nil
		}
	}
	return registry.SecondaryKey{}, machine.Refuse(machine.CodeNotAuthorized, "allow the client again; a restart of the node ends a consent that is under way", "%s has not signed a delegation for this request", principal)
}
