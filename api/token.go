package api

import "github.com/deliberd/deliberd/internal/sys/token"

// TokenVerifier checks the bearer tokens that authenticate reads. Its Authenticate field
// is usually [Backend.Authenticate].
type TokenVerifier = token.Verifier

// TokenClaims is what a bearer token states.
type TokenClaims = token.Claims
