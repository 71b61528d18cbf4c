package raftpath

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// pending is an action that waits for its answer.
type pending struct {
	action []byte
	done   chan result // holds one
	from   string      // the node that has forwarded it; empty: this one
	// watched says that a voter times it. Such actions have a lane of their own.
	watched bool
	copies  *copies // at the leader
}

// lane names the share of a queue in which the action waits.
func (p *pending) lane() string { return laneOf(p.from, p.watched) }

func laneOf(node string, watched bool) string {
	if watched {
		return node + " watched"
	}
	return node
}

type result struct {
	answer []byte
	seq    uint64
	err    error

	own     bool // it comes from this node's state
	hearsay bool // another node says so
}

func newPending(action []byte) *pending { return &pending{action: action, done: make(chan result, 1)} }

// proposer turns the actions that arrive while this node leads into entries:
// at once when nothing is under way, and together while something is, so that
// many clients share one disk flush.
type proposer struct {
	x    *run
	wake chan struct{}

	mu      sync.Mutex
	serving bool
	full    bool // the overlay takes no more
	queue   queue
	filling time.Time          // since when the queue has had actions
	taken   map[uint64]*copies // queued or proposed, by hash
	maxAge  time.Duration      // see tickIfOlder; 0: nobody has asked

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

// tickAgain is the pause before a tick that follows one which changed nothing.
const tickAgain = 100 * time.Millisecond

func (q *proposer) init(x *run) {
	q.x, q.taken = x, map[uint64]*copies{}
	q.wake = make(chan struct{}, 1)
	q.landed = make(chan bool, maxFlights)
}

// accepts refuses as add would, for the actions of a lane.
func (q *proposer) accepts(lane string) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.refusal(lane)
}

// refusal is why no actions of a lane are queued now, or nil. The caller holds mu.
func (q *proposer) refusal(lane string) error {
	if !q.serving || q.x.closed.Load() {
		return notLeader(q.x.leader())
	}
	if q.full {
		return machine.Refuse(machine.CodeBusy, "try again later; if it lasts, see with `deliberd status` which voters do not sign",
			"too many entries wait to be attested").With("wait_ms", 1000)
	}
	if q.x.p.cfg.Store.Room() != store.Enough {
		if q.x.p.cramped.Load() || len(q.x.group.Voters) == 1 {
			return noRoom()
		}
		return notLeader("") // soon: see keepRoom
	}
	return q.queue.room(lane)
}

// add queues actions of one lane; it refuses when this node does not lead.
func (q *proposer) add(ps ...*pending) error {
	if len(ps) == 0 {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if err := q.refusal(ps[0].lane()); err != nil {
		return err
	}
	if q.queue.length == 0 {
		q.filling = time.Now()
	}
	for _, p := range ps {
		q.enqueue(p)
	}
	q.rouse()
	return nil
}

func (q *proposer) rouse() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// tickIfOlder has an entry proposed, unless the last one is more recent than maxAge.
func (q *proposer) tickIfOlder(maxAge time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.maxAge = maxAge
	q.rouse()
}

// demanded reports whether tickIfOlder has asked for an entry that is not under way.
func (q *proposer) demanded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxAge := q.maxAge
	q.maxAge = 0
	return maxAge > 0 && millis(q.now()-q.last) > maxAge
}

// refuse answers a batch with an error.
func (q *proposer) refuse(batch []*pending, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range batch {
		q.answer(p, result{err: err})
	}
}

func notLeader(leader string) error {
	return machine.Refuse(CodeNotLeader, "ask the leader", "this node does not lead").With("leader", leader)
}

// watchLeadership serves while this node leads.
func (x *run) watchLeadership() {
	var cancel context.CancelFunc
	var done chan struct{}
	begin := func() {
		ctx, stop := context.WithCancel(x.p.ctx)
		cancel, done = stop, make(chan struct{})
		go func() {
			defer close(done)
			x.lead.serve(ctx)
		}()
	}
	end := func() {
		if cancel != nil {
			cancel()
			<-done
			cancel = nil
		}
	}
	defer end()
	for {
		select {
		case leading := <-x.r.LeaderCh():
			if end(); leading {
				begin()
			}
		case r := <-x.rests:
			end()
			close(r.begun)
			if !<-r.resume {
				continue
			}
			if _, ok := x.leads(); ok {
				begin()
			}
		case <-x.quit:
			return
		}
	}
}

