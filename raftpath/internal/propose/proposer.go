package propose

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// One goroutine decides when the next entry is due. Other goroutines only add to its queue.

// Proposer turns the actions that arrive while this node leads into entries:
// at once when nothing is under way, and together while something is, so that
// many clients share one disk flush.
type Proposer struct {
	Config
	wake chan struct{}

	mu      sync.Mutex
	serving bool
	full    bool // the overlay takes no more
	queue   Queue
	filling time.Time          // since when the queue has had actions
	taken   map[uint64]*copies // queued or proposed, by hash
	maxAge  time.Duration      // see TickIfOlder; 0: nobody has asked

	// Owned by serve.
	last     machine.Stamp // of the newest entry proposed or applied
	ticking  bool          // the newest entry was a tick
	settled  bool          // the entry that landed last did something that was due
	flights  int
	launched time.Time // the newest entry
	landed   chan bool // whether the entry did something that was due
}

// clockEvery is how often a leader compares its next deadline with the clock: timers miss a suspend or a clock step.
const clockEvery = time.Second

// TickAgain is the pause before a tick that follows one which changed nothing.
const TickAgain = 100 * time.Millisecond

// New returns a proposer that refuses actions until Serve runs.
func New(cfg Config) *Proposer {
	return &Proposer{
		Config: cfg,
		taken:  map[uint64]*copies{},
		wake:   make(chan struct{}, 1),
		landed: make(chan bool, maxFlights),
	}
}

// Accepts refuses as add would, for the actions of a lane.
func (q *Proposer) Accepts(lane string) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.refusal(lane)
}

// refusal is why no actions of a lane are queued now, or nil. The caller holds mu.
func (q *Proposer) refusal(lane string) error {
	if !q.serving || q.Raft.Closed() {
		return wire.NotLeader(q.Raft.Leader())
	}
	if q.full {
		return machine.Refuse(machine.CodeBusy,
			"try again later; if it lasts, see with `deliberd status` which voters do not sign",
			"too many entries wait to be attested").With("wait_ms", 1000)
	}
	if q.Room() != store.Enough && !q.Cramped() && q.Voters != 1 {
		return wire.NotLeader("") // it hands over soon
	}
	return q.queue.Room(lane)
}

// Add queues actions of one lane; it refuses when this node does not lead. It answers those
// at once for which the disk has no room.
func (q *Proposer) Add(ps ...*Pending) error {
	if len(ps) > 0 && q.Room() != store.Enough {
		if err := q.Accepts(ps[0].Lane()); err != nil {
			return err
		}
		ps = q.ration(ps, q.Reserve.Spend)
	}
	if len(ps) == 0 {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if err := q.refusal(ps[0].Lane()); err != nil {
		return err
	}
	if q.queue.Length == 0 {
		q.filling = time.Now()
	}
	for _, p := range ps {
		q.enqueue(p)
	}
	q.Rouse()
	return nil
}

// Rouse has Serve check again whether an entry is due. It does not block.
func (q *Proposer) Rouse() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// TickIfOlder has an entry proposed, unless the last one is more recent than maxAge.
func (q *Proposer) TickIfOlder(maxAge time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.maxAge = maxAge
	q.Rouse()
}

// demanded reports whether TickIfOlder has asked for an entry that is not under way.
func (q *Proposer) demanded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxAge := q.maxAge
	q.maxAge = 0
	return maxAge > 0 && wire.Millis(q.now()-q.last) > maxAge
}

// refuse answers a batch with an error.
func (q *Proposer) refuse(batch []*Pending, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range batch {
		q.answer(p, wire.Result{Err: err})
	}
}

// Serve takes actions for as long as ctx lasts and this node leads.
func (q *Proposer) Serve(ctx context.Context) {
	term, ok := q.settle(ctx)
	if !ok {
		return
	}
	q.Raft.Release() // Raft does not deliver again what this node has applied as a follower
	q.Log.Info("leading", "term", term)
	q.open(true)
	defer func() {
		q.open(false)
		for q.flights > 0 {
			<-q.landed
			q.flights--
		}
	}()
	tick := time.NewTimer(0)
	defer tick.Stop()
	look, stop := q.Ticker(clockEvery)
	defer stop()
	due := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-q.wake:
		case <-look: // the timer is set again below
		case <-tick.C:
			due = true
		case q.settled = <-q.landed:
			if q.flights--; q.flights == 0 {
				q.last = q.State.At().Stamp // the Applier may have set it back
			}
		}
		if due && q.flights == 0 {
			due = q.due()
		}
		if q.holdBack() {
			tick.Reset(TickAgain)
			continue
		}
		if wait := q.gathering(); wait > 0 {
			tick.Reset(wait)
			continue
		}
		q.launch(q.demanded() || due)
		if q.flights > 0 {
			due = false
			continue
		}
		tick.Reset(q.untilDue())
	}
}

// holdBack reports whether nothing may be proposed now, and refuses what waits then.
func (q *Proposer) holdBack() bool {
	full, closed := q.State.Backlog() >= 1, q.Raft.Closed()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.full = full; full || closed {
		q.refuseQueued(wire.NotLeader(""))
	}
	return full || closed
}

// settle waits until everything that earlier leaders committed is applied
// here and an entry of this term is committed: only then is the last stamp
// known, and only then may this node answer for the log.
func (q *Proposer) settle(ctx context.Context) (term uint64, ok bool) {
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	for {
		if term, ok = q.Raft.Settled(); ok {
			q.last = q.State.At().Stamp
			return term, true
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return 0, false
		}
	}
}

// open begins or ends taking actions; those that wait at the end were not ordered.
func (q *Proposer) open(serving bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.serving = serving; !serving {
		q.refuseQueued(wire.NotLeader(q.Raft.Leader()))
	}
}

// refuseQueued answers the actions that are in no entry. The caller holds mu.
func (q *Proposer) refuseQueued(err error) {
	for _, p := range q.queue.drain() {
		if claim(p) {
			q.answer(p, wire.Result{Err: err})
		}
	}
}

// now is the stamp of an entry proposed now.
func (q *Proposer) now() machine.Stamp { return max(q.Clock(), q.last) }

// next is when time alone has something to do.
func (q *Proposer) next() (at machine.Stamp, ok bool) {
	at, ok, err := q.State.NextDue()
	if err != nil {
		q.Log.Error("next tick", "err", err)
		return 0, false
	}
	if ok && q.Room() != store.Enough {
		return q.rationTick(at)
	}
	return at, ok
}

func (q *Proposer) due() bool {
	at, ok := q.next()
	return ok && at <= q.now()
}

// untilDue is how long to wait before asking whether a tick is due: not at all
// while entries work off what has fallen due, a share each.
func (q *Proposer) untilDue() time.Duration {
	at, ok := q.next()
	if !ok {
		return time.Hour
	}
	wait := time.Duration(min(max(int64(at-q.now()), 0), time.Hour.Milliseconds())) * time.Millisecond
	if q.ticking && !q.settled && at <= q.last {
		return max(wait, TickAgain) // the tick left it due: do not spin
	}
	return wait
}

// Waiting is the number of queued actions.
func (q *Proposer) Waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.Length
}
