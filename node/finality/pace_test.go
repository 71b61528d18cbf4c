package finality

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
)

func TestEntriesAreHeldBackOnlyWhileNobodyWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var passed []uint64
		p := &pacer{pass: func(ends []attest.Entry) { passed = append(passed, ends[0].Seq) }}
		width := machine.Stamp(window.Milliseconds())
		apply := func(seq uint64, stamp machine.Stamp) { p.applied(attest.Entry{Seq: seq}, stamp, time.Now()) }
		expect := func(when string, want ...uint64) {
			t.Helper()
			synctest.Wait()
			p.mu.Lock()
			defer p.mu.Unlock()
			if !slices.Equal(passed, want) {
				t.Errorf("%s: passed %v, want %v", when, passed, want)
			}
			passed = nil
		}
		apply(1, width)
		apply(2, width)
		apply(3, 2*width-1)
		apply(4, 2*width)
		expect("in two windows", 1, 4)
		for _, seq := range []uint64{5, 7} {
			apply(seq, 2*width)
			time.Sleep(window)
			apply(seq+1, 2*width)
			expect("before the pause ends")
			time.Sleep(window)
			expect("after a pause", seq+1)
		}
		apply(9, 2*width)
		if !p.hurry(time.Now(), true) || p.hurry(time.Now(), true) {
			t.Error("the voters are not told exactly once")
		}
		apply(10, 2*width)
		expect("while somebody waits", 9, 10)
		time.Sleep(hurryFor)
		apply(11, 2*width)
		expect("afterwards")
		p.applied(attest.Entry{Seq: 12, Last: true}, 2*width, time.Now())
		expect("at the end of an epoch", 12)
		if p.hurry(time.Now(), false) || !p.hurry(time.Now(), true) {
			t.Error("another node's request is passed on, or keeps this one's from the voters")
		}
	})
}

func TestTheHurryLastsWhileAWriteIsOnItsWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Service{behind: time.Now()}
		expect := func(when string, after time.Duration, want bool) {
			t.Helper()
			time.Sleep(after)
			if s.behind = time.Now(); s.Hurried() != want {
				t.Errorf("%s: hurried is %t", when, !want)
			}
		}
		done := s.Expect()
		expect("on a slow link", 5*hurryFor, true)
		done()
		expect("after the response", 2*hurryFor, false)
		defer s.Expect()()
		expect("for the next write", 5*hurryFor, true)
		expect("in an outage", expectFor, false)
		time.Sleep(2 * lateAfter)
		s.Hurry()
		if s.Hurried() {
			t.Error("it lasts although the voters have long signed nothing")
		}
	})
}

func TestALeaderStopsCountingOnHurriedVotersBeforeTheyStop(t *testing.T) {
	for _, own := range []bool{true, false} {
		told := time.Now()
		p := &pacer{}
		if p.hurry(told, own); own {
			p.hurry(told.Add(tellEvery-time.Millisecond), true) // the voters do not hear of this one
		}
		if !p.votersHurry(told.Add(2*tellEvery)) || p.votersHurry(told.Add(hurryFor-time.Millisecond)) {
			t.Errorf("after a request of its own (%t), the hurry ends at the wrong time", own)
		}
	}
}
