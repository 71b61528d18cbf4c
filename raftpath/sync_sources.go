package raftpath

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/pbft/quorum"
)

// A peer that has what this node lacks sends so many bytes a second at least, but for a first
// delay. Each failure of the peer doubles both allowances, up to maxPatience times: it is asked
// last, so a node that comes back to it has found no faster one.
const (
	starvedAfter = 5 * syncEvery
	slowest      = 1 << 20
	maxPatience  = 4
	maxBeats     = 2000 // read in a second
)

// pace measures a peer since this node last lacked nothing, as far as it knows.
type pace struct {
	patience int
	idle     time.Duration // waited for beats
	waited   time.Duration // for other frames
	got      int64         // bytes of state and entries
	beats    *rate.Limiter
}

// count notes a frame that was awaited since began. It holds up a flood of beats.
func (p *pace) count(ctx context.Context, kind byte, began time.Time) error {
	if kind != syncBeat {
		p.waited += time.Since(began)
		return nil
	}
	if p.beats == nil {
		p.beats = rate.NewLimiter(maxBeats, maxBeats)
	}
	err := p.beats.Wait(ctx)
	p.idle += time.Since(began)
	return err
}

func (p *pace) restart() { p.idle, p.waited, p.got = 0, 0, 0 }

// kept reports whether the peer is fast enough. Beats earn no patience.
func (p *pace) kept() bool {
	return p.idle <= starvedAfter && p.waited <= (starvedAfter+time.Duration(p.got)*(time.Second/slowest))<<p.patience
}

// sources remembers which peers have failed this node since it was last level.
type sources struct {
	downloads atomic.Int32 // of states, under way

	mu sync.Mutex
	of map[string]failures
}

type failures struct {
	count int
	until time.Time // of its rest
}

// restFactor is how much longer a peer is not asked than this node has spent on checking its
// false data. So one peer takes a tenth of the node's time at most.
const restFactor = 10

func (s *sources) failed(peer string, wasted time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of == nil {
		s.of = map[string]failures{}
	}
	s.of[peer] = failures{s.of[peer].count + 1, time.Now().Add(restFactor * wasted)}
}

func (s *sources) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.of)
}

func (s *sources) patience(peer string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return min(s.of[peer].count, maxPatience)
}

// order leaves out the peers that rest, and puts those last that have failed most often.
func (s *sources) order(peers []string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	peers = slices.DeleteFunc(peers, func(id string) bool { return time.Now().Before(s.of[id].until) })
	slices.SortStableFunc(peers, func(a, b string) int { return cmp.Compare(s.of[a].count, s.of[b].count) })
	return peers
}

// source is a peer to fetch from, and up to how many bytes it may send of a state whose size is not signed.
type source struct {
	peer    string
	unsized int64
}

// unsizedOffer ends a fetch whose peer announces a state without a signed size.
type unsizedOffer struct{ size int64 }

func (o unsizedOffer) Error() string {
	return fmt.Sprintf("the peer offers a state of %d bytes, and no voters have signed that size", o.size)
}

// Without a signed size, a state may have unsizedFloor bytes, and unsizedGrowth times the size of this
// node's database, which is compressed. It may be larger if more than f voters announce so much.
const (
	unsizedFloor  = 256 << 20
	unsizedGrowth = 16
)

// tryEach calls try for each peer until it reports that no more is needed. States without a signed
// size come last, the smallest first: a faulty peer gains nothing by leaving the size out.
func (p *Path) tryEach(peers []string, try func(source) (more bool, err error)) {
	var offers []source
	for _, peer := range peers {
		more, err := try(source{peer: peer})
		if !more {
			return
		}
		if offer := (unsizedOffer{}); errors.As(err, &offer) {
			offers = append(offers, source{peer, offer.size})
		}
	}
	slices.SortStableFunc(offers, func(a, b source) int { return cmp.Compare(a.unsized, b.unsized) })
	for _, offer := range offers {
		if limit := p.unsizedCap(offers); offer.unsized > limit {
			p.log.Warn("a peer's state is too large to fetch without a signed size: start more voters, or upgrade them", "peer", offer.peer, "bytes", offer.unsized, "limit", limit)
			return
		}
		if more, _ := try(offer); !more {
			return
		}
	}
}

// unsizedCap is the largest state without a signed size that this node takes, given ascending offers.
func (p *Path) unsizedCap(offers []source) int64 {
	limit := int64(unsizedFloor)
	if own, err := p.cfg.Store.SnapshotFinal(); err == nil {
		limit += unsizedGrowth * own.Size()
		own.Release()
	}
	voters := p.latestVoters()
	if len(voters) == 0 { // a joining node knows only those who let it in
		voters = distinct(p.cfg.Members())
	}
	offers = slices.DeleteFunc(slices.Clone(offers), func(o source) bool { return !slices.Contains(voters, o.peer) })
	if f := quorum.F(len(voters)); len(offers) > f {
		limit = max(limit, offers[len(offers)-1-f].unsized)
	}
	return limit
}
