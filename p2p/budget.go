package p2p

import (
	"context"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"
)

// flow is a kind of frame with a budget of its own. A handler that holds a request may need a
// response from the same peer, so the two must not wait for the same bytes.
type flow int

const (
	requestsIn flow = iota
	responsesIn
	responsesOut
	flows
)

// room is the free bytes of each flow.
type room [flows]*semaphore.Weighted

func newRoom(bytes int) (r room) {
	for f := range r {
		r[f] = semaphore.NewWeighted(int64(bytes))
	}
	return r
}

// account is what one peer uses of its budget. It outlasts connections, so that reconnecting
// gains nothing. Only peers that may connect have one.
type account struct {
	opens    pace
	echoes   pace
	relayed  pace // requests about circuits, and the data that this host forwards
	nonVoter room // in place of the lanes' while the peer does not vote
	lanes    map[string]*lane
}

// lane is what one peer uses of one protocol's bounds.
type lane struct {
	bounds
	account *account
	served  *semaphore.Weighted // streams of the peer
	calls   *semaphore.Weighted // to the peer, which would refuse more
	room    room
	pace    pace
}

func (h *Host) accountOf(p peer.ID) *account {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.accounts[p] == nil {
		h.accounts[p] = &account{
			opens: newPace(), echoes: newPace(), relayed: newPace(),
			nonVoter: newRoom(inFlightOfOneNonVoter), lanes: map[string]*lane{},
		}
	}
	return h.accounts[p]
}

func (h *Host) laneOf(r route) *lane {
	a := h.accountOf(r.peer)
	h.mu.Lock()
	defer h.mu.Unlock()
	if a.lanes[r.proto] == nil {
		b := h.boundsOf(r.proto)
		a.lanes[r.proto] = &lane{
			bounds: b, account: a, room: newRoom(b.inFlight), pace: newPace(),
			served: semaphore.NewWeighted(int64(b.streams)), calls: semaphore.NewWeighted(int64(b.streams)),
		}
	}
	return a.lanes[r.proto]
}

// spend waits until the peer's rates allow so many frames and bytes.
func (l *lane) spend(ctx context.Context, frames, bytes int) error {
	if !l.paced() {
		return nil
	}
	seconds := float64(frames)/float64(l.framesPerSecond) + float64(bytes)/float64(l.bytesPerSecond)
	return l.pace.spend(ctx, time.Duration(seconds*float64(time.Second)))
}

// pace lets a peer spend one second of cost each second, and save up paceBurst.
type pace struct{ microseconds *rate.Limiter }

const paceBurst = 2 * time.Second

func newPace() pace { return pace{rate.NewLimiter(1e6, int(paceBurst.Microseconds()))} }

func (p pace) spend(ctx context.Context, cost time.Duration) (err error) {
	for ; cost > 0 && err == nil; cost -= paceBurst {
		err = p.microseconds.WaitN(ctx, int(min(cost, paceBurst).Microseconds()))
	}
	return err
}

// charge is the bytes of one frame, and the budgets that they are taken from.
type charge struct {
	bytes int64
	from  []*semaphore.Weighted
}

// chargeFor is what a frame of this stream costs. Nothing is taken yet.
func (s *Stream) chargeFor(f flow, bytes int) charge {
	c := charge{bytes: int64(bytes)}
	switch {
	case bytes <= smallFrame:
	case s.h.votes(s.peer):
		c.from = append(c.from, s.lane.room[f])
	case f == responsesOut:
		c.from = append(c.from, s.lane.account.nonVoter[f])
	default:
		c.from = append(c.from, s.lane.account.nonVoter[f], s.h.nonVoters)
	}
	return c
}

// take waits for room, in order of arrival.
func (c charge) take(ctx context.Context) error {
	for i, budget := range c.from {
		if err := budget.Acquire(ctx, c.bytes); err != nil {
			charge{c.bytes, c.from[:i]}.release()
			return err
		}
	}
	return nil
}

// tryTake is take without waiting.
func (c charge) tryTake() bool {
	for i, budget := range c.from {
		if !budget.TryAcquire(c.bytes) {
			charge{c.bytes, c.from[:i]}.release()
			return false
		}
	}
	return true
}

func (c charge) release() {
	for _, budget := range c.from {
		budget.Release(c.bytes)
	}
}

// holdings are the charges of the frames that a stream's reader holds, oldest first.
type holdings struct {
	mu      sync.Mutex
	charges []charge
	ended   bool
}

func (h *holdings) add(c charge) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.ended {
		c.release()
		return
	}
	h.charges = append(h.charges, c)
}

func (h *holdings) releaseOldest() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.charges) > 0 {
		h.charges[0].release()
		h.charges = append(h.charges[:0], h.charges[1:]...)
	}
}

// end releases all charges, and those that are added later.
func (h *holdings) end() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, c := range h.charges {
		c.release()
	}
	h.charges, h.ended = nil, true
}