// serve takes actions for as long as ctx lasts and this node leads.
func (q *proposer) serve(ctx context.Context) {
	term, ok := q.settle(ctx)
	if !ok {
		return
	}
	q.x.release() // Raft does not deliver again what this node has applied as a follower
	q.x.p.log.Info("leading", "term", term)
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
	look, stop := q.x.p.cfg.Ticker(clockEvery)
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
				_, q.last = q.x.p.Applied() // the Applier may have set it back
			}
		}
		if due && q.flights == 0 {
			due = q.due()
		}
		if q.holdBack() {
			tick.Reset(tickAgain)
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
func (q *proposer) holdBack() bool {
	full, closed := q.x.p.backlog() >= 1, q.x.closed.Load()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.full = full; full || closed {
		q.refuseQueued(notLeader(""))
	}
	return full || closed
}

// settle waits until everything that earlier leaders committed is applied
// here and an entry of this term is committed: only then is the last stamp
// known, and only then may this node answer for the log.
func (q *proposer) settle(ctx context.Context) (term uint64, ok bool) {
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	for {
		if term, ok = q.x.settled(); ok {
			_, q.last = q.x.p.Applied()
			return term, true
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return 0, false
		}
	}
}

// settled reports whether this node leads in term, has committed an entry of
// it and applied all up to there.
func (x *run) settled() (term uint64, ok bool) {
	term, ok = x.leads()
	if !ok {
		return term, false
	}
	commit := x.r.CommitIndex()
	at, err := x.termAt(commit)
	if err != nil || at != term {
		return term, false
	}
	level, err := x.hasDelivered(commit)
	return term, err == nil && level && x.p.pos.get().seq >= x.cursor.Load().seq
}

// open begins or ends taking actions; those that wait at the end were not ordered.
func (q *proposer) open(serving bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.serving = serving; !serving {
		q.refuseQueued(notLeader(q.x.leader()))
	}
}

// refuseQueued answers the actions that are in no entry. The caller holds mu.
func (q *proposer) refuseQueued(err error) {
	for _, p := range q.queue.drain() {
		if claim(p) {
			q.answer(p, result{err: err})
		}
	}
}

// now is the stamp of an entry proposed now.
func (q *proposer) now() machine.Stamp { return max(q.x.p.cfg.Clock(), q.last) }

// next is when time alone has something to do.
func (q *proposer) next() (at machine.Stamp, ok bool) {
	at, ok, err := q.x.p.nextDue()
	if err != nil {
		q.x.p.log.Error("next tick", "err", err)
		return 0, false
	}
	return at, ok
}

func (q *proposer) due() bool {
	at, ok := q.next()
	return ok && at <= q.now()
}

// untilDue is how long to wait before asking whether a tick is due: not at all
// while entries work off what has fallen due, a share each.
func (q *proposer) untilDue() time.Duration {
	at, ok := q.next()
	if !ok {
		return time.Hour
	}
	wait := time.Duration(min(max(int64(at-q.now()), 0), time.Hour.Milliseconds())) * time.Millisecond
	if q.ticking && !q.settled && at <= q.last {
		return max(wait, tickAgain) // the tick left it due: do not spin
	}
	return wait
}

// launch proposes what waits, or a tick if that is due.
func (q *proposer) launch(tick bool) {
	for q.flights < maxFlights {
		careful := q.careful()
		if careful && q.flights > 0 {
			return
		}
		batch := q.take()
		if q.tampered(batch) {
			continue
		}
		stamp := q.now()
		if q.x.p.cfg.RawStamps {
			stamp = q.x.p.cfg.Clock()
		}
		if careful && len(batch) > 0 {
			batch = q.sift(batch, stamp)
			tick = tick || millis(stamp-q.last) >= time.Second // voters check refusals against the last entry's time
			q.rouse()
		}
		if len(batch) == 0 && (!tick || q.flights > 0) {
			return
		}
		q.ticking = len(batch) == 0
		q.last, tick = max(q.last, stamp), false
		future := q.x.propose(batch, stamp)
		q.flights, q.launched = q.flights+1, time.Now()
		go func() {
			q.landed <- q.land(future, batch)
		}()
		if q.gathering() > 0 {
			q.rouse()
			return
		}
	}
}

// tampered reports whether the test build has answered a batch instead of proposing it.
func (q *proposer) tampered(batch []*pending) bool {
	tamper := q.x.p.tamper.Load()
	if tamper == nil || len(batch) == 0 {
		return false
	}
	r := (*tamper)()
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := 0; r != nil && i < len(batch); i++ {
		q.answer(batch[i], *r)
	}
	return r != nil
}

// take removes one entry's actions from the queue.
func (q *proposer) take() []*pending {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.take(MaxBatch, MaxBatchBytes, claim)
}

// propose hands one entry to raft.
func (x *run) propose(batch []*pending, stamp machine.Stamp) raft.ApplyFuture {
	return x.r.Apply(x.encode(batch, stamp), x.p.cfg.Timing.Heartbeat)
}

func (x *run) encode(batch []*pending, stamp machine.Stamp) []byte {
	actions := make([][]byte, len(batch))
	for i, p := range batch {
		actions[i] = p.action
	}
	return x.p.cfg.Encode(0, x.p.cfg.Epoch(), stamp, actions)
}

// land waits for an entry's outcome and answers those who wait for it. It
// reports whether the entry did something that was due.
func (q *proposer) land(f raft.ApplyFuture, batch []*pending) (settled bool) {
	err := raftError(f.Error())
	var outcome *Outcome
	if err == nil {
		switch r := f.Response().(type) {
		case *Outcome:
			outcome = r
			if len(r.Answers) != len(batch) {
				err = machine.Refuse(CodeUnavailable, "ask again under the same id", "the entry has %d answers for %d actions", len(r.Answers), len(batch))
			}
		case error:
			err = r
		default:
			err = machine.Refuse(CodeUnavailable, "ask again under the same id", "the entry was applied before")
		}
	}
	if err != nil {
		q.refuse(batch, err)
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for i, p := range batch {
		if !outcome.defers(i) {
			q.answer(p, result{answer: outcome.Answers[i], seq: outcome.Seq})
		}
	}
	q.carryOver(batch, outcome.Deferred)
	return outcome.Settled
}

// raftError says what an error of raft.Apply means for the entry: not
// ordered, or not known.
func raftError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return machine.Refuse(CodeNotLeader, "ask the leader", "the entry was not ordered: %v", err)
	}
	return machine.Refuse(CodeUnavailable, "ask again under the same id", "whether the entry is ordered is not known: %v", err)
}
