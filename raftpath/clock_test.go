package raftpath

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/machine"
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

func TestWhoGivesUpWaitingIsForgotten(t *testing.T) {
	var p tracker
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := p.wait(ctx, 0, 5); !errors.Is(err, context.Canceled) || len(p.waits) != 0 {
		t.Errorf("%v, %d wait", err, len(p.waits))
	}
	p.setFinal(5)
	if err := p.wait(ctx, 0, 5); err != nil {
		t.Errorf("what is there need not be waited for: %v", err)
	}
}

// A tick that leaves something due must not be followed by the next at once.
func TestALeaderDoesNotSpinOnWhatATickLeavesDue(t *testing.T) {
	c := newCluster(t, 1, quick)
	l := c.leader()
	at := time.Now().Add(time.Hour).UnixMilli()
	l.submit(fmt.Sprint("due ", at))
	for _, q := range []struct {
		name    string
		last    int64
		ticking bool
		wait    time.Duration
	}{
		{"not due yet", at - 1000, false, time.Second},
		{"due", at, false, 0},
		{"left due by a tick of its moment", at, true, tickAgain},
		{"left due by a later tick", at + 5, true, tickAgain},
		{"due soon after a tick", at - 10, true, 10 * time.Millisecond},
	} {
		p := &proposer{x: l.path.running(), ticking: q.ticking, last: machine.Stamp(q.last)}
		if got := p.untilDue(); got != q.wait {
			t.Errorf("%s: it waits %v, want %v", q.name, got, q.wait)
		}
	}
}
