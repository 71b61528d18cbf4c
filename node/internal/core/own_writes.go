// A principal's reads include its own writes, even those for which it did not await attestation.

package core

import (
	"context"
	"sync"

	"github.com/deliberd/deliberd/machine"
)

// ownWrites has each principal's last entry that this node has answered as only ordered. A read gives up on a
// slow leader's other entries, but never on these: their sender has chosen to rely on the leader, and expects to see them.
type ownWrites struct {
	mu   sync.Mutex
	last map[string]machine.Checkpoint
}

func (w *ownWrites) note(principal string, end machine.Checkpoint) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		w.last = map[string]machine.Checkpoint{}
	}
	if end.Size >= w.last[principal].Size {
		w.last[principal] = end
	}
}

func (w *ownWrites) of(principal string) machine.Checkpoint {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last[principal]
}

func (w *ownWrites) forget(principal string, end machine.Checkpoint) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last[principal] == end {
		delete(w.last, principal)
	}
}

// settleOwn waits until a principal's ordered writes at this node are attested or revoked.
func (a *attestation) settleOwn(ctx context.Context, principal string) error {
	end := a.own.of(principal)
	if end.Size <= a.feed.attested() {
		return nil
	}
	attested, err := a.awaitEntry(ctx, end)
	if err == nil && !attested { // a later write may have got an earlier place
		err = a.settle(ctx)
	}
	if err == nil {
		a.own.forget(principal, end)
	}
	return explainWait(err, errReadNotAttested)
}
