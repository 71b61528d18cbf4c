package p2p

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

const (
	// A direct link replaces a circuit once it has worked for firstPatience, and a circuit may be slow for as
	// long. Both times double with each repeat, so that an unsteady link does not flap and a long download ends.
	firstPatience = 2 * time.Second
	maxDoublings  = 7

	// drainTime is how long an unused circuit stays open. Calls on it can finish meanwhile, and this
	// side notices a one-way loss that has made the peer open it.
	drainTime = 5 * time.Second
)

// paths are the links to one member, and the choice among them. The router's mutex guards them.
type paths struct {
	// decides is true at the end with the lower ID. It opens circuits first and closes duplicates,
	// so that the two ends do not each close the circuit that the other has chosen.
	decides bool
	links   []*link
	current *link         // nil: no link works
	via     peer.ID       // the relay of the last current link
	lacking time.Duration // for how long no link has been usable

	failures map[peer.ID]failures  // by relay; those of the direct path have the empty ID
	tried    map[peer.ID]time.Time // when each relay was last asked or used

	searching, dialing bool

	// unreached ends when a link begins to work, which interrupts the dials that are under way.
	unreached context.Context
	reached   context.CancelFunc
}

// failures counts how often a path was given up since it was last forgiven.
type failures struct {
	count int
	last  time.Time
}

func newPaths(decides bool) *paths {
	ps := &paths{decides: decides, failures: map[peer.ID]failures{}, tried: map[peer.ID]time.Time{}}
	ps.unreached, ps.reached = context.WithCancel(context.Background())
	return ps
}

func (ps *paths) failuresOf(relay peer.ID) int {
	if f := ps.failures[relay]; time.Since(f.last) < forgivenAfter {
		return f.count
	}
	return 0
}

func (ps *paths) fail(relay peer.ID) {
	ps.failures[relay] = failures{min(ps.failuresOf(relay)+1, maxDoublings), time.Now()}
}

func (ps *paths) patience(relay peer.ID) time.Duration { return firstPatience << ps.failuresOf(relay) }

func (ps *paths) find(match func(*link) bool) *link {
	if i := slices.IndexFunc(ps.links, match); i >= 0 {
		return ps.links[i]
	}
	return nil
}

func (ps *paths) workingDirect() *link {
	return ps.find(func(l *link) bool { return l.direct() && l.works() })
}

// measure accounts for one tick, and returns the links that must be closed.
func (ps *paths) measure() (ended []*link) {
	for _, l := range ps.links {
		l.measure()
	}
	// A paused or overloaded peer is silent on all links. Only a peer that is heard elsewhere shows that a link is at fault.
	// Another direct link shows that only if it responds promptly, because the two may wait in the same queue.
	heard := slices.ContainsFunc(ps.links, func(l *link) bool {
		return l.proven && !l.exempt && l.unheard == 0 && (!l.direct() || l.delay() < tick)
	})
	for _, l := range ps.links {
		l.spare = extend(l.spare, ps.current != nil && l != ps.current && (ps.decides || ps.current.direct()))
		broken := l.silent() && l.outlived || l.silence() >= deadAfter
		useless := !l.direct() && (l.spare >= drainTime || !l.proven && l.age >= deadAfter)
		if broken || useless {
			ended = append(ended, l)
		}
		l.outlived = l.silent() && heard
	}
	usable := func(l *link) bool { return l.works() || l.direct() && !l.silent() && (l.exempt || l.age < silentAfter) }
	ps.lacking = extend(ps.lacking, ps.find(usable) == nil)
	return ended
}

// choose sets the link for new streams. If that replaces a slow circuit, it returns the circuit, which must be closed.
func (ps *paths) choose() (replaced *link) {
	old, direct := ps.current, ps.workingDirect()
	onCircuit := old != nil && !old.direct() && old.works()
	switch {
	case direct != nil && (!onCircuit || old.slow() || direct.stable >= ps.patience("")/2):
		ps.current = direct
	case !onCircuit:
		ps.current = ps.find((*link).works)
	case old.slow():
		if faster := ps.find(func(l *link) bool { return l.works() && l.delay() < old.delay()/2 }); faster != nil {
			ps.fail(old.relay)
			ps.current, replaced = faster, old
		}
	}
	if ps.current == nil || ps.current == old {
		return nil
	}
	if ps.via == "" && !ps.current.direct() {
		ps.fail("")
	}
	ps.via = ps.current.relay
	ps.tried[ps.via] = time.Now()
	ps.reached()
	ps.unreached, ps.reached = context.WithCancel(context.Background())
	return replaced
}

// needsCircuit reports whether to open a circuit, because no link works or the only circuit has been slow for too long.
func (ps *paths) needsCircuit() bool {
	if l := ps.current; l != nil {
		overdue := l.slowFor >= ps.patience(l.relay) || l.stalledFor >= firstPatience
		return ps.decides && overdue && ps.find(func(other *link) bool { return other != l && other.works() }) == nil
	}
	return ps.lacking >= 4*tick || ps.decides && ps.lacking >= 2*tick
}

// inTurn orders the relays of one search. The one that was tried last comes last, so a faulty relay gets no second
// turn before the others have had one. The relays of one party share a turn.
func (ps *paths) inTurn(relays []peer.ID, partyOf func(peer.ID) string) []peer.ID {
	turns := map[string]time.Time{}
	for relay, at := range ps.tried {
		if party := partyOf(relay); at.After(turns[party]) {
			turns[party] = at
		}
	}
	rand.Shuffle(len(relays), func(i, j int) { relays[i], relays[j] = relays[j], relays[i] })
	slices.SortStableFunc(relays, func(a, b peer.ID) int { return ps.tried[a].Compare(ps.tried[b]) })
	chosen := map[string]bool{}
	relays = slices.DeleteFunc(relays, func(relay peer.ID) bool {
		party := partyOf(relay)
		further := chosen[party]
		chosen[party] = true
		return further
	})
	slices.SortStableFunc(relays, func(a, b peer.ID) int { return turns[partyOf(a)].Compare(turns[partyOf(b)]) })
	return relays
}

// needsDial reports whether all links are circuits. libp2p does not dial a peer that it has any connection to.
func (ps *paths) needsDial() bool { return len(ps.links) > 0 && ps.find((*link).direct) == nil }
