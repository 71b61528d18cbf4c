package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A leader sends entries ahead of their replies, so that a long link does not limit throughput.

// maxInFlight bounds the AppendEntries one pipeline sends ahead of replies. It is well above
// maxFlights, because a distant follower replies long after the nearer ones have committed an entry.
const maxInFlight = 16

// maxSkipped is how many appends in a row a pipeline leaves out because they repeat the last one. Raft
// makes one in each CommitTimeout, which must be short for a follower that catches up.
const maxSkipped = 15

// pipeline sends AppendEntries to one follower ahead of their replies. It ends
// at the first bad answer: raft's decoder is gone by then, and raft's sender
// would wait for good.
type pipeline struct {
	t    *Transport
	s    *p2p.Stream
	sent chan *appendFuture
	done chan raft.AppendFuture
	dead chan struct{} // closed by receive at a bad answer
	stop chan struct{} // closed by Close
	once sync.Once

	// Owned by Raft's sender.
	told    progress
	skipped int
}

// progress is the end of a leader's log and its commit index.
type progress struct{ last, commit uint64 }

// repeats reports whether an append says nothing new, and is left out. Some are sent nevertheless,
// because that is how a leader learns that the follower has restarted.
func (p *pipeline) repeats(a *raft.AppendEntriesRequest) bool {
	now := progress{a.PrevLogEntry + uint64(len(a.Entries)), p.t.Commit(a.LeaderCommitIndex)}
	if len(a.Entries) == 0 && now == p.told && p.skipped < maxSkipped {
		p.skipped++
		return true
	}
	p.told, p.skipped = now, 0
	return false
}

type appendFuture struct {
	start time.Time
	req   *raft.AppendEntriesRequest
	resp  *raft.AppendEntriesResponse
	err   error
	ready chan struct{}
}

func (f *appendFuture) Error() error                          { <-f.ready; return f.err }
func (f *appendFuture) Start() time.Time                      { return f.start }
func (f *appendFuture) Request() *raft.AppendEntriesRequest   { return f.req }
func (f *appendFuture) Response() *raft.AppendEntriesResponse { return f.resp }

// AppendEntriesPipeline implements raft.Transport.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	s, err := t.open(string(id))
	if err != nil {
		return nil, err
	}
	p := &pipeline{t: t, s: s, sent: make(chan *appendFuture, maxInFlight), done: make(chan raft.AppendFuture, maxInFlight),
		dead: make(chan struct{}), stop: make(chan struct{})}
	go p.receive()
	return p, nil
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(
	a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) (raft.AppendFuture, error) {
	f := &appendFuture{start: time.Now(), req: a, resp: resp, ready: make(chan struct{})}
	if p.repeats(a) {
		close(f.ready) // Raft reads only the futures that Consumer delivers
		return f, nil
	}
	p.s.SetWriteDeadline(time.Now().Add(p.t.timeout))
	if err := p.s.Send(p.t.Tagged(p.t.Encode(a))); err != nil {
		return nil, err
	}
	select {
	case p.sent <- f:
		return f, nil
	case <-p.dead:
	case <-p.stop:
	}
	return nil, wire.ErrStopped
}

// receive matches replies to what was sent, in order.
func (p *pipeline) receive() {
	for {
		select {
		case f := <-p.sent:
			if !p.settle(f) {
				return
			}
		case <-p.stop:
			return
		}
	}
}

func (p *pipeline) settle(f *appendFuture) bool {
	p.s.SetReadDeadline(time.Now().Add(p.t.timeout))
	b, err := p.s.Recv()
	if err == nil {
		b, err = wire.ParseReply(b)
	}
	if err == nil {
		err = p.t.answered(p.s.Peer(), f.req.Term, b, f.resp)
	}
	// raft does not ask for the error: an empty response is "not successful"
	// and ends the pipeline.
	f.err = err
	close(f.ready)
	good := err == nil && f.resp.Success
	if !good {
		close(p.dead)
	}
	select {
	case p.done <- f:
	case <-p.stop:
		return false
	}
	return good
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

// Close implements raft.AppendPipeline. What has been sent still arrives.
func (p *pipeline) Close() error {
	p.once.Do(func() {
		close(p.stop)
		select {
		case <-p.dead:
			p.t.drop(p.s)
		default:
			p.t.finish(p.s)
		}
	})
	return nil
}
