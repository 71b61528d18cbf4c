package raftpath

import (
	"context"
	"encoding/binary"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/machine"
)

// Requests of the forward protocol: the first byte.
const (
	askSubmit   byte = 1  // actions; the reply holds an answer for each
	askRead     byte = 2  // the entry that a linearizable read must wait for
	askStanding byte = 3  // how far a node is: see standing
	askElected  byte = 5  // whether a voter was elected in a term
	askSucceed  byte = 6  // that a voter succeed the leader who asks
	askTail     byte = 8  // the entries that lead to a head: see link
	askWitness  byte = 9  // that a voter watch an action: see watchlist
	askUrgent   byte = 10 // askSubmit for actions that a voter watches
	askRecent   byte = 11 // that a voter demand a recent timestamp: see timestamps
)

// Bounds of one forwarded batch.
const (
	maxForward      = 256
	maxForwardBytes = 2 << 20
	maxForwards     = 4 // batches of any size under way to one leader
)

// Where a batch takes long, a lane sends more and smaller ones at even intervals. Otherwise a few
// would leave together, and the next actions would wait for a response.
const (
	maxPacedForwards = 12
	leastForwardGap  = 2 * time.Millisecond  // a shorter interval is not worth a timer
	mostForwardGap   = 25 * time.Millisecond // so that one late response delays little
)

// maxPeerBatches bounds the batches of one peer's lane at the leader; package p2p bounds all its requests. A batch
// outlasts a call that has timed out, so an honest peer can reach the bound, and is only refused.
const maxPeerBatches = maxPacedForwards

// forwarder sends actions to the leader: at once when few batches are under
// way, and together otherwise.
type forwarder struct {
	p  *Path
	mu sync.Mutex
	to map[string]*lane
}

// lane is what waits for one peer: the watched actions, or the others.
type lane struct {
	queue   queue
	flights int

	gap      time.Duration // between batches; the watched lane has none
	launched time.Time
	timer    *time.Timer
}

// next is how long the next batch waits. It is not ok if it must wait for a response.
func (l *lane) next() (wait time.Duration, ok bool) {
	if l.gap < leastForwardGap || l.flights == 0 || l.queue.bytes() > extraFlightBytes {
		return 0, l.flights < maxForwards
	}
	return l.gap - time.Since(l.launched), l.flights < maxPacedForwards
}

// took adapts the gap to a batch's round trip. One flight is spare for a late response.
func (l *lane) took(trip time.Duration) {
	l.gap += (min(trip/(maxPacedForwards-1), mostForwardGap) - l.gap) / 4
}

func (f *forwarder) init(p *Path) { f.p, f.to = p, map[string]*lane{} }

func (f *forwarder) add(leader string, w *pending) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := laneOf(leader, w.watched)
	l := f.to[name]
	if l == nil {
		l = &lane{}
		f.to[name] = l
	}
	if err := l.queue.room(w.lane()); err != nil {
		return err
	}
	l.queue.push(w)
	f.launch(leader, l)
	return nil
}

// launch sends what waits as long as there is room; the caller holds mu.
func (f *forwarder) launch(leader string, l *lane) {
	for l.queue.length > 0 {
		wait, ok := l.next()
		if !ok {
			return
		}
		if wait > 0 {
			f.launchAfter(wait, leader, l)
			return
		}
		batch, began := l.queue.take(maxForward, maxForwardBytes, nil), time.Now()
		l.flights, l.launched = l.flights+1, began
		going := f.p.spawn(func() {
			f.fly(leader, batch)
			f.mu.Lock()
			defer f.mu.Unlock()
			l.flights--
			if !batch[0].watched {
				l.took(time.Since(began))
			}
			f.launch(leader, l)
		})
		if !going {
			for _, w := range batch {
				w.done <- result{err: errStopped}
			}
		}
	}
}

// launchAfter is launch after a wait; the caller holds mu.
func (f *forwarder) launchAfter(wait time.Duration, leader string, l *lane) {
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

// fly is one batch there and back.
func (f *forwarder) fly(leader string, batch []*pending) {
	request := []byte{askSubmit}
	if batch[0].watched {
		request[0] = askUrgent
	}
	request = binary.AppendUvarint(request, uint64(len(batch)))
	for _, w := range batch {
		request = appendBytes(request, w.action)
	}
	reply, err := f.p.callLeader(leader, request)
	if request[0] == askUrgent && codeOf(err) == machine.CodeMalformed { // a leader of release 0.4.0
		request[0] = askSubmit
		reply, err = f.p.callLeader(leader, request)
	}
	results := make([]result, len(batch))
	if err == nil {
		err = decodeResults(reply, results)
	}
	for i, w := range batch {
		if err != nil {
			results[i] = result{err: err}
		}
		w.done <- results[i]
	}
}

func encodeResults(results []result) []byte {
	var b []byte
	for _, r := range results {
		if r.err != nil {
			b = appendBytes(b, refusalReply(r.err))
			continue
		}
		body := binary.BigEndian.AppendUint64([]byte{replyOK}, r.seq)
		b = appendBytes(b, append(body, r.answer...))
	}
	return b
}

func decodeResults(b []byte, results []result) error {
	r := &reader{b: b}
	for i := range results {
		one := r.bytes()
		if r.err != nil {
			return r.err
		}
		body, err := parseReply(one)
		if err != nil {
			results[i].err = err
			continue
		}
		x := &reader{b: body}
		results[i].seq = x.u64()
		if x.err != nil {
			return x.err
		}
		results[i].answer = x.b
	}
	return r.end()
}

// tally counts what each peer has open. The zero value is ready to use.
type tally struct {
	mu   sync.Mutex
	open map[string]int
}

// enter counts one more for a peer, or refuses if it has so many.
func (t *tally) enter(peer string, most int) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[peer] >= most {
		return machine.Refuse(CodeBusy, "try again later", "%d such requests of this peer wait here already", most)
	}
	if t.open == nil {
		t.open = map[string]int{}
	}
	t.open[peer]++
	return nil
}

