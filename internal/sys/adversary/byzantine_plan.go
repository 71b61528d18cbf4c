//go:build byzantine

package adversary

import (
	"fmt"
	"hash/crc32"
	"iter"
	"math/rand/v2"
	"time"
)

// episode applies one operator to one protocol for a time.
type episode struct {
	start, length time.Duration
	protocol      string
	direction     string // the node's own streams that it affects: opened, served or both
	victims       uint8  // bit i stands for every third peer from the i-th on
	operator      string
	share         float64 // of the frames
	size          int     // of inflated frames and invented payloads
	rate          int     // additional frames a second
	extra         int     // additional streams to each victim
	hello         bool    // the operator also handles the first frame of a stream
	reads         bool    // responses on the additional streams are read
	zeros         bool    // payloads compress well
	steady        bool    // the operator makes the same choices for each frame
	seed          uint64
}

const (
	everybody   = 0b111
	manyStreams = 250
)

func (e episode) String() string {
	return fmt.Sprintf("at %v for %v %s %s %s victims=%03b share=%g size=%d rate=%d streams=%d hello=%t reads=%t zeros=%t steady=%t",
		e.start, e.length, e.protocol, e.direction, e.operator, e.victims, e.share, e.size, e.rate, e.extra, e.hello, e.reads, e.zeros, e.steady)
}

func (e episode) with(direction, operator string) episode {
	e.direction, e.operator = direction, operator
	return e
}

// round is a set of concurrent episodes, at most one for each protocol.
type round struct {
	episodes []episode
	end      time.Duration
}

// roundLength is longer than the outage that the checkers tolerate.
const roundLength = 15 * time.Second

// plan yields the rounds of a seed without end. Some rounds attack few protocols, because a
// crude episode gets the node cut off before a subtle one has an effect. In half of the rounds
// the node lies in all other responses too, because some requests are rare, and withholds its
// signatures, so that one stalled node is an outage. In the other half it uses the local
// protocols, which only a leader can. Each protocol draws from its own source, so a new
// protocol does not change the episodes of the others.
func plan(seed uint64, protocols []string, dialects map[string]Dialect) iter.Seq[round] {
	return func(yield func(round) bool) {
		random := rand.New(rand.NewPCG(seed, 0))
		for start := time.Duration(0); len(protocols) > 0; {
			length, density, base := pick[time.Duration](random, 1, 1, 1, 2)*roundLength, pick(random, 0.15, 0.3, 0.6), random.Uint64()
			r, alwaysLies := round{end: start + length}, random.IntN(2) == 0
			for _, protocol := range protocols {
				own := rand.New(rand.NewPCG(base, uint64(crc32.ChecksumIEEE([]byte(protocol)))))
				e := draw(own, protocol, start, length)
				whole := episode{start: start, length: length, protocol: protocol, victims: everybody, share: 1, size: e.size, rate: e.rate, zeros: e.zeros, seed: e.seed}
				switch d := dialects[protocol]; {
				case own.Float64() < density:
				case alwaysLies && d.Signatures:
					e = whole.with("opened", "drop")
				case alwaysLies:
					e = whole.with("served", pick(own, anyOperator, "change", "endless", "endless"))
				case d.Local != nil:
					e = whole.with("opened", pick(own, "change", "endless", "endless"))
					e.zeros = false // what is stored may be compressed
				default:
					continue
				}
				r.episodes = append(r.episodes, e)
			}
			if len(r.episodes) == 0 {
				continue
			}
			if start = r.end; !yield(r) {
				return
			}
		}
	}
}

func draw(r *rand.Rand, protocol string, start, length time.Duration) episode {
	e := episode{
		start: start, length: length, protocol: protocol,
		direction: pick(r, "opened", "served", "both", "both"),
		victims:   pick(r, everybody, uint8(1+r.IntN(everybody))),
		operator:  pick(r, anyOperator, "change", pick(r, operatorNames...), pick(r, operatorNames...)),
		share:     pick(r, 0.05, 0.5, 1, 1),
		size:      pick(r, 64, 64<<10, 1<<20-1<<10, 1<<20-1<<10, 4<<20-4<<10, 8<<20-4<<10),
		rate:      pick(r, 10, 100, 1000),
		extra:     pick(r, 0, 0, 1, 1, 8, manyStreams),
		hello:     r.IntN(4) == 0, reads: r.IntN(4) > 0, zeros: r.IntN(2) == 0, steady: r.IntN(2) == 0,
		seed: r.Uint64(),
	}
	if r.IntN(4) == 0 {
		late := time.Duration(r.Int64N(int64(length / 2))).Round(100 * time.Millisecond)
		e.start, e.length = start+late, length/2
	}
	if e.extra == manyStreams && r.IntN(2) == 0 { // what holds memory on each stream
		e.operator = pick(r, "stall", "announce")
	}
	if e.operator == "flood" {
		e.extra = max(e.extra, 1)
	}
	return e
}
