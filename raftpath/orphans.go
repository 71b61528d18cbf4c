package raftpath

import (
	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// orphan is an entry of an ended group that was not final, and the number that it had.
type orphan struct {
	seq   uint64
	entry []byte
}

// orphaned lists the applied entries that are not final, and those that raft has not
// delivered: the leader may have acknowledged them. The caller holds life.
func (p *Path) orphaned() (all []orphan) {
	seq := p.state.Final()
	entries, _ := p.Tail(seq + 1) // they are in memory
	for _, entry := range entries {
		seq++
		all = append(all, orphan{seq, entry})
	}
	if x := p.running(); x != nil {
		size := 0
		_ = x.disk.Commands(*x.cursor.Load(), func(at wire.Anchor, entry []byte) bool { // those that can be read
			if at.Seq > seq { // after a restart the cursor is far behind the state
				all, size = append(all, orphan{at.Seq, entry}), size+len(entry)
			}
			return len(all) < 2*apply.MaxStaged && size < apply.MaxStagedBytes
		})
	}
	return all
}

// resubmitFor is for how many election timeouts a revoked action is submitted again.
const resubmitFor = 15

// resubmit submits the actions of an ended group's entries again, in their order.
func (p *Path) resubmit(entries []orphan) {
	for _, o := range entries {
		if !p.distrusts() || p.ctx.Err() != nil {
			return
		}
		var each errgroup.Group
		for _, action := range p.inspector.Actions(o.entry) {
			each.Go(func() error {
				p.submitter.SubmitFor(action, false, resubmitFor*p.cfg.Timing.Election)
				return nil
			})
		}
		_ = each.Wait() // never errs
	}
}
