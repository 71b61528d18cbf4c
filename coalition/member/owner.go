package member

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// Question is a decision that only the owner can make.
type Question struct {
	CoalitionID string             `json:"coalition_id"`
	Participant string             `json:"participant"`
	Subject     coalition.Subject  `json:"subject"`
	Choice      string             `json:"choice"`             // of a tension, the option; otherwise the subject's id
	About       string             `json:"about,omitempty"`    // what the host says the subject is
	Terms       []string           `json:"terms,omitempty"`    // what consent is given to, as far as the member sees it
	Deadline    string             `json:"deadline,omitempty"` // RFC 3339
	Answer      string             `json:"answer,omitempty"`   // yes or no, once this member has sent it
	Decided     []string           `json:"decided,omitempty"`  // whose answers the member has seen
	Waits       []string           `json:"waits_for,omitempty"`
	Options     []coalition.Option `json:"options,omitempty"` // of a tension
	Tasks       []string           `json:"tasks,omitempty"`   // that it is about, as far as the member sees
	Closed      bool               `json:"closed,omitempty"`  // decided, refused, superseded or expired: it takes no more answers
}

// Lines say for people what is to be decided. They hold nothing that could steer a
// terminal.
func (q Question) Lines() []string {
	out := []string{fmt.Sprintf("%s %s, revision %d", q.Subject.Kind, q.Subject.ID, q.Subject.Revision)}
	if q.Choice != q.Subject.ID {
		out = append(out, "option "+Printable(q.Choice, 128))
	}
	if q.About != "" {
		out = append(out, "the host says: "+Printable(q.About, 500))
	}
	for _, t := range q.Terms {
		out = append(out, "- "+Printable(t, 500))
	}
	if q.Deadline != "" {
		out = append(out, "until "+Printable(q.Deadline, 40))
	}
	return out
}

// Owner is the person or organization that a member speaks for. The owner's key is
// behind this interface, so the agent cannot stand in for it.
type Owner interface {
	// Bind signs that the owner's key speaks for a participant of a Coalition.
	Bind(ctx context.Context, coalitionID, participant string, j coalition.Join) (coalition.Join, error)
	// Decide asks the owner, and signs what the answer was: yes or no. Where there
	// is no answer it refuses with undecided and signs nothing.
	Decide(ctx context.Context, q Question) (coalition.Decide, error)
}

// CodeUndecided is the code of a question that the owner did not answer.
const CodeUndecided = "undecided"

// Reply is an owner's answer to a question.
type Reply int

// The replies. The zero value decides nothing.
const (
	Undecided Reply = iota
	Yes
	No
)

// Ask puts a question to an owner and waits for the answer.
type Ask func(context.Context, Question) (Reply, error)

// NewOwner is an owner whose key is at hand, and who is asked by ask.
func NewOwner(key coalition.Key, ask Ask) Owner {
	return owner{func() coalition.Key { return key }, ask}
}

// owner keeps the key in a function: nothing that prints a value shows it.
type owner struct {
	key func() coalition.Key
	ask Ask
}

func (o owner) Bind(_ context.Context, coalitionID, participant string, j coalition.Join) (coalition.Join, error) {
	return o.key().SignJoin(coalitionID, participant, j)
}

func (o owner) Decide(ctx context.Context, q Question) (coalition.Decide, error) {
	reply, err := o.ask(ctx, q)
	if err != nil {
		return coalition.Decide{}, err
	}
	if reply != Yes && reply != No {
		return coalition.Decide{}, machine.Refuse(CodeUndecided, "ask again, before the deadline", "the owner has not decided about %s %s", q.Subject.Kind, q.Subject.ID)
	}
	return o.key().SignConsent(q.CoalitionID, q.Participant, coalition.Decide{
		Subject: q.Subject, Choice: q.Choice, Consent: reply == Yes, DecidedAt: time.Now().UTC().Format(time.RFC3339),
	})
}

// Terminal asks at a terminal. Only the words yes and no decide. It returns when
// a line was typed: a context cannot interrupt that.
func Terminal(in io.Reader, out io.Writer) Ask {
	lines := input.NewLines(in, input.MaxTyped)
	return func(ctx context.Context, q Question) (Reply, error) {
		fmt.Fprintf(out, "%s asks %s to decide.\n  %s\n", q.CoalitionID, Printable(q.Participant, 128), strings.Join(q.Lines(), "\n  "))
		fmt.Fprint(out, "Do you consent? Type yes or no; anything else decides nothing: ")
		text, err := lines.Next()
		if err != nil {
			fmt.Fprintln(out) // nobody has ended the line
		}
		if err != nil && err != io.EOF {
			return Undecided, err
		}
		if ctx.Err() != nil { // too late to count
			return Undecided, ctx.Err()
		}
		switch strings.ToLower(strings.TrimSpace(string(text))) {
		case "yes":
			return Yes, nil
		case "no":
			return No, nil
		}
		return Undecided, nil
	}
}
