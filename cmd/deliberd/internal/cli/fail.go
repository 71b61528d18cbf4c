package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/deliberatic"
	clauses "github.com/deliberd/deliberd/internal/base/advice"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
)

// UsageError is a command line or a configuration that cannot be carried out.
type UsageError struct {
	Message string
	Fix     string // empty: --help shows it
}

func (e *UsageError) Error() string { return e.Message }

func Usage(format string, args ...any) error {
	return &UsageError{Message: fmt.Sprintf(format, args...)}
}

// Fail prints an error and returns the exit code that goes with it.
func (a *App) Fail(err error) int {
	e := Timed(a.DescribeTyped(err))
	code := ExitRefused
	if e.Code == "usage" {
		code = ExitUsage
	}
	if a.JSONErrors() {
		enc := json.NewEncoder(a.Err)
		enc.SetEscapeHTML(false)
		_ = enc.Encode(map[string]*client.Error{"error": e}) // nowhere left to tell
		return code
	}
	if _, ok := errors.AsType[typo](err); ok {
		e.Message, e.Fix = e.Message+"; "+e.Fix, ""
	}
	fmt.Fprintf(a.Err, "error: %s (%s)\n", Visible(strings.TrimSuffix(e.Message, ".")), e.Code)
	if e.Fix != "" {
		fmt.Fprintf(a.Err, "try: %s\n", Visible(e.Fix))
	}
	if result, ok := e.Data["result"].(json.RawMessage); ok && e.Code == CodeNoField {
		fmt.Fprintf(a.Err, "result: %s\n", result)
	}
	return code
}

// Interruption is the error of a command that a signal has ended.
func Interruption() *client.Error {
	return &client.Error{
		Code:    "interrupted",
		Message: "the command was interrupted",
		Fix:     "run it again; if it changes something, check first whether it took effect",
	}
}

// Interrupted is the error of a command whose context was canceled. A failure with
// another cause, such as a violation found before, stays as it is.
func (a *App) Interrupted(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return err
	}
	e := a.DescribeTyped(err)
	switch {
	case e.Code == api.CodeUnknown, e.Code == api.CodeTimeout, e.Code == string(bounce.Aborted): // their advice still applies
	case errors.Is(err, context.Canceled), errors.Is(err, context.Cause(ctx)), e.Code == api.CodeUnreachable, api.Unavailable(e.Code):
		plain := Interruption()
		e.Message, e.Fix = plain.Message, withLookUp(plain.Fix, err)
	default:
		return err
	}
	e.Code = "interrupted"
	return e
}

// outcomeUnknown replaces the advice to send the same action again, which a command cannot do.
const outcomeUnknown = "the action may still take effect, and the command would send a new one: check its result before you run it again; `deliberd status` shows whether the voters attest"

// checkFirst does so for the other errors that leave the outcome unknown.
const checkFirst = "the command would send a new action, so check that this one had no effect before you run it again"

// withLookUp adds the command that shows what became of an action with an unknown outcome.
func withLookUp(fix string, err error) string {
	action, unknown := client.UnknownOutcome(err)
	command := "`deliberd proof get " + action.ID + "`"
	if !unknown || strings.Contains(fix, command) {
		return fix
	}
	return clauses.Add(fix, "if the action is in the log, "+command+" proves its answer when "+action.Actor+
		" runs it at a node that you trust, and `deliberd proof verify` shows whether that answer is a refusal; "+
		"otherwise it reports not_found, which does not rule out that the action runs later")
}

// Describe puts any error into the one form in which errors are shown.
func Describe(err error) *client.Error {
	return describeWith(err, func(fix string) string { return fix })
}

// DescribeTyped is [Describe] with advice that names commands instead of methods.
func (a *App) DescribeTyped(err error) *client.Error { return describeWith(err, a.Typed) }

