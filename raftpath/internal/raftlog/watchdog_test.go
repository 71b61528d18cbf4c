package raftlog

import (
	"context"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/store"
)

// These tests check that a hung or full disk silences the node, and never makes Raft panic.

func TestANodeSpeaksAgainWhenAllItsDiskWorkHasReturned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		late, over := 0, 0
		w := &Watchdog{Limit: time.Second, Late: func(string, time.Duration) { late++ }, Over: func() { over++ }}
		expect := func(wantLate, wantOver int) {
			t.Helper()
			synctest.Wait()
			w.mu.Lock()
			defer w.mu.Unlock()
			if late != wantLate || over != wantOver {
				t.Errorf("late %d, over %d; want %d and %d", late, over, wantLate, wantOver)
			}
		}
		for n := range 3 { // as often as it likes
			quick, a, b := w.Begin("quick"), w.Begin("a"), w.Begin("b")
			time.Sleep(time.Second / 2)
			quick()
			expect(2*n, n)
			time.Sleep(time.Second)
			expect(2*n+2, n)
			a()
			expect(2*n+2, n)
			b()
			expect(2*n+2, n+1)
		}
	})
}

// brimful is a log store on a disk that has no room for the first writes.
type brimful struct {
	logs
	fails int
	term  uint64
}

func (b *brimful) SetUint64(_ []byte, v uint64) error {
	if b.fails--; b.fails >= 0 {
		return &os.PathError{Op: "write", Path: "raft.db", Err: syscall.ENOSPC}
	}
	b.term = v
	return nil
}

func TestATermWaitsForRoomBecauseRaftPanicsWithoutIt(t *testing.T) {
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	disk := &brimful{fails: 2}
	silent, silence := context.WithCancel(context.Background())
	keys := watchedLogs{disk, &Watchdog{Limit: time.Hour}, &vital{store: s, silent: silent}}
	if err := keys.SetUint64(nil, 7); err != nil || disk.term != 7 {
		t.Errorf("the term is %d: %v", disk.term, err)
	}
	disk.fails = 1 << 30
	silence()
	if err := keys.SetUint64(nil, 8); err != nil || disk.term != 7 {
		t.Errorf("a run that is over: the term is %d, %v", disk.term, err)
	}
}
