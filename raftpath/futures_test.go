package raftpath

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
)

// stalled applies no entry with the action "stall" until resume is closed.
type stalled struct {
	inspected
	resume chan struct{}
}

func (s stalled) Apply(tx machine.Tx, prepared any) (Outcome, error) {
	if contains(prepared, "stall") {
		<-s.resume
	}
	return s.inspected.Apply(tx, prepared)
}

func TestEntriesThatWaitForTheStateMachineFailWhenRaftStops(t *testing.T) {
	resume := make(chan struct{})
	d := newDriven(t, 1, quick, func(cfg *Config) { cfg.Applier = stalled{cfg.Applier.(inspected), resume} })
	d.order("first", d.nodes...)
	leader := d.leader()
	x := leader.path.running()

	// Each commit is a message to Raft's state machine, which then chooses at random between it and the shutdown.
	var last raft.ApplyFuture
	for range 60 {
		before := x.r.CommitIndex()
		last = x.lead.Propose([]*propose.Pending{propose.NewPending([]byte("stall"))}, leader.path.cfg.Clock())
		eventually(t, "a commit", func() bool { return x.r.CommitIndex() > before })
	}
	stopping := x.r.Shutdown()
	close(resume)
	noError(t, stopping.Error())
	leader.kill()

	failed := make(chan error, 1)
	go func() { failed <- last.Error() }()
	eventually(t, "the last entry's result", func() bool { return len(failed) == 1 })
	if err := <-failed; !errors.Is(err, raft.ErrRaftShutdown) {
		t.Errorf("the last entry ends with %v", err)
	}
}
