package raftpath

import (
	"errors"
	"testing"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestApplyingUnverifiedEntriesEndsWithTheirTime(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	head, before := d.order("one", x), x.ledger.applied.Load()
	entry := encodeEntry(0, 0, x.path.state.At().Stamp, nil)
	x.path.state.Applying.Lock()
	defer x.path.state.Applying.Unlock()
	rules := apply.Rules{Check: apply.EndsAt(wire.LogHead{Size: head.Size + 3}), GiveUpAt: time.Now().Add(-time.Second)}
	_, err := x.path.state.Apply([][]byte{entry, entry, entry}, rules)
	if applied := x.ledger.applied.Load() - before; !errors.As(err, new(apply.Disproven)) || applied != 1 ||
		x.head() != head {
		t.Errorf("%d entries were applied: %v", applied, err)
	}
}
