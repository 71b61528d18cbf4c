package raftpath

import (
	"errors"
	"testing"
	"time"
)

func TestAHoldersEntriesGetUnlimitedTimeOnlyIfMoreThanFAgree(t *testing.T) {
	tails := offeredTails{f: 1}
	for i, c := range []struct {
		holder, entry string
		hours         time.Duration
	}{{"z", "false", 1}, {"a", "true", 1}, {"b", "true", 0}, {"z", "false", 2}, {"z", "other", 1}} {
		until := tails.until(c.holder, [][]byte{[]byte(c.entry)}, time.Hour)
		if got := max(time.Until(until), 0).Round(time.Hour); got != c.hours*time.Hour {
			t.Errorf("offer %d has %v", i, got)
		}
	}
}

func TestApplyingUnverifiedEntriesEndsWithTheirTime(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	head, before := d.order("one", x), x.ledger.applied.Load()
	entry := encodeEntry(0, 0, x.path.pos.get().stamp, nil)
	x.path.applying.Lock()
	defer x.path.applying.Unlock()
	rules := applyRules{check: endsAt(logHead{size: head.size + 3}), giveUpAt: time.Now().Add(-time.Second)}
	_, err := x.path.apply([][]byte{entry, entry, entry}, rules)
	if applied := x.ledger.applied.Load() - before; !errors.As(err, new(disproven)) || applied != 1 || x.head() != head {
		t.Errorf("%d entries were applied: %v", applied, err)
	}
}
