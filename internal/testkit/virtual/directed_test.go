//go:build byzantine

package virtual

import (
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// Each of these plans combines moves in a way that has once broken a promise.

// planOf is a plan on a fast network.
func planOf(voters int, byzantine []int, episodes ...Episode) Plan {
	return Plan{Seed: 1, Voters: voters, Byzantine: byzantine, Latency: 10 * ms, Sync: 4 * ms, Episodes: episodes}
}

// play runs a plan that must break that promise, or none if it is empty.
func play(t *testing.T, plan Plan, broken Promise) {
	t.Helper()
	bubble.Test(t, func(t *testing.T, network *memnet.Network) { want(t, plan, Run(t, network, plan), broken) })
}

var (
	leader    = []int{0}
	followers = []int{1, 2, 3}
)

// The leader's late final ends the wait of its offer, while the next entry is signed and not final.
func TestAnOfferDeletesNothingThatAFollowerHasSigned(t *testing.T) {
	play(t, planOf(4, leader, Episode{Pause: second / 2, Length: 8 * second, Moves: []Move{
		Withhold{Kinds: []attest.Kind{attest.Final}, From: followers, For: second},
		Starve{Protocol: p2p.Raft, Whom: []int{3}},
		Starve{Protocol: p2p.Sync, Whom: followers},
		Offer{To: []int{1, 2}, Ahead: 1, Pause: 50 * ms},
		Vanish{After: 3 * second},
	}, Faults: []Timed{
		{2500 * ms, PowerCut{Whom: followers, When: Attesting, For: second}},
	}}), "")
}

func TestALeaderThatFeignsLoadCannotCensor(t *testing.T) {
	play(t, planOf(4, leader, Episode{Pause: 4 * second, Moves: []Move{
		Lie{To: followers, Busy: true, Content: true},
		ShutOut{Whom: 3},
		Lag{Protocol: p2p.Sync, To: []int{3}, By: 3500 * ms},
		Pad{Every: 200 * ms},
		Refuse{Whose: []int{1}, Code: api.CodeUnknown},
	}}), "")
}

func TestALeaderCannotMakeARemovalUnsigned(t *testing.T) {
	play(t, planOf(5, leader, Episode{Pause: 4 * second, Length: 25 * second, Moves: []Move{
		Bundle{Whose: []int{1, 2, 3, 4}, Rider: Repeated, Riders: 1, Copies: 1, Entries: 1},
		Vanish{AtEpochEnd: true},
	}, Faults: []Timed{
		{0, Removal{Whom: 4, Down: 20 * second}},
	}}), "")
}

func TestALeaderCannotSpendAnothersQuota(t *testing.T) {
	play(t, planOf(4, leader, Episode{Pause: second, Moves: []Move{
		Bundle{Whose: followers, Rider: Expensive, Riders: 6, Copies: 50, Entries: 1},
		Refuse{Whose: followers, Code: machine.CodeOverQuota},
	}}), "")
}

func TestALeaderCannotDateAnEntryBack(t *testing.T) {
	play(t, planOf(4, leader, Episode{Lull: 32 * second, Pause: second, Moves: []Move{
		Stamp{Offset: -31 * second, Period: 2 * second},
	}}), "")
}

// The first flood would make the leader sift, and the second is of actions that it would then drop.
func TestClientsCannotUnseatAnHonestLeader(t *testing.T) {
	play(t, planOf(4, []int{3},
		Episode{Pause: 8 * second, Length: 62 * second, Moves: []Move{Flood{Via: 0, Load: BulkFuture, Every: 4500 * ms, Count: 14}}},
		Episode{Pause: 8 * second, Moves: []Move{Flood{Via: 1, Load: Delegated, Every: second, Count: 1}}},
	), "")
}
