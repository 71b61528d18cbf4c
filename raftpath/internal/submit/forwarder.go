package submit

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Actions travel to the leader in batches, with a separate lane for those that voters time.

// Where a batch takes long, a lane sends more and smaller ones at even intervals. Otherwise a few
// would leave together, and the next actions would wait for a response.
const (
	maxPacedBytes   = 64 << 10              // of one batch, so that the further ones add little to what a leader holds
	leastForwardGap = 2 * time.Millisecond  // a shorter interval is not worth a timer
	mostForwardGap  = 25 * time.Millisecond // so that one late response delays little
)

// Forwarder sends actions to the leader: at once when few batches are under
// way, and together otherwise.
type Forwarder struct {
	tasks *tasks.Runner
	calls *LeaderCalls

	mu sync.Mutex
	to map[string]*lane
}

// lane is what waits for one peer: the watched actions, or the others.
type lane struct {
	queue   propose.Queue
	flights int

	gap      time.Duration // between batches; the watched lane has none
	launched time.Time
	timer    *time.Timer
}

// next is how long the next batch waits. It is not ok if it must wait for a response.
func (l *lane) next() (wait time.Duration, ok bool) {
	if l.gap < leastForwardGap || l.flights == 0 || l.queue.Bytes() > maxPacedBytes {
		return 0, l.flights < wire.MaxForwards
	}
	return l.gap - time.Since(l.launched), l.flights < wire.MaxPacedForwards
}

// returned adapts the gap to a batch's round trip. One flight is spare for a late response.
func (l *lane) returned(trip time.Duration) {
	l.gap += (min(trip/(wire.MaxPacedForwards-1), mostForwardGap) - l.gap) / 4
}

// NewForwarder returns a forwarder that has nothing queued.
func NewForwarder(runner *tasks.Runner, calls *LeaderCalls) *Forwarder {
	return &Forwarder{tasks: runner, calls: calls, to: map[string]*lane{}}
}

func (f *Forwarder) add(leader string, w *propose.Pending) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := propose.LaneOf(leader, w.Watched)
	l := f.to[name]
	if l == nil {
		l = &lane{}
		f.to[name] = l
	}
	if err := l.queue.Room(w.Lane()); err != nil {
		return err
	}
	l.queue.Push(w)
	f.launch(leader, l)
	return nil
}

// launch sends what waits as long as there is room; the caller holds mu.
func (f *Forwarder) launch(leader string, l *lane) {
	for l.queue.Length > 0 {
		wait, ok := l.next()
		if !ok {
			return
		}
		if wait > 0 {
			f.launchAfter(wait, leader, l)
			return
		}
		batch, began := l.queue.Take(wire.MaxForward, wire.MaxForwardBytes, nil), time.Now()
		l.flights, l.launched = l.flights+1, began
		going := f.tasks.Spawn(func() {
			err := f.fly(leader, batch)
			f.mu.Lock()
			defer f.mu.Unlock()
			l.flights--
			if err == nil && !batch[0].Watched {
				l.returned(time.Since(began))
			}
			f.launch(leader, l)
		})
		if !going {
			for _, w := range batch {
				w.Done <- wire.Result{Err: wire.ErrStopped}
			}
		}
	}
}

// launchAfter is launch after a wait; the caller holds mu.
func (f *Forwarder) launchAfter(wait time.Duration, leader string, l *lane) {
	if l.timer != nil {
		l.timer.Reset(wait)
		return
	}
	l.timer = time.AfterFunc(wait, func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.launch(leader, l)
	})
}

// fly is one batch there and back. An error of the whole batch is also the result of each action.
func (f *Forwarder) fly(leader string, batch []*propose.Pending) error {
	request := []byte{wire.AskSubmit}
	if batch[0].Watched {
		request[0] = wire.AskUrgent
	}
	request = binary.AppendUvarint(request, uint64(len(batch)))
	for _, w := range batch {
		request = wire.AppendBytes(request, w.Action)
	}
	reply, err := f.calls.Call(leader, request)
	results := make([]wire.Result, len(batch))
	if err == nil {
		err = wire.DecodeResults(reply, results)
	}
	for i, w := range batch {
		if err != nil {
			results[i] = wire.Result{Err: err}
		}
		w.Done <- results[i]
	}
	return err
}

// Waiting is the number of actions that have not been sent yet.
func (f *Forwarder) Waiting() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, l := range f.to {
		n += l.queue.Length
	}
	return n
}
