package tasks

import (
	"context"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// Agent supplies tasks. Its methods are safe for concurrent use and return when
// their context ends. An [*Error] or a *machine.Refusal is shown to the client;
// other errors are only logged.
type Agent interface {
	// Authenticate finds whom an Authorization header speaks for. It is asked
	// again while a call waits.
	Authenticate(ctx context.Context, header string) (Caller, error)
	// Send takes a well-formed message. It answers with a message, or with the
	// task as the message has left it and the updates that follow.
	Send(ctx context.Context, who Caller, m *Message, want Detail) (Event, Updates, error)
	// Get returns a task and the updates that follow.
	Get(ctx context.Context, who Caller, id string, want Detail) (*Task, Updates, error)
	// List returns the caller's tasks in any order. Only id, context, state and
	// timestamp are needed.
	List(ctx context.Context, who Caller) ([]*Task, error)
	// Cancel ends a task. reason may be empty.
	Cancel(ctx context.Context, who Caller, id, reason string) error
}

// Caller is who has authenticated.
type Caller struct {
	ID       string    `json:"id"`
	Operator string    `json:"operator"`           // who answers for the caller
	KID      string    `json:"kid"`                // the key behind the token
	TokenID  string    `json:"token_id,omitempty"` // the public id of a hosted token
	Key      *sign.Key `json:"-"`                  // the key, if this node hosts it
	// Asks says that the key signs only after its holder has agreed.
	Asks bool `json:"-"`
	// Activated is set by the server if the call activates the agent's [Extension].
	Activated bool `json:"-"`
	Extra     any  `json:"-"` // the agent's own
}

// Detail says which costly parts of a task are wanted. An agent may return more.
type Detail struct{ History, Artifacts bool }

// Updates waits for a task's next status and artifact updates; a terminal status is
// the last. After an error it can be called again and has lost nothing. It holds
// no resources between calls.
type Updates func(ctx context.Context) ([]Event, error)
