package raftpath

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestANodeThatHearsOfCommitsAndCannotFollowIsNotCaughtUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Path
		p.heardCommit(0, 0)
		if p.lags(0) {
			t.Error("it lags behind nothing")
		}
		for index := uint64(1); index <= 6; index++ { // the leader goes on meanwhile
			p.heardCommit(index, 0)
			if p.lags(0) != (time.Duration(index-1)*time.Second/2 > lagGrace) {
				t.Errorf("after %v it lags: %v", time.Duration(index-1)*time.Second/2, p.lags(0))
			}
			time.Sleep(time.Second / 2)
		}
		if p.lags(6) {
			t.Error("it lags although it has applied all")
		}
		p.heardCommit(7, 6)
		if p.lags(6) {
			t.Error("an older delay counts again")
		}
	})
}

func TestABusyNodeThatIsAlwaysOneEntryBehindStaysCaughtUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Path
		for applied := uint64(1); applied < 1000; applied++ {
			time.Sleep(10 * time.Millisecond)
			if p.heardCommit(applied+1, applied); p.lags(applied) {
				t.Fatalf("it lags at entry %d", applied)
			}
		}
		for committed := uint64(1000); committed < 2000; committed++ {
			time.Sleep(10 * time.Millisecond)
			p.heardCommit(committed, 999)
		}
		if !p.lags(1500) || len(p.pending) > 25 {
			t.Errorf("five seconds behind, it keeps up or remembers too much: %d commits", len(p.pending))
		}
	})
}
