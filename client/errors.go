package client

import (
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// Error is why a call failed: the cluster's refusal, or a code of this
// package (unreachable, bad_answer, no_identity, bad_identity, bad_endpoint).
type Error struct {
	Code    string         `json:"code"`           // stable
	Message string         `json:"message"`        // a sentence
	Fix     string         `json:"fix"`            // what to do next
	Data    map[string]any `json:"data,omitempty"` // values the reader needs, such as the id to support instead
	cause   error

	proof     *proof.Proof // that came with a refusal; not verified
	proven    bool         // the client has verified that the state keeps this refusal
	unsettled *Action      // see [UnknownOutcome]
	connected bool         // the request had a connection before it failed
}

// Codes of this package.
const (
	CodeUnreachable = api.CodeUnreachable // no node could be reached; a write may or may not have been ordered
	CodeBadAnswer   = "bad_answer"        // what answered is no deliberd node
	CodeNoIdentity  = "no_identity"       // the call needs an identity and the client has none
	CodeBadEndpoint = "bad_endpoint"
)

func (e *Error) Error() string {
	return fmt.Sprintf("%s (%s)", strings.TrimSuffix(e.Message, "."), e.Code)
}

// Unwrap is the transport's error, if there was one.
func (e *Error) Unwrap() error { return e.cause }

// CodeOf is the code of an [*Error], and empty for any other error.
func CodeOf(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}

// AsError finds the [*Error] in an error, or makes one of its [*machine.Refusal]. It
// reports false for an error that has no code.
func AsError(err error) (*Error, bool) {
	if e, ok := errors.AsType[*Error](err); ok {
		return e, true
	}
	return errors.AsType[*Error](fromRefusal(err))
}

func failure(code, fix, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...), Fix: fix}
}

// fromRefusal makes an [*Error] of a refusal found without a node.
func fromRefusal(err error) error {
	if r, ok := machine.IsRefusal(err); ok {
		return &Error{Code: r.Code, Message: r.Message, Fix: r.Fix, Data: r.Data}
	}
	return err
}

// with is a copy of the error whose data have one more value.
func (e *Error) with(name string, value any) *Error {
	extended := *e
	extended.Data = map[string]any{}
	maps.Copy(extended.Data, e.Data)
	extended.Data[name] = value
	return &extended
}

// fromNode takes an error that a node has sent. Callers act on what the client has found out about the voters,
// so a node must not pass its own word off as such a finding.
func fromNode(e *Error) error {
	if e.Code == proof.CodeRecovered || ofOtherVoters(e) {
		return unproven("the node claims %s, and proves nothing", e.Code)
	}
	return e
}

// elsewhere reports whether another node, or the same a little later, may answer.
func (e *Error) elsewhere() bool {
	return api.Unavailable(e.Code)
}

// unsent reports whether a request failed without ever having had a connection. A dial error alone
// does not show that: net/http dials again if a reused connection breaks.
func (e *Error) unsent() bool {
	failed, ok := errors.AsType[*net.OpError](e.cause)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](e.cause)
	return (untrusted || ok && failed.Op == "dial") && !e.connected
}

// waitHint is how long a busy node asks the client to wait; 0 if it does not.
func (e *Error) waitHint() time.Duration {
	ms, _ := e.Data["wait_ms"].(float64)
	if e.Code != api.CodeBusy {
		return 0
	}
	return time.Duration(min(ms, float64(time.Hour.Milliseconds()))) * time.Millisecond
}

// lostNode reports whether the node gave no answer of its own, or is going away.
func (e *Error) lostNode() bool {
	return e.cause != nil || e.Code == CodeUnreachable || e.Code == api.CodeStopping
}
