package httpapi

import (
	"net/http"

	"github.com/deliberd/deliberd/internal/sys/token"
)

// Bearer returns the bearer token of a request, or "" if it has none.
func Bearer(r *http.Request) string { return BearerOf(r.Header.Get("Authorization")) }

// BearerOf is [Bearer] for the value of an Authorization header.
func BearerOf(header string) string {
	text, _ := token.Bearer(header) // the caller decides how to refuse a request without one
	return text
}
