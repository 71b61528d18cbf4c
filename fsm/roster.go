package fsm

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// rosterDirectory is a [Directory] that follows changes of the operators.
type rosterDirectory interface {
	Roster(tx machine.Tx) roster.Registry
}

// reservations is a [Membership] that can add operators.
type reservations interface {
	Reserved(tx machine.Tx, id string) (bool, error)
}

// confirmations is a [Membership] whose nodes can be unconfirmed.
type confirmations interface {
	Unconfirmed(tx machine.Tx, node string) (bool, error)
}

// quotaVoting is a [Membership] in which operators vote on their quotas.
type quotaVoting interface {
	QuotaVotes(machine.Tx, machine.Ctx) roster.QuotaVotes
}

// QuotaVotes serves [roster.QuotaVotesOf].
func (w world) QuotaVotes(ctx machine.Ctx) roster.QuotaVotes {
	if m, ok := w.f.membership.(quotaVoting); ok {
		return m.QuotaVotes(w.membership(), ctx)
	}
	return nil
}

// Registry implements [roster.World].
func (w world) Registry() roster.Registry {
	if d, ok := w.f.directory.(rosterDirectory); ok {
		return d.Roster(w.registry())
	}
	return nil
}

// Reserved implements [roster.World].
func (w world) Reserved(id string) (bool, error) {
	if m, ok := w.f.membership.(reservations); ok {
		return m.Reserved(w.membership(), id)
	}
	return false, nil
}

// Unconfirmed implements [roster.Confirmations].
func (w world) Unconfirmed(node string) (bool, error) {
	if m, ok := w.f.membership.(confirmations); ok {
		return m.Unconfirmed(w.membership(), node)
	}
	return false, nil
}

// Query implements [roster.Querier].
func (w world) Query(name, reader string, params json.RawMessage) (json.RawMessage, error) {
	return w.f.Query(w.tx, name, reader, params)
}

// needPrimary refuses an administrative action that a secondary key has signed.
func (w world) needPrimary(actor, kid string, kind machine.Kind) (*machine.Refusal, error) {
	if !roster.NeedsPrimary(kind.Name, kind.By) {
		return nil, nil
	}
	if primary, err := w.HoldsKey(actor, kid); primary || err != nil {
		return nil, err
	}
	return machine.Refuse(roster.CodeOutOfScope, "sign it with the operator's primary key, on the command line", "a device or delegation of %s may not sign %s", actor, kind.Name), nil
}
