// The inbox lists the requests that wait for a principal, from all machines.

package core

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
)

// Asks implements api.Backend.
func (n *Core) Asks(ctx context.Context, principal string, stale bool) (asks []machine.Ask, err error) {
	err = n.reads.read(ctx, principal, stale, func(tx machine.Tx) error {
		asks, err = n.AsksIn(tx, principal)
		return err
	})
	return asks, err
}

// AsksIn is the inbox without expired tool calls, and says of the others whether a request waits.
func (n *Core) AsksIn(tx machine.Tx, principal string) ([]machine.Ask, error) {
	asks, err := n.fsm.Asks(tx, principal)
	if err != nil {
		return nil, err
	}
	held, _, err := n.fsm.View(tx, takeover.Name)
	if err != nil {
		return nil, err
	}
	for _, a := range asks {
		if a.Call == nil {
			continue
		}
		status, err := takeover.StatusOf(held, a.Call.By, a.Subject)
		if err != nil {
			return nil, err
		}
		a.Call.Repeats = status.Repeats
		if status.State == takeover.Waiting || status.State == takeover.Away {
			a.Call.Caller = string(status.State)
		}
	}
	// Cluster time stands still between entries, and not every protocol ends with the call.
	now := machine.Stamp(time.Now().UnixMilli())
	var live []machine.Ask
	omitted := 0 // behind the rows that are dropped
	for _, a := range asks {
		if a.Call != nil && a.Deadline != 0 && a.Deadline < now {
			omitted += a.Omitted
		} else {
			live = append(live, a)
		}
	}
	if len(live) > 0 {
		live[len(live)-1].Omitted += omitted
	}
	return live, nil
}
