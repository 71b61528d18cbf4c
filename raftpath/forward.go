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

// maxPeerBatches bounds the batches of one peer's lane at the leader; package p2p bounds all its requests. A batch
// outlasts a call that has timed out, so an honest peer can reach the bound, and is only refused.
const maxPeerBatches = maxPacedForwards + maxForwards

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
