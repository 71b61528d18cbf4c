// Package oauth is the OAuth 2.1 authorization server for a node's /mcp endpoint.
//
// An account's grant is a delegation: a secondary key that the person adds with registry.delegate, signed in
// the browser. The cluster enforces its scope and expiry, and revoking the key ends the grant. The
// node keeps the key as a hosted token, which reaches the client only encrypted, inside its access
// and refresh tokens. The client therefore cannot use it at any other endpoint.
//
// Nothing is stored before a person has signed. A client's id contains its registration, an
// authorization request travels in the console's URL, and the delegation's key is derived from it.
//
// A guest's grant is one hosted seat. The browser takes the seat and keeps its viewer token. The node
// keeps a copy under a hosted token that has no key, so revoking the grant leaves the person their seat.
//
// The authorization code, PKCE and refresh flows are those of github.com/go-oauth2/oauth2.
package oauth
