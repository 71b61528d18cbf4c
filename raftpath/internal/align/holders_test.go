package align

import (
	"testing"
	"time"
)

// These tests check that faulty holders cannot get unlimited time.

func TestAHoldersEntriesGetUnlimitedTimeOnlyIfMoreThanFAgree(t *testing.T) {
	tails := OfferedTails{f: 1}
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
