package oauth

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/go-oauth2/oauth2/v4"
	"github.com/go-oauth2/oauth2/v4/models"
	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/deliberd/deliberd/api"
)

const (
	maxClientID   = 2048
	maxClientName = 100 // bytes
)

var grantTypes = []string{"authorization_code", "refresh_token"}

// browserSchemes are those that a browser executes or fetches itself. Any other leads to an application (RFC 8252 §7.1).
var browserSchemes = []string{
	"about", "blob", "data", "file", "filesystem", "ftp", "http", "jar", "javascript", "vbscript", "view-source", "ws", "wss",
}

// registration is a public client. Its id is this JSON in base64url. Anybody may register
// anything, so a signature would add nothing, and the node has nothing to store.
type registration struct {
	Name      string   `json:"name"`
	Redirects []string `json:"redirects"`
	Nonce     string   `json:"nonce"`
}

func (c registration) id() string {
	text, _ := json.Marshal(c) // strings always encode
	return base64.RawURLEncoding.EncodeToString(text)
}

// parseClient reads a client id, and checks it as a new registration is checked.
func parseClient(id string) (c registration, err error) {
	text, err := base64.RawURLEncoding.DecodeString(id)
	if err != nil || json.Unmarshal(text, &c) != nil || c.id() != id || c.check() != nil {
		return registration{}, refuse("invalid_client", "the client is not registered; register it at /oauth/register")
	}
	return c, nil
}

func (c registration) check() *oauthError {
	switch {
	case len(c.Redirects) == 0 || slices.ContainsFunc(c.Redirects, func(uri string) bool { return !safeRedirect(uri) }):
		return &oauthError{"invalid_redirect_uri", "give redirect_uris that use https, http on a loopback address, or an application's own scheme, without a fragment"}
	case c.Name == "" || len(c.Name) > maxClientName || strings.ContainsFunc(c.Name, func(r rune) bool { return !unicode.IsPrint(r) }):
		return &oauthError{"invalid_client_metadata", fmt.Sprintf("give a client_name of at most %d bytes, in printable characters", maxClientName)}
	case len(c.id()) > maxClientID:
		return &oauthError{"invalid_client_metadata", "give fewer or shorter redirect_uris"}
	}
	return nil
}

// safeRedirect reports whether a code may be sent to this URI, and a page may navigate to it.
func safeRedirect(uri string) bool {
	u, err := url.Parse(uri)
	// Browsers read a backslash as a slash, and so would find another host.
	if err != nil || u.User != nil || strings.ContainsFunc(uri, func(r rune) bool { return r <= ' ' || r > '~' || r == '#' || r == '\\' }) {
		return false
	}
	if u.Scheme == "https" {
		return u.Hostname() != ""
	}
	return isLoopback(u) || u.Scheme != "" && !slices.Contains(browserSchemes, u.Scheme)
}

func isLoopback(u *url.URL) bool {
	return u.Scheme == "http" && slices.Contains([]string{"127.0.0.1", "::1", "localhost"}, u.Hostname())
}

// withoutLoopbackPort is the URI as it must match: a native client chooses its port anew each time (RFC 8252 §7.3).
func withoutLoopbackPort(uri string) string {
	if u, err := url.Parse(uri); err == nil && isLoopback(u) && u.Port() != "" {
		return strings.Replace(uri, u.Host, strings.TrimSuffix(u.Host, ":"+u.Port()), 1)
	}
	return uri
}

// checkRedirect compares a URI with the registered ones, which spaces separate.
func checkRedirect(registered, uri string) error {
	for known := range strings.FieldsSeq(registered) {
		if withoutLoopbackPort(known) == withoutLoopbackPort(uri) && safeRedirect(uri) {
			return nil
		}
	}
	return refuse("invalid_grant", "the client has not registered this redirect_uri")
}

// clients implements oauth2.ClientStore.
type clients struct{}

func (clients) GetByID(_ context.Context, id string) (oauth2.ClientInfo, error) {
	c, err := parseClient(id)
	return &models.Client{ID: id, Domain: strings.Join(c.Redirects, " "), Public: true}, err
}

// clientOf finds the client id of a token request. Some libraries send it as a Basic user name first.
func clientOf(r *http.Request) (id, secret string, err error) {
	user, _, _ := r.BasicAuth()
	id = cmp.Or(r.FormValue("client_id"), user)
	_, err = parseClient(id)
	return id, "", err
}

// serveRegister implements RFC 7591. Every client becomes a public one, whatever it asks for.
func serveRegister(w http.ResponseWriter, r *http.Request) {
	var asked struct {
		Name      string   `json:"client_name"`
		Redirects []string `json:"redirect_uris"`
	}
	if json.NewDecoder(r.Body).Decode(&asked) != nil {
		writeError(w, http.StatusBadRequest, "invalid_client_metadata", "send a JSON object with client_name and redirect_uris")
		return
	}
	c := registration{Name: cmp.Or(strings.TrimSpace(asked.Name), "Unnamed client"), Redirects: asked.Redirects, Nonce: rand.Text()}
	if e := c.check(); e != nil {
		writeError(w, http.StatusBadRequest, e.code, e.description)
		return
	}
	api.WriteJSON(w, http.StatusCreated, &oauthex.ClientRegistrationResponse{ClientID: c.id(), ClientRegistrationMetadata: oauthex.ClientRegistrationMetadata{
		ClientName: c.Name, RedirectURIs: c.Redirects, TokenEndpointAuthMethod: "none", GrantTypes: grantTypes, ResponseTypes: []string{"code"},
	}})
}
