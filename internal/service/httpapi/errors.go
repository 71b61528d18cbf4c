package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

// badToken is a refusal of a credential, which is 401 whatever its code.
type badToken struct{ error }

func (b badToken) Unwrap() error { return b.error }

// BadToken marks an error of authentication. Errors that say nothing about the token,
// such as not_ready, and nil stay as they are.
func BadToken(err error) error {
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return badToken{err}
	}
	return err
}

// Explain is what a client is told of an error, and its status. The text of an unexpected
// error goes to the log only.
func (i Interface) Explain(err error) (int, *machine.Refusal) {
	refusal, ok := machine.IsRefusal(err)
	switch {
	case errors.As(err, new(badToken)):
		return http.StatusUnauthorized, refusal
	case ok:
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		refusal = machine.Refuse(api.CodeTimeout, "send the same request again: a write keeps its id and counts once", "the node did not answer in time")
	default:
		i.log.Error("a request failed", "interface", i.name, "err", err)
		refusal = machine.Refuse(api.CodeInternal, "look into the node's log, or try another node", "the node could not carry this out")
	}
	return i.name.Status(refusal.Code), refusal
}

// Refusing is [Interface.Explain] for a response that is about to be written, in any form.
// It sets the headers that go with the status, and the connection's deadlines.
func (i Interface) Refusing(w http.ResponseWriter, err error) (int, *machine.Refusal) {
	status, refusal := i.Explain(err)
	SetHeaders(w, status, refusal)
	setDeadlines(w)
	return status, refusal
}

// SetHeaders sets the headers that go with the status of a refusal.
func SetHeaders(w http.ResponseWriter, status int, refusal *machine.Refusal) {
	if status == http.StatusUnauthorized && w.Header().Get("WWW-Authenticate") == "" {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	if Transient(status) && refusal.Code != noModel {
		ms, _ := strconv.ParseFloat(fmt.Sprint(refusal.Data["wait_ms"]), 64) // a number of any type, or absent
		w.Header().Set("Retry-After", strconv.Itoa(int(ms/1000)+1))
	}
}

// Refuse responds with {"error": {code, message, fix, data}} and returns the code.
func (i Interface) Refuse(w http.ResponseWriter, err error) (code string) {
	status, refusal := i.Refusing(w, err)
	api.WriteRefusal(w, status, refusal)
	return refusal.Code
}

// WrongMethod is the refusal of a method that a resource does not have. It sets Allow.
func WrongMethod(w http.ResponseWriter, r *http.Request, allowed string) error {
	w.Header().Set("Allow", allowed)
	return machine.Refuse(CodeMethod, "use "+allowed, "this resource does not take %.16s", r.Method)
}
