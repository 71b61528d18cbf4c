// Package scratch is how a query applies actions to a state that is never stored. Package fsm provides that
// state, and membership.preview and package moves use it.
package scratch

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// Action is an action that nobody has signed.
type Action struct {
	Actor string
	KID   string // the actor's primary key if empty
	Kind  string
	Body  any
	// Unproven also takes the signatures inside the body as valid.
	Unproven bool
}

// Event is an event that would be logged.
type Event struct {
	Type    string          `json:"type"`
	Subject string          `json:"subject"`
	Data    json.RawMessage `json:"data"`
}

// State is the present state with the actions that have been applied to it.
type State interface {
	// Apply decides an action in an entry of its own, at the present state's time and without charging a quota.
	// It errs with the action's refusal.
	Apply(Action) (result json.RawMessage, _ error)
	// View is a machine's keys and the context of reads.
	View(name string) (machine.Tx, machine.Ctx, error)
	// Events lists those that a reader may read. Rights that the actions would give do not count.
	Events(reader string) ([]Event, error)
}

// World is a [machine.World] that offers scratch states. Only queries make one.
type World interface {
	Scratch() (State, error)
	IsScratch() bool
}

// Is reports whether a world is that of a scratch state.
func Is(w machine.World) bool {
	wider, ok := w.(World)
	return ok && wider.IsScratch()
}

// Over makes a scratch state above a world.
func Over(w machine.World) (State, error) {
	if wider, ok := w.(World); ok {
		return wider.Scratch()
	}
	return nil, machine.Refuse(machine.CodeUnknownKind, "run the machine with package fsm", "this world has no previews")
}
