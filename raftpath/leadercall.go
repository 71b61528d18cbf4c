package raftpath

import (
	"context"
	"sync"

	"github.com/deliberd/deliberd/p2p"
)

// leaderCalls are the requests that wait for a leader's reply. A frozen leader
// keeps its connections open, so only the news of a successor ends them early.
type leaderCalls struct {
	mu   sync.Mutex
	open map[*leaderCall]struct{}
}

type leaderCall struct {
	leader string
	cancel context.CancelFunc
}

// begin returns a context that ends when a leader other than this one is heard of.
func (l *leaderCalls) begin(ctx context.Context, leader string) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	call := &leaderCall{leader, cancel}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open == nil {
		l.open = map[*leaderCall]struct{}{}
	}
	l.open[call] = struct{}{}
	return ctx, func() {
		cancel()
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.open, call)
	}
}

// keepOnly cancels the requests to every node but leader.
func (l *leaderCalls) keepOnly(leader string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for call := range l.open {
		if call.leader != leader {
			call.cancel()
		}
	}
}

// newLeader is called once [Path.leaderNow] returns a new leader. It does not block.
func (p *Path) newLeader(leader string) {
	p.changes.Add(1)
	p.calls.keepOnly(leader)
}

// callLeader sends a request of the forward protocol and waits for the reply until
// another node leads; the request may then have been handled. If leader has been
// replaced already, nothing is sent and the error is [CodeNotLeader].
func (p *Path) callLeader(leader string, request []byte) ([]byte, error) {
	ctx, end := p.calls.begin(p.ctx, leader)
	defer end()
	if now := p.leaderNow(); now != leader { // after begin, so that no change is missed
		return nil, notLeader(now)
	}
	return p.cfg.Host.Call(ctx, leader, p2p.Forward, request)
}
