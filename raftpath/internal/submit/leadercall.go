package submit

import (
	"context"
	"sync"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A request to a leader ends as soon as another node leads, so that it can be sent there.

// LeaderCalls are the requests that wait for a leader's reply. A frozen leader
// keeps its connections open, so only the news of a successor ends them early.
type LeaderCalls struct {
	Host      *p2p.Host
	Tasks     *tasks.Runner
	LeaderNow func() string

	mu   sync.Mutex
	open map[*leaderCall]struct{}
}

type leaderCall struct {
	leader string
	cancel context.CancelFunc
}

// Begin returns a context that ends when a leader other than this one is heard of.
func (l *LeaderCalls) Begin(ctx context.Context, leader string) (_ context.Context, end func()) {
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

// KeepOnly cancels the requests to every node but leader.
func (l *LeaderCalls) KeepOnly(leader string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for call := range l.open {
		if call.leader != leader {
			call.cancel()
		}
	}
}

// Call sends a request of the forward protocol and waits for the reply until
// another node leads; the request may then have been handled. If leader has been
// replaced already, nothing is sent and the error is [wire.CodeNotLeader].
func (l *LeaderCalls) Call(leader string, request []byte) ([]byte, error) {
	ctx, end := l.Begin(l.Tasks.Ctx, leader)
	defer end()
	if now := l.LeaderNow(); now != leader { // after begin, so that no change is missed
		return nil, wire.NotLeader(now)
	}
	return l.Host.Call(ctx, leader, p2p.Forward, request)
}
