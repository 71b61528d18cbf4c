package httpapi

import (
	"net/http"
	"strings"
)

// Bearer returns the bearer token of a request, or "" if it has none. The token may
// contain spaces, because a program that embeds a host chooses its own admin token.
func Bearer(r *http.Request) string { return BearerOf(r.Header.Get("Authorization")) }

// BearerOf is [Bearer] for the value of an Authorization header.
func BearerOf(header string) string {
	scheme, token, _ := strings.Cut(header, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}
