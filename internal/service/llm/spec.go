package llm

import (
	"net"
	"net/netip"
	"net/url"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// Spec names a model and the server that runs it.
type Spec struct {
	Name    string
	BaseURL string // empty: the default endpoint. It may hold a password: print the Spec instead.
}

var (
	atScheme = lazyregexp.New(`@[A-Za-z][A-Za-z0-9+]*:/`)
	// Model names contain @ too (@cf/meta/llama, qwen@q4_k_m, claude@20240229), so without a
	// scheme only localhost, an IP address, a domain name or HOST:PORT is taken for a server.
	atHost  = lazyregexp.New(`@((localhost|\d+(\.\d+){3}|\[[0-9a-fA-F:]+\]|[\w.-]+\.[A-Za-z]{2,})(:\d+)?|[\w.-]+:\d{2,5})(/.*)?$`)
	version = lazyregexp.New(`/v\d+[a-z0-9]*(/|$)`)
)

const specFix = "write NAME or NAME@BASE_URL, such as llama3.2@http://localhost:11434"

// ParseSpec reads NAME[@BASE_URL]. It fails with bad_model.
func ParseSpec(text string) (Spec, error) {
	text = strings.TrimSpace(text)
	spec := Spec{Name: text}
	at := atScheme.FindStringIndex(text)
	if at == nil {
		at = atHost.FindStringIndex(text)
	}
	if at != nil {
		spec = Spec{Name: text[:at[0]], BaseURL: text[at[0]+1:]}
	}
	odd := func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }
	switch {
	case spec.Name == "" || strings.Contains(spec.Name, "://"):
		return Spec{}, machine.Refuse(CodeBadModel, specFix, "the model's name is missing")
	case strings.HasSuffix(text, "@"):
		return Spec{}, machine.Refuse(CodeBadModel, specFix, "the URL after @ is missing")
	case len(spec.Name) > 256 || strings.ContainsFunc(spec.Name, odd):
		return Spec{}, machine.Refuse(CodeBadModel, specFix, "a model's name has at most 256 bytes, and no spaces or control characters")
	case at == nil:
		return spec, nil
	}
	if _, err := parseEndpoint(spec.BaseURL, "the URL of "+spec.Name); err != nil {
		return Spec{}, err
	}
	return spec, nil
}

// String is NAME[@BASE_URL] without the URL's credentials and query.
func (s Spec) String() string {
	e, err := parseEndpoint(s.BaseURL, "")
	if err != nil {
		return s.Name
	}
	return s.Name + "@" + e.base
}

// endpoint is a base URL, taken apart.
type endpoint struct {
	base  string // without credentials, query, default port and final slash
	guess bool   // the path has no version, so the API may be under base/v1
	user  *url.Userinfo
	query string
}

const chatPath = "/chat/completions"

// parseEndpoint reads a base URL as people write it. Its error names the URL by what,
// because a URL that cannot be parsed cannot be masked.
func parseEndpoint(text, what string) (endpoint, error) {
	text = strings.TrimSpace(text)
	if !strings.Contains(text, ":/") {
		text = schemeFor(text) + "://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
		return endpoint{}, machine.Refuse(CodeBadModel, "write it as http://HOST:PORT/v1 or https://HOST/v1, and percent-encode a password", "%s is not an HTTP URL", what)
	}
	host := strings.TrimSuffix(strings.ToLower(u.Host), map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
	path, exact := strings.CutSuffix(strings.TrimRight(u.EscapedPath(), "/"), chatPath)
	switch {
	case exact:
	case host == "openrouter.ai" && (path == "" || path == "/api"):
		path = "/api/v1"
	case path == "":
		path = "/v1"
	}
	origin := url.URL{Scheme: u.Scheme, Host: host}
	return endpoint{base: origin.String() + path, guess: !exact && !version.MatchString(path), user: u.User, query: u.RawQuery}, nil
}

// schemeFor is https for a public name or address, so that no key crosses the internet in the clear.
func schemeFor(address string) string {
	host, _, _ := strings.Cut(address, "/")
	host = host[strings.LastIndexByte(host, '@')+1:]
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if ip, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		if ip.IsLoopback() || ip.IsPrivate() || ip.IsUnspecified() {
			return "http"
		}
	} else if !strings.Contains(host, ".") || strings.HasSuffix(host, ".local") || strings.HasSuffix(host, ".internal") {
		return "http"
	}
	return "https"
}

// same reports whether two base URLs name one API.
func (e endpoint) same(other endpoint) bool {
	return strings.TrimSuffix(e.base, "/v1") == strings.TrimSuffix(other.base, "/v1")
}
