package jepsen

import (
	"math/rand/v2"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/raftpath"
)

// adversaryRoles are taken in turn by consecutive seeds. Every run keeps four voters.
var adversaryRoles = []struct {
	nemesis, target string
	nodes           int
}{
	{"adversary", "leader", 4}, {"adversary", "follower", 4}, {"adversary-observer", "", 4}, {"adversary-removed", "follower", 5}, {"twins", "leader", 4},
	{"adversary", "leader", 4}, {"adversary", "follower", 4}, {"adversary", "leader", 4}, {"adversary", "follower", 4}, {"twins", "follower", 4},
}

// adversaryLimits bound what one faulty node can make a correct one use.
var adversaryLimits = history.Usage{MemoryMiB: 512, DiskMiB: 256, LogLines: 300}

const (
	adversaryStart = 2 * time.Second  // after the clients have begun
	restartEvery   = 15 * time.Second // the length of a round in the adversary's plan
	restartTakes   = 3 * time.Second  // longer than an election timeout
)

// AdversarySchedule is a run in which one node attacks for the given time. The seed fixes its
// role and its plan. Correct nodes restart meanwhile, since only a node that is behind or has
// no leader sends some requests. It refuses with [CodeBadSchedule].
func AdversarySchedule(seed uint64, length time.Duration) (Schedule, error) {
	s, role := DefaultSchedule(), adversaryRoles[seed%uint64(len(adversaryRoles))]
	s.Seed, s.Nodes, s.Election = seed, role.nodes, raftpath.DefaultTiming.Election
	s.Workloads, s.Clients, s.Think = []string{"writes", "ordered", "resubmit", "deliberatic", "proofs", "writes"}, 6, 200*time.Millisecond
	s.Duration, s.Progress, s.Limits = adversaryStart+length, progressTime, adversaryLimits
	s.Faults = []nemesis.Fault{{At: adversaryStart, For: length, Nemesis: role.nemesis, Target: role.target, Seed: seed}}
	random := rand.New(rand.NewPCG(seed, 3<<32))
	for at := adversaryStart + time.Second; at < min(s.Duration, maxDuration); at += restartEvery {
		if how := []string{"kill", "stop", "kill", ""}[random.IntN(4)]; how != "" {
			s.Faults = append(s.Faults, nemesis.Fault{At: at, For: restartTakes, Nemesis: how, Target: "correct"})
		}
	}
	return s, s.Check()
}
