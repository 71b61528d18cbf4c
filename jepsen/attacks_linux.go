package jepsen

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/raftpath"
)

// attackers are the sets of Byzantine voters: the size of the cluster, and their targets.
var attackers = map[string]struct {
	nodes   int
	targets []string
}{
	"leader":   {4, []string{"leader"}},
	"follower": {4, []string{"follower"}},
	"pair":     {7, []string{"leader", "follower"}},
}

// Times of an attack schedule.
const (
	baselineTime = 6 * time.Second  // without a fault
	progressTime = 10 * time.Second // for a newly attested write, with one attacker
)

// AttackSchedule keeps one attack up until the clients have worked for the given time
// under it, at the nodes' default election timeout and with one operator for each voter.
// from is "leader" or "follower" for one voter of four, or "pair" for both among seven.
// A pair's progress bound is longer, and so is its attack, to leave the same time for measuring.
// It refuses with [CodeBadSchedule].
func AttackSchedule(attack, from string, length time.Duration) (Schedule, error) {
	s := DefaultSchedule()
	who, ok := attackers[from]
	if !ok {
		return s, unknown("set of attackers", from)
	}
	if !slices.Contains(nemesis.Attacks(), attack) {
		return s, unknown("attack", attack)
	}
	s.Nodes, s.Operators, s.Election = who.nodes, who.nodes, raftpath.DefaultTiming.Election
	s.Progress, s.Throughput = progressTime, 0.5
	if len(who.targets) > 1 { // each may lead for a whole deadline
		s.Progress = s.waitBound()
		length += s.Progress - progressTime
	}
	s.Duration = baselineTime + length
	s.Workloads = append(s.Workloads, "writes", "writes") // three clients measure the throughput
	for _, target := range who.targets {
		s.Faults = append(s.Faults, nemesis.Fault{At: baselineTime, For: length, Nemesis: attack, Target: target})
	}
	return s, s.Check()
}