func describeWith(err error, typed func(fix string) string) *client.Error {
	var (
		known   *client.Error
		wrong   *UsageError
		unread  *input.Error
		failure *merkle.Failure
	)
	if better := (advice{}); errors.As(err, &better) {
		e := describeWith(better.error, typed)
		e.Fix = withLookUp(better.fix, err)
		return e
	}
	switch {
	case errors.As(err, &wrong):
		return &client.Error{Code: "usage", Message: wrong.Message, Fix: cmp.Or(wrong.Fix, "add --help to see the flags and an example")}
	case errors.As(err, &unread):
		return &client.Error{Code: "usage", Message: unread.Error(), Fix: unread.Fix}
	case errors.As(err, &known):
		e := *known
		if e.Fix = typed(e.Fix) + optionsIn(&e); e.Data["action_id"] != nil && (e.Code == api.CodeTimeout || e.Code == api.CodeUnknown) {
			e.Fix = outcomeUnknown
		} else if _, unknown := client.UnknownOutcome(known); unknown && e.Code == machine.CodeRevoked {
			e.Fix = clauses.Without(e.Fix, "may take effect") // this key can neither repeat the action nor look it up
			return &e
		} else if unknown {
			e.Fix = clauses.Add(clauses.Without(e.Fix, "may take effect"), checkFirst)
		}
		e.Fix = withLookUp(e.Fix, known)
		return &e
	case errors.As(err, &failure):
		return &client.Error{Code: failure.Code, Message: strings.TrimPrefix(failure.Error(), failure.Code+": "), Fix: "get the file again from a node you trust: deliberd evidence export", Data: map[string]any{"leaf": failure.Leaf, "kind": failure.Kind}}
	}
	if e := describeCoalition(err); e != nil {
		return e
	}
	if r, ok := machine.IsRefusal(err); ok {
		e := &client.Error{Code: r.Code, Message: r.Message, Fix: typed(r.Fix), Data: r.Data}
		if r.Code == member.CodeUnreachable {
			e.Fix += "; --node URL names another node"
		}
		return e
	}
	e := &client.Error{Code: "failed", Message: err.Error()}
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		e.Fix = "check the path, that its directory exists, and its permissions"
	}
	return e
}

// optionsIn lists the options of a round that has refused an answer.
func optionsIn(e *client.Error) string {
	options, err := canon.Marshal(e.Data["options"])
	if e.Code != deliberatic.CodeUnknownOption || err != nil || options[0] != '[' {
		return ""
	}
	return ": " + Line(string(options[1:len(options)-1]), 2000)
}

// describeCoalition is the form of what a Coalition's host refused, and of a host
// that broke its word; nil for any other error.
func describeCoalition(err error) *client.Error {
	var (
		no     *coalition.Refusal
		breach *member.Breach
		log    *coalition.LogError
	)
	switch {
	case errors.As(err, &breach):
		e := &client.Error{Code: string(breach.Reason), Message: breach.Error(), Fix: "do not rely on this host"}
		if len(breach.Proof.Said) > 0 {
			e.Fix += fmt.Sprintf("; the proof for others is in proof-%d.json in the membership's directory: deliberd coalition verify --proof FILE", breach.Seq)
		}
		return e
	case errors.As(err, &log):
		return &client.Error{Code: string(log.Reason), Message: log.Error(), Fix: "get the log again from the host; if it stays so, do not rely on the host"}
	case errors.As(err, &no):
		e := &client.Error{Code: string(no.Code), Message: "refused: " + cmp.Or(member.Printable(no.Detail.Message, 400), strings.ReplaceAll(string(no.Code), "_", " ")), Fix: cmp.Or(refusalFixes[no.Code], "look at the Coalition again: deliberd coalition show")}
		if no.Detail.PolicyID == host.PolicyQuarantine {
			e.Fix = "ask the Coalition's opener to release you"
		}
		if no.Detail.RetryAfterMS > 0 {
			e.Data = map[string]any{"wait_ms": float64(no.Detail.RetryAfterMS)}
		}
		return e
	}
	return nil
}

// refusalFixes is what a member can do about a refusal.
var refusalFixes = map[coalition.Code]string{
	coalition.StageMismatch:      "wait until the task or the Coalition has got that far: deliberd coalition show",
	coalition.NotAuthorized:      "name only what you can see and what is your owner's: deliberd coalition show",
	coalition.StaleSubject:       "it has changed: decide again",
	coalition.StewardBlocked:     "say it otherwise, or to fewer with --only",
	coalition.ScopeViolation:     "name with --only who may see what it is about",
	coalition.UnknownParticipant: "join first; who left cannot come back",
	coalition.RateLimited:        "try again after data.wait_ms",
}
