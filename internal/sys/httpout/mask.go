package httpout

import (
	"cmp"
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const masked = "[redacted]"

// MaskURL is a URL fit for a message or a log: without its user, password, query values and fragment.
// It works on the text, so that a mistyped URL is masked too.
func MaskURL(address string) string {
	scheme, rest, found := strings.Cut(address, "://")
	if scheme += "://"; !found || strings.ContainsAny(scheme, "@?#") {
		scheme, rest = "", address
	}
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		if strings.ContainsAny(rest[:at], "?#") { // a password with such a character, or a query with an @
			return scheme + masked
		}
		rest = masked + rest[at:]
	}
	rest, _, _ = strings.Cut(rest, "#")
	if path, _, found := strings.Cut(rest, "?"); found {
		rest = path + "?" + masked
	}
	return scheme + rest
}

// Secrets are credentials, in the forms in which a server may echo them.
type Secrets []string

// harmless matches the names of headers and query parameters that carry no credentials.
var harmless = lazyregexp.New(`(?i)^(accept.*|content-.*|user-agent|mcp-(protocol-version|method|name|param-.*)|last-event-id|webhook-.*|api-version|format)$`)

// SecretsOf lists what may be secret in a request: the URL's password, and the values of its query and headers.
func SecretsOf(u *url.URL, header http.Header) (all Secrets) {
	if u.User != nil {
		password, _ := u.User.Password()
		all = all.With(cmp.Or(password, u.User.Username())).With(base64.StdEncoding.EncodeToString([]byte(u.User.Username() + ":" + password)))
	}
	for _, fields := range []map[string][]string{u.Query(), header} {
		for name, values := range fields {
			for _, value := range values {
				if _, token, found := strings.Cut(value, " "); found && strings.HasSuffix(strings.ToLower(name), "authorization") {
					value = token
				}
				if len(value) > 3 && !harmless.MatchString(name) {
					all = all.With(value)
				}
			}
		}
	}
	return all
}

// With adds a secret.
func (s Secrets) With(secret string) Secrets {
	s = append(slices.Clip(s), secret, url.QueryEscape(secret))
	slices.SortFunc(s, func(a, b string) int { return len(b) - len(a) }) // one may begin another
	return s
}

// Hide masks the secrets that have at least the given length.
func (s Secrets) Hide(text string, atLeast int) string {
	var pairs []string
	for _, secret := range s {
		if len(secret) >= max(1, atLeast) {
			pairs = append(pairs, secret, masked)
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

var token = lazyregexp.New(`[\w*.+/=-]{8,}`)

// Mask hides all secrets, and every word that has eight characters in a row of one.
func (s Secrets) Mask(text string) string {
	const part = 8
	return token.ReplaceAllStringFunc(s.Hide(text, 1), func(word string) string {
		for _, secret := range s {
			for i := 0; i+part <= len(secret); i++ {
				if strings.Contains(word, secret[i:i+part]) {
					return masked
				}
			}
		}
		return word
	})
}

// Line is a server's text, fit for an error: masked, and one printable line of at most 200 characters.
func (s Secrets) Line(text string) string {
	words := strings.FieldsFunc(s.Mask(text[:min(len(text), 16<<10)]), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	line := []rune(strings.Join(words, " "))
	if len(line) > 200 {
		return string(line[:199]) + "…"
	}
	return string(line)
}
