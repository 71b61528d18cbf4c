package raftpath

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// guard is the guard of this run of raft. Raft's goroutines may use it before
// raft itself is at hand: until then it refuses.
func (x *run) guard() *guard.Guard {
	return guard.New(guard.Node{
		ID:     x.id,
		Voters: func() []string { return x.group.Voters },
		Fixed:  x.fixedLeader,
		Term: func() uint64 {
			if r := x.raft(); r != nil {
				return r.CurrentTerm()
			}
			return 0
		},
		Leads: func(term uint64) bool {
			if x.raft() == nil {
				return false
			}
			now, ok := x.leads()
			return ok && now == term
		},
		Last: func() (index, term uint64) {
			if r := x.raft(); r != nil {
				index = r.LastIndex()
				term, _ = x.termAt(index) // 0 where the entry is gone: raft alone judges the candidate then
			}
			return index, term
		},
		Voted: x.disk.Keys.Voted,
		Ask:   x.askElected,
		Stamp: func(entry []byte) (machine.Stamp, bool) {
			if _, closing := x.owner.Closing(entry); closing {
				return 0, false
			}
			return x.cfg.Applier.Stamp(entry)
		},
		Clock: x.cfg.Clock,
		Applied: func() machine.Stamp {
			if x.cfg.RawStamps && x.fixedLeader() != "" {
				return 0 // such a leader has no reason to repeat a time that is ahead
			}
			return x.state.At().Stamp
		},
	})
}

// otherVoters are those of the group besides this node.
func (x *run) otherVoters() []string {
	return slices.DeleteFunc(slices.Clone(x.group.Voters), func(id string) bool { return id == x.id })
}

// inGroup reads a request's tag, and returns the run of raft that it is for.
func (p *Path) inGroup(r *wire.Reader) (*run, error) {
	named := r.Tag()
	switch x := p.running(); {
	case r.Err != nil:
		return nil, wire.ErrRequest
	case x == nil || x.t.Stopped():
		return nil, wire.ErrStopped
	case x.t.Tag != named:
		return nil, machine.Refuse(p2p.CodeWrongGeneration, "", "this node is in another Raft group")
	default:
		return x, nil
	}
}

// wire.AskElected asks another voter about a candidate's election.
func (x *run) askElected(voter, candidate string, term uint64) (guard.Word, error) {
	ctx, cancel := context.WithTimeout(x.tasks.Ctx, x.cfg.Timing.Heartbeat/2)
	defer cancel()
	request := append(binary.BigEndian.AppendUint64([]byte{wire.AskElected}, term), x.t.Tag[:]...)
	reply, err := x.cfg.Host.Call(ctx, voter, p2p.Forward, append(request, candidate...))
	if err != nil {
		return guard.Unknown, err
	}
	if len(reply) != 1 || guard.Word(reply[0]) > guard.No {
		return guard.Unknown, wire.ErrFrame
	}
	return guard.Word(reply[0]), nil
}

func (p *Path) serveElected(body []byte) ([]byte, error) {
	r := wire.NewReader(body)
	term := r.Position()
	x, err := p.inGroup(r)
	if err != nil {
		return nil, err
	}
	return []byte{byte(x.t.Guard.Elected(string(r.Rest), term))}, nil
}