func (t *tally) leave(peer string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[peer]--; t.open[peer] == 0 {
		delete(t.open, peer)
	}
}

// serveForward answers other nodes' requests.
func (p *Path) serveForward(ctx context.Context, from string, request []byte) ([]byte, error) {
	if len(request) == 0 {
		return nil, errRequest
	}
	switch body := request[1:]; request[0] {
	case askSubmit, askUrgent:
		return p.serveSubmit(ctx, from, body, request[0] == askUrgent && p.isVoter(from))
	case askRead:
		index, err := p.reads.leaderIndex(ctx)
		if err != nil {
			return nil, err
		}
		return binary.BigEndian.AppendUint64(nil, index), nil
	case askStanding:
		return p.serveStanding(body), nil
	case askElected:
		return p.serveElected(body)
	case askSucceed:
		return p.serveSucceed(from, body)
	case askTail:
		if err := p.tails.enter(from, maxPeerTails); err != nil {
			return nil, err
		}
		defer p.tails.leave(from)
		return p.serveTail(body)
	case askWitness:
		return nil, p.watched.serve(from, body)
	case askRecent:
		return nil, p.stamps.serve(from)
	}
	return nil, errRequest
}

var errRequest = machine.Refuse("malformed", "", "not a request of the forward protocol")

// serveSubmit queues another node's actions here, where raft leads, and waits
// for all answers.
func (p *Path) serveSubmit(ctx context.Context, from string, body []byte, watched bool) ([]byte, error) {
	x, lane := p.running(), laneOf(from, watched)
	if x == nil {
		return nil, notLeader("")
	}
	if err := p.batches.enter(lane, maxPeerBatches); err != nil {
		return nil, err
	}
	defer p.batches.leave(lane)
	r := &reader{b: body}
	batch := make([]*pending, r.uvarint(maxForward))
	for i := range batch {
		action := r.bytes()
		if len(action) > MaxActionBytes {
			return nil, errRequest
		}
		batch[i] = newPending(action)
		batch[i].from, batch[i].watched = from, watched
	}
	if err := r.end(); err != nil {
		return nil, errRequest
	}
	if err := x.lead.accepts(lane); err != nil { // before signatures are verified and quotas charged
		return nil, err
	}
	if err := x.lead.add(p.admit(ctx, batch)...); err != nil {
		return nil, err
	}
	results := make([]result, len(batch))
	for i, w := range batch {
		select {
		case results[i] = <-w.done:
		case <-ctx.Done():
			return nil, machine.Refuse(CodeUnavailable, "ask again under the same id", "the leader is stopping")
		case <-p.ctx.Done():
			return nil, machine.Refuse(CodeUnavailable, "ask again under the same id", "the leader is stopping")
		}
	}
	return encodeResults(results), nil
}

// admit answers those of a batch that are refused or were ordered before, and
// returns the others.
func (p *Path) admit(ctx context.Context, batch []*pending) []*pending {
	if p.cfg.Admit == nil {
		return batch
	}
	var each errgroup.Group
	each.SetLimit(runtime.GOMAXPROCS(0))
	answered := make([]bool, len(batch))
	for i, w := range batch {
		each.Go(func() error {
			answer, seq, err := p.cfg.Admit(ctx, w.action)
			if err != nil && p.mustOrder(w, err) {
				return nil
			}
			if answered[i] = answer != nil || err != nil; answered[i] {
				w.done <- result{answer: answer, seq: seq, err: err}
			}
			return nil
		})
	}
	_ = each.Wait() // never errs
	var left []*pending
	for i, w := range batch {
		if !answered[i] {
			left = append(left, w)
		}
	}
	return left
}

// mustOrder reports whether a leader queues an action although Config.Admit has refused it for
// now. Admit counts what never reaches the state, so a Byzantine node could provoke a refusal that
// the voters take for censorship. The voters' own check decides then.
func (p *Path) mustOrder(w *pending, refusal error) bool {
	r, refused := machine.IsRefusal(refusal)
	if !p.distrusts() || !refused {
		return false
	}
	admitted := func() bool {
		answer, _, err := p.cfg.Check(w.action, refusal)
		return answer == nil && err == nil
	}
	overQuota, began := r.Code == machine.CodeOverQuota, time.Now()
	switch {
	case overQuota && w.watched:
		return admitted()
	case overQuota: // voters of release 0.4.0 do not mark what they watch
		return p.budgets.Spend(peerwork.Exceptions, w.lane(), 1, began) && admitted()
	case r.Passes() && w.watched: // the check may need a trial, so its milliseconds count too
		defer func() { p.budgets.Charge(peerwork.Exceptions, w.lane(), int(time.Since(began).Milliseconds()), began) }()
		return p.budgets.Spend(peerwork.Exceptions, w.lane(), 1, began) && admitted()
	}
	return false
}
