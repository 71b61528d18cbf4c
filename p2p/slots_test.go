package p2p

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/deliberd/deliberd/internal/sys/tcphost"
)

func TestOneOperatorsObserversCannotFillARelay(t *testing.T) {
	for atVoter, want := range map[bool][]int{true: {12, 4, 50}, false: {3, 1, 16}} {
		s, got := slots{}, make([]int, 3)
		for group, operator := range []string{"greedy", "honest", ""} {
			for i := range 50 {
				from, operators := peer.ID(fmt.Sprint(group, i)), map[peer.ID]string{}
				if operator != "" {
					operators[from] = operator
				}
				if s.take(ends{from, "voter"}, operators, atVoter) {
					got[group]++
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("at a voter %t: two operators' observers and the voters get %v circuits, want %v", atVoter, got, want)
		}
	}
}

func TestAnObserverReachesAVoterWhileOthersHoldCircuitsToIt(t *testing.T) {
	s := slots{}
	for i := range 50 {
		from := peer.ID(fmt.Sprint(i))
		s.take(ends{from, "observer"}, map[peer.ID]string{from: "greedy", "observer": "honest"}, true)
	}
	if !s.take(ends{"observer", "voter"}, map[peer.ID]string{"observer": "honest"}, true) {
		t.Error("it gets no circuit")
	}
}

func TestAnOperatorsObserversShareOneTurnAsRelays(t *testing.T) {
	ps, turns := newPaths(true), map[peer.ID]int{}
	party := func(p peer.ID) string { return strings.Trim(string(p), "abc") }
	for i := range 9 {
		order := ps.inTurn([]peer.ID{"a", "b", "c", "voter 1", "voter 2"}, party)
		if len(order) != 3 {
			t.Fatalf("one search asks %d relays", len(order))
		}
		ps.tried[order[0]] = time.Unix(int64(i), 0)
		turns[order[0]]++
	}
	if turns["voter 1"] != 3 || turns["voter 2"] != 3 || len(turns) != 5 {
		t.Errorf("turns: %#v", turns)
	}
}

func TestAnOperatorsObserversAreOnePartyAndItsVoterAnother(t *testing.T) {
	r := newRouter(&Host{cfg: Config{Voters: func() []string { return []string{peerText("voter")} }}})
	r.members.Store(&Discovery{Operator: func(string) string { return "operator" }})
	if a, b, voter := r.partyOf("a"), r.partyOf("b"), r.partyOf("voter"); a != b || a == voter {
		t.Errorf("the parties are %q, %q and %q", a, b, voter)
	}
}

func TestOnlyACircuitThatCarriesDataKeepsItsLongerPatience(t *testing.T) {
	for bytes, want := range map[int64]bool{1: true, 4 * trickleBytesPerSecond: false} {
		ps := newPaths(true)
		ps.current = &link{relay: "relay", traffic: &tcphost.Traffic{}, roundTrip: time.Minute}
		ps.fail("relay")
		for range firstPatience / tick {
			ps.current.traffic.Received.Add(bytes)
			ps.current.measure()
		}
		if ps.needsCircuit() != want {
			t.Errorf("with %d bytes a tick, another circuit is sought: %t", bytes, !want)
		}
	}
}

func TestOneBurstDoesNotExcuseATrickle(t *testing.T) {
	l := &link{relay: "relay", traffic: &tcphost.Traffic{}, roundTrip: time.Minute}
	for _, bytes := range []int64{100 * mib, 1, 1} {
		l.traffic.Received.Add(bytes)
		l.measure()
	}
	if l.stalledFor == 0 {
		t.Error("the circuit does not count as stalled")
	}
}
