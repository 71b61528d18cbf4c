package oauth

import (
	"net/http"
	"slices"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/httpapi"
)

const resourceMetadataPath = "/.well-known/oauth-protected-resource"

// readScope is part of every account's grant.
const readScope = "read"

// seatScope is the whole scope of a seat's grant, and names its tool set.
const seatScope = "coalition"

// allScopes is what clients ask for by default. The person then chooses an account or a seat.
func allScopes() string { return scopeText(protocols) + " " + seatScope }

// protocols are the other scopes. Each allows the actions of one protocol, and names a tool set.
var protocols = []string{"acp", "agora", "bounce", "deliberatic"}

// scopeText is the scope parameter of a grant for these protocols.
func scopeText(granted []string) string {
	return strings.Join(append([]string{readScope}, granted...), " ")
}

// protocolsIn reads a scope parameter. It ignores unknown scopes, such as offline_access.
func protocolsIn(scope string) []string {
	named := strings.Fields(scope)
	return slices.DeleteFunc(slices.Clone(protocols), func(p string) bool { return !slices.Contains(named, p) })
}

// serveResourceMetadata implements RFC 9728.
func (s *Server) serveResourceMetadata(w http.ResponseWriter, r *http.Request) {
	api.WriteJSON(w, http.StatusOK, oauthex.ProtectedResourceMetadata{
		Resource: s.resource(r) + queryOf(r), ResourceName: "deliberd", AuthorizationServers: []string{s.issuer(r)},
		ScopesSupported: strings.Fields(allScopes()), BearerMethodsSupported: []string{"header"},
	})
}

// queryOf is a request's query with its question mark. Clients require the metadata's resource to be
// the URL that they called (RFC 9728 §3.3), so the challenge passes the query on and the metadata repeats it.
func queryOf(r *http.Request) string {
	if r.URL.RawQuery == "" {
		return ""
	}
	return "?" + r.URL.RawQuery
}

// serveServerMetadata implements RFC 8414. oauthex.AuthServerMeta would add an empty jwks_uri.
func (s *Server) serveServerMetadata(w http.ResponseWriter, r *http.Request) {
	api.WriteJSON(w, http.StatusOK, serverMetadata(s.issuer(r)))
}

// serveOpenIDMetadata is for an issuer with a path. RFC 8414 puts its metadata outside that path,
// where a proxy may not forward; MCP clients then try this document, and require these fields in it.
func (s *Server) serveOpenIDMetadata(w http.ResponseWriter, r *http.Request) {
	m := serverMetadata(s.issuer(r))
	m["jwks_uri"], m["subject_types_supported"], m["id_token_signing_alg_values_supported"] = s.issuer(r)+"/oauth/jwks", []string{"public"}, []string{}
	api.WriteJSON(w, http.StatusOK, m)
}

// serveNoKeys is an empty key set: the server issues no ID tokens.
func serveNoKeys(w http.ResponseWriter, _ *http.Request) {
	api.WriteJSON(w, http.StatusOK, map[string]any{"keys": []any{}})
}

// underPrefix serves a route only behind a proxy with a path prefix, and only for that prefix.
func underPrefix(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		prefix, named := httpapi.BaseOf(r).Prefix, r.PathValue("prefix")
		if prefix == "" || named != "" && "/"+named != prefix {
			writeError(w, http.StatusNotFound, "invalid_request", "the metadata is at /.well-known/oauth-authorization-server")
			return
		}
		next(w, r)
	}
}

func serverMetadata(issuer string) map[string]any {
	return map[string]any{
		"issuer":                                issuer,
		"authorization_endpoint":                issuer + "/oauth/authorize",
		"token_endpoint":                        issuer + "/oauth/token",
		"registration_endpoint":                 issuer + "/oauth/register",
		"revocation_endpoint":                   issuer + "/oauth/revoke",
		"scopes_supported":                      strings.Fields(allScopes()),
		"response_types_supported":              []string{"code"},
		"response_modes_supported":              []string{"query"},
		"grant_types_supported":                 grantTypes,
		"code_challenge_methods_supported":      []string{"S256"},
		"token_endpoint_auth_methods_supported": []string{"none"},

		"revocation_endpoint_auth_methods_supported":     []string{"none"},
		"authorization_response_iss_parameter_supported": true,
	}
}
