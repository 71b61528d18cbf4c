package raftpath

import (
	"errors"
	"testing"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestApplyingUnverifiedEntriesEndsWithTheirTime(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	head, before := d.order("one", x), x.ledger.applied.Load()
	entry := encodeEntry(0, 0, x.path.state.get().stamp, nil)
	x.path.state.applying.Lock()
	defer x.path.state.applying.Unlock()
	rules := applyRules{check: endsAt(wire.LogHead{Size: head.Size + 3}), giveUpAt: time.Now().Add(-time.Second)}
	_, err := x.path.state.apply([][]byte{entry, entry, entry}, rules)
	if applied := x.ledger.applied.Load() - before; !errors.As(err, new(disproven)) || applied != 1 || x.head() != head {
		t.Errorf("%d entries were applied: %v", applied, err)
	}
}
