// These are the ways to read the state. Those for a principal wait for their turn, and the others are for the work of
// the node itself.

package core

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Query implements api.Backend.
func (n *Core) Query(
	ctx context.Context, name, principal string, params json.RawMessage, stale bool,
) (out json.RawMessage, err error) {
	if name == string(deliberatic.QueryExport) {
		return n.export(ctx, principal, params, stale)
	}
	err = n.reads.read(ctx, principal, stale, func(tx machine.Tx) error {
		out, err = n.fsm.Query(tx, name, principal, params)
		return err
	})
	return out, err
}

// Read runs f for a principal, on state that is as final as ctx wants it. Unless stale, the node catches up first.
func (n *Core) Read(ctx context.Context, principal string, stale bool, f func(machine.Tx) error) error {
	return n.reads.read(ctx, principal, stale, f)
}

// ReadMachine is a principal's read of one machine's attested state. A stale read
// includes all that this node has applied: watchers are woken when an entry is applied.
func (n *Core) ReadMachine(
	ctx context.Context, principal, name string, stale bool, f func(machine.Tx, machine.Ctx) error,
) error {
	if stale {
		if err := n.Settle(ctx); err != nil {
			return err
		}
	}
	return n.reads.read(ctx, principal, stale, func(tx machine.Tx) error {
		own, at, err := n.fsm.View(tx, name)
		if err != nil {
			return err
		}
		return f(own, at)
	})
}

// ViewFinal runs f at once on the state that no reset can revoke.
func (n *Core) ViewFinal(f func(machine.Tx) error) error { return n.store.ViewFinal(f) }

// ViewAttested is ViewFinal, but returns only once a quorum has signed what f has seen.
func (n *Core) ViewAttested(ctx context.Context, f func(machine.Tx) error) error {
	if err := n.CheckServing(); err != nil {
		return err
	}
	return n.attestation.viewAttested(ctx, n.store.ViewFinal, f)
}

// ViewArchived runs f on all applied entries, with the archived segments that it needs.
func (n *Core) ViewArchived(f func(machine.Tx) error) error { return n.archives.view(f) }

// Settled returns once all that the final state has shown so far is attested.
func (n *Core) Settled(ctx context.Context) error { return n.attestation.settled(ctx) }

// IsFinal reports whether the final state has an entry.
func (n *Core) IsFinal(seq uint64) bool { return n.events.isFinal(seq) }

// Committee is the voters of the final state.
func (n *Core) Committee() (c machine.Committee, err error) {
	err = n.store.ViewFinal(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		epoch, err := membership.Epoch(own)
		if err != nil {
			return err
		}
		if last := n.lastCommittee.Load(); last != nil && last.Epoch == epoch {
			c = *last
		} else if c, _, err = membership.Committee(own, epoch); err == nil {
			n.lastCommittee.Store(new(c))
		}
		return err
	})
	c.Members = slices.Clone(c.Members)
	return c, err
}
