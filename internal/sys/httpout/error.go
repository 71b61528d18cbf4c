package httpout

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Problem is the kind of a failure. The values are stable, and appear in webhooks' state.
type Problem string

// The problems.
const (
	Unreachable Problem = "unreachable" // no connection, or one that broke
	Private     Problem = "private_address"
	Timeout     Problem = "timeout"
	TLS         Problem = "tls"
	Redirect    Problem = "redirect"
	Status      Problem = "status"
	TooLarge    Problem = "too_large"
)

// ErrPrivate is what a dialer returns for an address that may not be called.
var ErrPrivate = errors.New("the address is not a public one")

// Error is a failed request. Its message has neither the request's URL nor its credentials.
type Error struct {
	Problem    Problem
	Status     int           // of the response; 0 if there is none
	RetryAfter time.Duration // that the response asks for
	Transient  bool          // the same request may succeed later
	Broken     bool          // a connection was made, and ended early
	Unsent     bool          // no connection was made, so the server has not seen the request
	Attempts   int           // that [Policy.Do] made

	detail string
	cause  error
}

func (e *Error) Error() string {
	text := e.detail
	if e.RetryAfter > 0 {
		text += fmt.Sprintf(" (Retry-After: %.0f s)", e.RetryAfter.Seconds())
	}
	if e.Attempts > 1 {
		text += fmt.Sprintf(" (%d attempts)", e.Attempts)
	}
	return text
}

// Unwrap is for errors.Is. The cause's own message is not masked.
func (e *Error) Unwrap() error { return e.cause }

// Advice is what the person who configured the URL should do.
func (e *Error) Advice() string {
	switch {
	case e.Problem == TLS:
		return "check that the server speaks TLS on this port, and that its certificate is current, names this host and comes from an authority that this machine trusts"
	case e.Problem == Redirect:
		return "redirects are not followed: configure the final URL or, if this is a sign-in page, credentials"
	case e.Problem == Private:
		return "use a public address, or ask the operator to allow this network"
	case e.Problem == Unreachable, e.Problem == Timeout:
		return "check the URL, the network, and that the server is running"
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return "check the credentials"
	case e.Transient:
		return "try again later"
	}
	return "check the URL, and see the server's log"
}

// Classify describes the error of a transport.
func Classify(err error, secrets Secrets) *Error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	e := &Error{Problem: Unreachable, cause: err, detail: secrets.Line(err.Error())}
	op, _ := errors.AsType[*net.OpError](err)
	dns, _ := errors.AsType[*net.DNSError](err)
	slow, _ := errors.AsType[net.Error](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	says := func(part string) bool { return strings.Contains(err.Error(), part) }
	e.Unsent = op != nil && (op.Op == "dial" || op.Op == "proxyconnect")
	switch {
	case errors.Is(err, ErrPrivate):
		e.Problem = Private
	case untrusted || errors.Is(err, http.ErrSchemeMismatch) || says("tls: "): // crypto/tls has no type for most of its errors
		e.Problem, e.detail = TLS, "TLS failed: "+e.detail
		e.Unsent = untrusted || errors.Is(err, http.ErrSchemeMismatch)
	case errors.Is(err, context.DeadlineExceeded), slow != nil && slow.Timeout():
		e.Problem, e.Transient = Timeout, true
	default:
		e.Broken = errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) ||
			op != nil && (op.Op == "read" || op.Op == "write") || slices.ContainsFunc([]string{"GOAWAY", "stream error", "closed idle connection"}, says)
		e.Transient = e.Broken || e.Unsent && (dns == nil || !dns.IsNotFound)
	}
	return e
}
