package catchup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
)

// Any peer may be faulty, so sources are tried in an order that limits what a bad one costs.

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

func (s *sources) failed(peer string, wasted time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of == nil {
		s.of = map[string]failures{}
	}
	s.of[peer] = failures{s.of[peer].count + 1, time.Now().Add(peerset.RestFactor * wasted)}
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

// Order leaves out the peers that rest, and puts those last that have failed most often.
func (s *sources) Order(peers []string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	peers = slices.DeleteFunc(peers, func(id string) bool { return time.Now().Before(s.of[id].until) })
	slices.SortStableFunc(peers, func(a, b string) int { return cmp.Compare(s.of[a].count, s.of[b].count) })
	return peers
}

// Source is a peer to fetch from, and up to how many bytes it may send of a state whose size is not signed.
type Source struct {
	Peer    string
	Unsized int64
}

// unsizedOffer ends a fetch whose peer announces a state without a signed size.
type unsizedOffer struct{ size int64 }

func (o unsizedOffer) Error() string {
	return fmt.Sprintf("the peer offers a state of %d bytes, and no voters have signed that size", o.size)
}

// Without a signed size, a state may have UnsizedFloor bytes, and unsizedGrowth times the size of this
// node's database, which is compressed. It may be larger if more than f voters announce so much.
const (
	UnsizedFloor  = 256 << 20
	unsizedGrowth = 16
)

// tryEach calls try for each peer until it reports that no more is needed. States without a signed
// size come last, the smallest first: a faulty peer gains nothing by leaving the size out.
func (c *Client) tryEach(peers []string, try func(Source) (more bool, err error)) {
	var offers []Source
	for _, peer := range peers {
		more, err := try(Source{Peer: peer})
		if !more {
			return
		}
		if offer := (unsizedOffer{}); errors.As(err, &offer) {
			offers = append(offers, Source{peer, offer.size})
		}
	}
	slices.SortStableFunc(offers, func(a, b Source) int { return cmp.Compare(a.Unsized, b.Unsized) })
	for _, offer := range offers {
		if limit := c.UnsizedCap(offers); offer.Unsized > limit {
			c.Log.Warn("a peer's state is too large to fetch without a signed size: start more voters, or upgrade them",
				"peer", offer.Peer, "bytes", offer.Unsized, "limit", limit)
			return
		}
		if more, _ := try(offer); !more {
			return
		}
	}
}

// UnsizedCap is the largest state without a signed size that this node takes, given ascending offers.
func (c *Client) UnsizedCap(offers []Source) int64 {
	limit := int64(UnsizedFloor)
	if own, err := c.Store.SnapshotFinal(); err == nil {
		limit += unsizedGrowth * own.Size()
		own.Release()
	}
	voters := c.Node.LatestVoters()
	if len(voters) == 0 { // a joining node knows only those who let it in
		voters = peerset.Distinct(c.Members())
	}
	offers = slices.DeleteFunc(slices.Clone(offers), func(o Source) bool { return !slices.Contains(voters, o.Peer) })
	if f := quorum.F(len(voters)); len(offers) > f {
		limit = max(limit, offers[len(offers)-1-f].Unsized)
	}
	return limit
}

// Others lists the peers this node may fetch from, in an order that differs from node to node.
// Voters come first, because any number of the other members may be faulty.
func (c *Client) Others() []string {
	voters := c.Node.LatestVoters()
	peers := peerset.Distinct(slices.Concat(c.Members(), voters))
	at, _ := slices.BinarySearch(peers, c.ID)
	var first, rest []string
	for _, id := range slices.Concat(peers[at:], peers[:at]) {
		if slices.Contains(voters, id) {
			first = append(first, id)
		} else {
			rest = append(rest, id)
		}
	}
	return peerset.ReachableFirst(c.Host, append(first, rest...))
}
