package watch

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check the slots, which bound what a leader must do within its deadline.

func TestASlotTimesOneActionAndARepeatDoesNotRestartIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l List
		slot, action := watchSlot{wire.AskWitness, "voter"}, []byte("one")
		if free, err := l.reserve(slot, action); !free || err != nil {
			t.Fatalf("an empty slot is not free: %v", err)
		}
		time.Sleep(time.Minute) // the check of an action does not count against the leader
		l.start(slot, action)
		time.Sleep(time.Second)
		if free, err := l.reserve(slot, action); free || err != nil || l.Oldest() != time.Second {
			t.Errorf("a repeat: free is %t, the age is %v: %v", free, l.Oldest(), err)
		}
		if _, err := l.reserve(slot, []byte("two")); !errors.Is(err, errSlotTaken) {
			t.Errorf("a second action: %v", err)
		}
	})
}
