package raftpath

import (
	"errors"
	"testing"
	"time"
)

func TestAHoldersEntriesGetUnlimitedTimeOnlyIfOthersAgreeOrNobodyElseHasThem(t *testing.T) {
	tails := offeredTails{f: 1}
	for i, c := range []struct {
		holder, entry string
		limited       bool
	}{{"z", "false", true}, {"a", "true", true}, {"b", "true", false}, {"z", "other", true}, {"z", "other", false}} {
		if until := tails.until(c.holder, [][]byte{[]byte(c.entry)}, time.Second); until.IsZero() == c.limited {
			t.Errorf("offer %d has time until %v", i, until)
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
