package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that the transport trims, skips and measures messages correctly.

func TestOnlyALastingDelayCountsAsDistance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const longTrip = 90 * time.Millisecond
		var heard Trips
		for i, period := range []struct{ took, want time.Duration }{
			{longTrip, longTrip}, {time.Second, longTrip}, {time.Second, time.Second}, {longTrip, longTrip},
		} {
			heard.Note("follower", period.took)
			heard.Note("follower", 2*period.took)
			if got := heard.ToReach(1); got != period.want {
				t.Errorf("period %d: the round trip is %v, want %v", i, got, period.want)
			}
			time.Sleep(tripPeriod)
		}
		if heard.Note("another", time.Second); heard.ToReach(1) != longTrip {
			t.Error("a follower is forgotten as a period begins")
		}
	})
}

func TestAPipelineLeavesOutMostAppendsThatSayNothingNew(t *testing.T) {
	p := &pipeline{t: &Transport{Commit: func(index uint64) uint64 { return index }}}
	entry := &raft.AppendEntriesRequest{PrevLogEntry: 4, LeaderCommitIndex: 4, Entries: make([]*raft.Log, 1)}
	commit := &raft.AppendEntriesRequest{PrevLogEntry: 5, LeaderCommitIndex: 5}
	for i, a := range []*raft.AppendEntriesRequest{entry, entry, commit} {
		if p.repeats(a) {
			t.Errorf("append %d is left out", i)
		}
	}
	sent := 0
	for range 3 * (maxSkipped + 1) {
		if !p.repeats(commit) {
			sent++
		}
	}
	if sent != 3 {
		t.Errorf("%d repetitions are sent, want 3", sent)
	}
}

func TestAppendsAreCutToWhatAFrameTakes(t *testing.T) {
	a := &raft.AppendEntriesRequest{Term: 1}
	for i := range 16 {
		a.Entries = append(a.Entries, &raft.Log{Index: uint64(i + 1), Term: 1, Data: make([]byte, 1<<20)})
	}
	m := message(a)
	if len(m.Entries) == 0 || len(wire.EncodeAppend(m)) > p2p.MaxFrame {
		t.Fatalf("%d entries", len(m.Entries))
	}
	if len(a.Entries) != len(m.Entries) {
		t.Fatal("raft would believe that all entries went out")
	}
}

func TestTheHandlerOfRaftsFastPathIsDropped(t *testing.T) {
	x := &Transport{}
	x.SetHeartbeatHandler(func(raft.RPC) { t.Error("the fast path was taken") })
	if x.Beat.Load() != nil {
		t.Fatal("the transport keeps raft's fast path for heartbeats (hashicorp/raft issue 695)")
	}
}
