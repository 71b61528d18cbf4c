package host

import (
	"cmp"
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// fixes say what a participant can do about a refusal.
var fixes = map[coalition.Code]string{
	coalition.SchemaInvalid:      "send what the schema of the type describes, under a new event_id",
	coalition.BadSignature:       "sign with the key of the pinned card; consents and proofs with the owner's key",
	coalition.SenderMismatch:     "sign for the participant and card that the connection belongs to",
	coalition.UnknownParticipant: "join first",
	coalition.StageMismatch:      "wait until the Coalition or the task takes such a message",
	coalition.ScopeViolation:     "narrow the scope",
	coalition.NotAuthorized:      "leave it to whom it is for",
	coalition.NotADecider:        "leave it to the deciders",
	coalition.StaleSubject:       "read the present revision and decide again",
	coalition.DuplicateMismatch:  "send it under a new event_id",
	coalition.StewardBlocked:     "say it in another way, or ask a person",
	coalition.DeadlineExceeded:   "nothing: the time is over",
	coalition.RateLimited:        "send the same envelope again after data.wait_ms",
	coalition.BudgetExhausted:    "nothing: the Coalition goes on without it",
	coalition.PackViolation:      "revise it",
}

// refusal is the machine's form of a refusal of package coalition; other errors pass.
func refusal(err error) error {
	var r *coalition.Refusal
	if !errors.As(err, &r) {
		return err
	}
	out := machine.Refuse(string(r.Code), fixes[r.Code], "%s", cmp.Or(r.Detail.Message, string(r.Code)))
	if r.Detail.PolicyID != "" {
		out = out.With("policy_id", r.Detail.PolicyID)
	}
	if r.Detail.RetryAfterMS > 0 {
		out = out.With("wait_ms", int64(r.Detail.RetryAfterMS)).Passing()
	}
	return out
}

// Reason is why an envelope was refused: codes and values, never texts, since the
// state keeps it. [Reader.Explain] has the words.
type Reason struct {
	Code     string `json:"code"`
	PolicyID string `json:"policy_id,omitempty"`
	WaitMS   int64  `json:"wait_ms,omitempty" doc:"Milliseconds to wait before the same envelope can be sent again."`
}

func reasonOf(r *machine.Refusal) *Reason {
	out := &Reason{Code: r.Code}
	out.PolicyID, _ = r.Data["policy_id"].(string)
	switch wait := r.Data["wait_ms"].(type) {
	case int:
		out.WaitMS = int64(wait)
	case int64:
		out.WaitMS = wait
	}
	return out
}

// RefusalOf is the protocol's form of a refusal of a participant's envelope or of
// coalition.sign, whose ref is the refused event; nil for any other error, which
// says something of the cluster and not of the envelope.
func RefusalOf(err error, event string) *coalition.Refusal {
	r, ok := machine.IsRefusal(err)
	if !ok {
		return nil
	}
	code := coalition.Code(r.Code)
	if _, ours := fixes[code]; !ours {
		return nil
	}
	out := &coalition.Refusal{Code: code, Ref: event}
	if code == coalition.DuplicateMismatch {
		return out // says nothing about the first
	}
	out.Detail.Message = r.Message
	out.Detail.PolicyID, _ = r.Data["policy_id"].(string)
	switch wait := r.Data["wait_ms"].(type) { // a number has gone through JSON
	case int64:
		out.Detail.RetryAfterMS = uint64(wait)
	case float64:
		out.Detail.RetryAfterMS = uint64(wait)
	}
	return out
}

func refuse(code coalition.Code, message string) error {
	return refusal(&coalition.Refusal{Code: code, Detail: coalition.Detail{Message: message}})
}
