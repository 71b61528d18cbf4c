//go:build byzantine

package virtual

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
)

func TestRemovingOneOfTwoLiarsLeavesEveryStateAlone(t *testing.T) {
	plan := planOf(7, []int{5, 6}, Episode{Pause: 2 * second, Moves: Moves{
		Falsify{Kinds: []attest.Kind{attest.Dump}, To: []int{0, 1, 2, 3, 4}},
	}, Faults: []Timed{{4 * second, Removal{Whom: 6}}}})
	plan.ShortLog = true
	play(t, plan, "")
}

func TestAVoterIsReplacedInOneEpoch(t *testing.T) {
	for name, c := range map[string]struct {
		Replacement
		byzantine []int
		moves     Moves
	}{
		"a live leader":   {Replacement: Replacement{Whom: 0}},
		"a dead leader":   {Replacement: Replacement{Whom: 0, Down: 20 * second}},
		"a live follower": {Replacement: Replacement{Whom: 2}},
		"a Byzantine leader": {Replacement{Whom: 0}, leader, Moves{
			Withhold{Kinds: []attest.Kind{attest.Seen, attest.Final}, From: followers, For: Forever},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			plan := planOf(4, c.byzantine, Episode{Pause: 4 * second, Moves: c.moves, Faults: []Timed{{second, c.Replacement}}})
			plan.Spares = 1
			bubble.Test(t, func(t *testing.T, network *memnet.Network) {
				result := Run(t, network, plan)
				want(t, plan, result, "")
				if !slices.Contains(result.States, "epoch 2 4 1") {
					t.Errorf("the run has reached only %q", result.States)
				}
			})
		})
	}
}

// Each follower in turn is sent to the sync stream: one that runs, one without its state, and a new one.
func TestAFoundersFirstKeyFoolsNoNode(t *testing.T) {
	plan := planOf(4, leader, Episode{Lead: true, Length: 20 * second, Moves: Moves{
		Twin{},
		Rebuff{Whom: followers, Code: p2p.CodeRemoved},
		Offer{To: followers, Ahead: 1, Pause: second},
	}, Faults: []Timed{
		{8 * second, LostState{3}},
		{12 * second, Join{membership.RoleObserver}},
	}})
	plan.Grown, plan.ShortLog, plan.Spares = true, true, 1
	play(t, plan, "")
}

func TestAFoundersFirstKeyFoolsNoClient(t *testing.T) {
	plan := planOf(4, leader, Episode{Pause: 8 * second, Length: 10 * second, Moves: Moves{Twin{}}})
	plan.Grown = true
	play(t, plan, "")
}

// Two voters stop, and only one of them hears a third stop.
func TestAVoterThatHasPromisedAloneDoesNotRunAhead(t *testing.T) {
	play(t, planOf(4, leader, Episode{Length: 14 * second, Moves: Moves{
		Starve{Protocol: p2p.Forward, Whom: []int{2, 3}},
		Pad{Every: second},
		Echo{To: []int{3}},
	}}), "")
}

func TestALeaderCannotStarveReads(t *testing.T) {
	play(t, planOf(4, leader, Episode{Length: 14 * second, Moves: Moves{
		Starve{Protocol: p2p.Forward, Whom: []int{2, 3}},
		Pad{Every: 2 * second},
	}}), "")
}

func TestALeaderCannotRefuseReads(t *testing.T) {
	play(t, planOf(4, leader, Episode{Length: 14 * second, Moves: Moves{Rebuff{Whom: []int{3}, Code: machine.CodeMalformed}}}), "")
}

