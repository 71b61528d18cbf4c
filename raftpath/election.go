package raftpath

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
)

// guard is the guard of this run of raft. Raft's goroutines may use it before
// raft itself is at hand: until then it refuses.
func (x *run) guard() *guard.Guard {
	p := x.p
	return guard.New(guard.Node{
		ID:     p.id,
		Voters: x.voters,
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
		Voted: x.disk.keys.voted,
		Ask:   p.askElected,
		Stamp: p.cfg.Applier.Stamp,
		Clock: p.cfg.Clock,
		Applied: func() machine.Stamp {
			_, stamp := p.Applied()
			return stamp
		},
	})
}

// voters are those of raft's configuration, and those that Reconcile wants.
func (x *run) voters() []string {
	r := x.raft()
	if r == nil {
		return nil
	}
	ids := voters(r.GetConfiguration().Configuration())
	x.p.mu.Lock()
	defer x.p.mu.Unlock()
	ids = append(ids, x.p.target...)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// askElected asks another voter about a candidate's election.
func (p *Path) askElected(voter, candidate string, term uint64) (guard.Word, error) {
	ctx, cancel := context.WithTimeout(p.ctx, p.cfg.Timing.Heartbeat/2)
	defer cancel()
	request := binary.BigEndian.AppendUint64([]byte{askElected}, term)
	reply, err := p.cfg.Host.Call(ctx, voter, p2p.Forward, append(request, candidate...))
	if err != nil {
		return guard.Unknown, err
	}
	if len(reply) != 1 || guard.Word(reply[0]) > guard.No {
		return guard.Unknown, errFrame
	}
	return guard.Word(reply[0]), nil
}

func (p *Path) serveElected(body []byte) ([]byte, error) {
	r := &reader{b: body}
	term := r.position()
	x := p.running()
	if r.err != nil {
		return nil, errRequest
	}
	if x == nil {
		return nil, errStopped
	}
	return []byte{byte(x.t.guard.Elected(string(r.b), term))}, nil
}
