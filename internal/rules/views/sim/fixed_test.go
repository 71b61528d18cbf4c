package sim

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/pbft/sim"
)

// writeUntil has clients write four times a second.
func (r *run) writeUntil(end int) {
	r.settle = end
	for when := 1; when < end; when += second / 4 {
		r.writeAt(when)
	}
}

// longestPause measures the longest time in which nothing new is final at an honest node.
func (r *run) longestPause(longest *int) {
	served, since := r.served, 0
	for when := range r.settle {
		r.at(when, func() {
			if r.served != served {
				served, since = r.served, r.Now
			}
			*longest = max(*longest, r.Now-since)
		})
	}
}

// appliedStays fails if an entry that a node has applied is not attested in the end.
func (r *run) appliedStays(t *testing.T) {
	t.Helper()
	for _, e := range r.entries {
		if !r.attested.extends(e) {
			t.Fatalf("entry %s was revoked", e)
		}
	}
}

func TestACrashedLeaderStopsWritesForLessThanFourSeconds(t *testing.T) {
	t.Parallel()
	for seed := range 2 * tick {
		for _, down := range [][]int{{0}, {0, 1}} {
			longest := 0
			r := scenario(t, cluster(1+3*len(down), ""), seed, func(r *run) {
				r.writeUntil(10 * second)
				r.longestPause(&longest)
				for _, seat := range down {
					r.at(2*second+seed, func() { r.crash(r.nodes[seat], r.settle) })
				}
			})
			if longest >= 4*second || r.resets != 1 || !slices.Contains(r.grounds, views.Silent) {
				t.Errorf("%v down: a pause of %s, and %d resets on the grounds %v", down, duration(longest), r.resets, r.grounds)
			}
		}
	}
}

func TestARollingRestartRevokesNothing(t *testing.T) {
	t.Parallel()
	for seed := range tick {
		r := scenario(t, cluster(4, ""), seed, func(r *run) {
			r.writeUntil(22 * second)
			for seat, p := range r.nodes {
				r.at(second+seed+seat*5*second, func() { r.restart(p, 2*second) })
			}
		})
		r.appliedStays(t)
		if r.resets != 4 || slices.Contains(r.grounds, views.Silent) {
			t.Errorf("%d resets on the grounds %v", r.resets, r.grounds)
		}
	}
}

func TestAnUpgradeUnderLoadFixesTheLeaderAndRevokesNothing(t *testing.T) {
	t.Parallel()
	for seed := range tick {
		r := scenario(t, cluster(4, ""), seed, func(r *run) {
			r.upgrade = 8
			r.writeUntil(15 * second)
		})
		r.appliedStays(t)
		if r.resets != 1 || !r.nodes[2].fixed {
			t.Errorf("%d resets on the grounds %v; fixed: %t", r.resets, r.grounds, r.nodes[2].fixed)
		}
	}
}

func TestAnEpochWhoseFirstVoterIsDownBeginsWithAReset(t *testing.T) {
	t.Parallel()
	longest := 0
	r := scenario(t, cluster(4, ""), 0, func(r *run) {
		joining := r.addNode()
		joining.dies = true
		r.handOver(1, append([]*node{joining}, r.nodes[1:4]...))
		r.writeUntil(10 * second)
		r.longestPause(&longest)
	})
	if r.resets != 1 || longest > 4*second {
		t.Errorf("%d resets, and a pause of %s", r.resets, duration(longest))
	}
}

func TestAllVotersRestartWithAndWithoutTheLeader(t *testing.T) {
	t.Parallel()
	for resets, leaderDown := range []int{0, 8 * second} {
		r := scenario(t, cluster(4, ""), 0, func(r *run) {
			r.writeUntil(10 * second)
			r.at(second, r.crashAll)
			r.at(second, func() { r.crash(r.nodes[0], leaderDown) })
		})
		if r.resets != resets {
			t.Errorf("%d resets with the leader down for %s", r.resets, duration(leaderDown))
		}
	}
}

func TestThreeOfFiveVotersOrderWithoutTheFixedLeaderAndLoseNothingWhenItReturns(t *testing.T) {
	t.Parallel()
	for seed := range tick {
		r := scenario(t, cluster(5, ""), seed, func(r *run) {
			r.writeUntil(25 * second)
			r.at(second+seed, func() {
				r.crash(r.nodes[0], 10*second)
				r.crash(r.nodes[1], 20*second)
			})
			r.at(10*second, func() {
				if p := r.nodes[4]; p.tip.writes < len(r.writes)-2 {
					t.Errorf("%d of %d writes are ordered", p.tip.writes, len(r.writes))
				}
			})
		})
		r.appliedStays(t)
		if !r.nodes[4].fixed {
			t.Error("Raft still elects")
		}
	}
}

func TestByzantineFollowersNeitherUnseatAFixedLeaderNorCauseElections(t *testing.T) {
	t.Parallel()
	for _, p := range []sim.Plan{cluster(4, sim.Spammer, 1), cluster(5, sim.Silent, 1), cluster(7, sim.Spammer, 1, 2)} {
		r := scenario(t, p, 0, func(r *run) {
			r.underLoad(load{}, 30*second, second)
			r.usurps, r.resigning = 1000, true
		})
		if r.resets > 0 || r.groups[0].leader != r.nodes[0] {
			t.Errorf("%d resets, and %s leads", r.resets, r.groups[0].leader)
		}
	}
}