// Two voters answer questions and sign nothing, as slow ones would.
func TestAReadWaitsForItsCallersOwnOrderedWrite(t *testing.T) {
	plan := planOf(4, []int{2, 3}, Episode{Moves: Moves{
		Withhold{Kinds: []attest.Kind{attest.Seen, attest.Final}, From: []int{0, 1}, For: Forever},
		Lie{To: []int{0, 1}, Content: true},
		HoldReset{From: []int{0, 1}, For: Forever},
	}, Faults: []Timed{{second, sabotage(func(r *run) {
		v := r.voters[1]
		kind, body := observation("")
		_, err := r.submit(api.WithFinality(r.ctx, api.Ordered), v, r.sign(v.agent, kind, body))
		r.must(err)
		var all sync.WaitGroup
		for _, who := range []*principal{v.agent, v.operator} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(r.ctx, patience+second)
				defer cancel()
				_, err := v.running.Load().Query(ctx, string(membership.QueryGenesis), who.id, []byte(`{}`), false)
				if (err != nil) != (who == v.agent) {
					r.t.Errorf("the read of %s ends with %v; only the writer must wait", who.id, err)
				}
			})
		}
		all.Wait()
	})}}})
	plan.only = Agreement // more than f voters are faulty
	play(t, plan, "")
}

func TestALeaderCannotFreezeDeadlines(t *testing.T) {
	play(t, planOf(4, leader, Episode{Moves: Moves{
		Fork{To: followers, Every: 400 * ms, Generation: 1, Noop: true},
	}, Faults: []Timed{{-second, Round{Window: 2 * second}}}}), "")
}

func TestALeaderThatRelaysCannotStopTheTimers(t *testing.T) {
	plan := planOf(4, leader, Episode{Lead: true, Pause: 4 * second, Moves: Moves{
		Stutter{To: []int{3}, For: 1600 * ms, Between: 1900 * ms},
		Refuse{Whose: followers, Code: api.CodeUnknown},
		Lie{To: followers, Content: true, Mute: true},
		Pad{Every: second},
	}})
	plan.Unlinked = []int{2, 3}
	play(t, plan, "")
}

func TestAClusterDecidesAContestedRoundDuringAnUpgradeAndAJoin(t *testing.T) {
	plan := planOf(4, nil, Episode{Pause: 8 * second, Faults: []Timed{
		{0, Round{Window: 2 * second, Contested: true}},
		{0, Upgrade{}},
		{second, Join{membership.RoleVoter}},
		{2 * second, FullDisk{Whom: 1, For: 2 * second}},
	}})
	plan.Outdated, plan.Spares = true, 1
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		result := Run(t, network, plan)
		want(t, plan, result, "")
		if !slices.Contains(result.States, "verdict") || !slices.Contains(result.States, "epoch 2 5 1") {
			t.Errorf("the run has reached only %q", result.States)
		}
	})
}

// Release 0.5.0 could have all voters set their states aside as an epoch began. This is the way back of recovery.md.
func TestVotersThatHaveAllSetTheirStatesAsideGetThemBack(t *testing.T) {
	play(t, planOf(5, nil, Episode{Pause: 4 * second, Faults: []Timed{{second, sabotage(func(r *run) {
		voters := r.voters[:4]
		each := func(f func(v *voter)) {
			var all sync.WaitGroup
			for _, v := range voters {
				all.Go(func() { f(v) })
			}
			all.Wait()
		}
		Restart{Whom: 0}.strike(r) // after this reset, Raft's log does not begin at the genesis
		r.pass(2 * second)
		for _, v := range voters {
			defer r.health.impair(v)()
		}
		Removal{Whom: 4}.strike(r)
		r.await(time.Minute, ms, func() bool {
			return !slices.ContainsFunc(voters, func(v *voter) bool { return v.running.Load().Parts().Finality.Voters().Epoch() < 2 })
		})
		each(func(v *voter) {
			v.running.Load().Parts().Store.MarkDamaged(errors.New("the voters have signed another state"))
		})
		r.must(r.stop(r.voters[4]))
		time.Sleep(10 * second)
		each(func(v *voter) {
			if seq, _ := v.running.Load().Parts().Path.Applied(); seq != 0 {
				r.t.Errorf("%v has got %d entries by itself", v, seq)
			}
			r.must(r.stop(v))
		})
		each(func(v *voter) {
			kept, err := os.ReadFile(filepath.Join(v.drive.dir, "state.damaged.db"))
			r.must(errors.Join(err, os.WriteFile(filepath.Join(v.drive.dir, "state.db"), kept, 0o600), r.start(v)))
			for end := time.Now().Add(time.Minute); v.running.Load().Parts().Repairing && time.Now().Before(end); {
				time.Sleep(step)
			}
		})
	})}}}), "")
}
