//go:build e2e

package raftpath

import (
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/propose"
)

func TestAGatheringLeaderOrdersAlthoughNothingIsAttested(t *testing.T) {
	d := newFixed(t, 4, patient, func(cfg *Config) { cfg.Hurried = func() bool { return true } })
	_, first := d.nodes[0].submit("first")
	if _, second := d.nodes[0].submit("second"); second != first+1 {
		t.Errorf("entry %d follows entry %d", second, first)
	}
}

func TestACheckpointWakesAGatheringLeader(t *testing.T) {
	d := newFixed(t, 4, patient)
	head, p := d.order("first", d.nodes...), d.nodes[1].path
	q := p.running().lead // of a follower, where nothing else takes the signal
	q.Park(propose.NewPending([]byte("second")))
	eventually(t, "the proposer to be woken", func() bool { p.Finalize(head.Size); return q.Roused() })
}
