//go:build byzantine

package virtual

import (
	"fmt"
	"reflect"
	"strings"
	"time"
)

// Plan is all that happens in a run.
type Plan struct {
	Seed      uint64 // of the keys and the delays
	Voters    int
	Byzantine []int         // at most f of them; voter g leads generation g
	Latency   time.Duration // a write to a link takes from half of this to all of it
	Sync      time.Duration // a disk sync takes up to this
	ShortLog  bool          // Raft's log is cut so often that returning voters need a snapshot
	Grown     bool          // voter 0 founds the cluster alone, the others join, and a client verifies its responses over HTTP
	Spares    int           // further machines, numbered after the voters, that a [Join] can add
	Outdated  bool          // the cluster begins at the state-machine version before this build's
	Unlinked  []int         // two voters that need a relay, or none
	Episodes  []Episode

	only Promise // that counts; empty: all. A checker's control sets it, because another checker may be the first to notice.
}

// Episode is a time in which the adversary plays the same moves.
type Episode struct {
	Lead   bool          // first, honest leaders resign until a Byzantine voter leads
	Lull   time.Duration // then nobody writes for so long
	Pause  time.Duration // the longest between an honest agent's actions; 0: nobody writes
	Length time.Duration // at least
	Moves  Moves
	Faults []Timed // ascending
}

// Timed is a fault at a time after the moves have begun. With a negative time it comes before them.
type Timed struct {
	At    time.Duration
	Fault Fault
}

func (p Plan) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d: %d voters, Byzantine %v, latency %v, sync %v, short log %v\n",
		p.Seed, p.Voters, p.Byzantine, p.Latency, p.Sync, p.ShortLog)
	fmt.Fprintf(&b, "grown %v, %d spares, outdated %v, unlinked %v\n", p.Grown, p.Spares, p.Outdated, p.Unlinked)
	for i, e := range p.Episodes {
		fmt.Fprintf(&b, "episode %d: lead %v, lull %v, pause %v, length %v\n", i+1, e.Lead, e.Lull, e.Pause, e.Length)
		for _, m := range e.Moves {
			fmt.Fprintf(&b, "  %s\n", describe(m))
		}
		for _, f := range e.Faults {
			fmt.Fprintf(&b, "  at %v: %s\n", f.At, describe(f.Fault))
		}
	}
	return b.String()
}

func describe(moveOrFault any) string { return fmt.Sprintf("%s%+v", kindOf(moveOrFault), moveOrFault) }

func kindOf(moveOrFault any) string { return reflect.TypeOf(moveOrFault).Name() }
