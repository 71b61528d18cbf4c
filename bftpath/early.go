package bftpath

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// maxUnstarted is how many instances may have stored votes and no engine before early votes
// stop. The vote for a revoked value must be kept, because its instance may yet start.
const maxUnstarted = 4096

// PrepareEarly sends this node's acceptance of a digest that may still be revoked, unless
// it has voted in the instance before ([pbft.Config.EarlyVote]). Nothing else happens until
// [Driver.StartInstance] names the final digest, which may be another. The committee must
// be final. It errs as StartInstance does.
func (d *Driver) PrepareEarly(instance pbft.Instance, committee machine.Committee, digest [32]byte) error {
	return d.start(instance, committee, digest, false)
}

// voteEarly queues the early vote of an instance for the next flush.
func (l *loop) voteEarly(s *startCommand) {
	if _, queued := l.storing[s.key]; queued || len(l.recalled)+len(l.storing) >= maxUnstarted {
		return
	}
	if v, ok := l.configOf(s).EarlyVote(); ok {
		l.storing[s.key] = nil
		l.queue(s.instance.Domain(), s.committee, v)
	}
}

// keepEarlyVotes files the early votes of a stored frame as a restart would, and begins
// the instances that have waited for them.
func (l *loop) keepEarlyVotes(f *pbft.Frame) {
	var arrivals []*arrival
	for _, v := range f.Votes() {
		start, early := l.storing[v.Key]
		if !early {
			continue
		}
		delete(l.storing, v.Key)
		l.recalled[v.Key] = &pbft.Restored{Frames: []*pbft.Frame{f}}
		if start != nil {
			arrivals = append(arrivals, l.begin(start)...)
		}
	}
	l.receive(arrivals)
}
