package p2p

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

func TestAnOversizedFrameCutsItsSenderOffUntilTheTimeIsUp(t *testing.T) {
	var ahead atomic.Int64
	start := time.Now()
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.now = func() time.Time { return start.Add(time.Duration(ahead.Load())) }
	})
	c.node.Handle(Sync, length)
	call := func(size int) error {
		_, err := c.voters[0].Call(t.Context(), c.node.ID(), Sync, make([]byte, size))
		return err
	}
	if err := call(nodeBounds[Sync].request); err != nil {
		t.Fatal(err)
	}
	if call(nodeBounds[Sync].request+1) == nil {
		t.Fatal("an oversized frame was served")
	}
	eventually(t, "the connection's end", func() bool { return len(c.node.Connected()) == 0 })
	c.node.Exceeded(c.voters[0].ID(), errors.New("another stream saw it too"))
	cut := c.node.CutOffs()
	if len(cut) != 1 || cut[0].ID != c.voters[0].ID() || !cut[0].Until.Equal(start.Add(firstCutOff)) || !strings.Contains(cut[0].Reason, "4097 bytes") {
		t.Fatalf("cut off: %v", cut)
	}
	if call(0) == nil {
		t.Fatal("a peer was served while it is cut off")
	}
	ahead.Store(int64(firstCutOff))
	eventually(t, "a call after the cut-off", func() bool { return call(0) == nil })
	if cut := c.node.CutOffs(); len(cut) > 0 {
		t.Fatalf("still listed: %v", cut)
	}
}

func TestACutOffDoublesUpToItsCapAndIsForgiven(t *testing.T) {
	ps, now := penalties{}, time.Now()
	for _, seconds := range []time.Duration{10, 20, 40, 80, 160, 300, 300} {
		ps.impose("p", "", nil, now)
		if got := ps["p"].until.Sub(now); got != seconds*time.Second {
			t.Fatalf("cut off for %v, want %d s", got, seconds)
		}
		now = ps["p"].until.Add(forgivenAfter)
	}
	if ps.impose("p", "", nil, now.Add(time.Second)); ps["p"].length != firstCutOff {
		t.Fatalf("after a quiet period: %v", ps["p"].length)
	}
}

func TestNoMoreVotersAreCutOffThanMayBeByzantine(t *testing.T) {
	for n, f := range map[int]int{1: 0, 3: 0, 4: 1, 6: 1, 7: 2} {
		ps, now := penalties{}, time.Now()
		var voters []string
		for i := range n {
			voters = append(voters, peer.ID(rune('a'+i)).String())
		}
		for i := range n {
			if got := ps.impose(peer.ID(rune('a'+i)), "", voters, now); got != (i < f) {
				t.Errorf("voter %d of %d: cut off is %v", i+1, n, got)
			}
		}
		if !ps.impose("observer", "", voters, now) {
			t.Errorf("%d voters: an observer was spared", n)
		}
	}
}
