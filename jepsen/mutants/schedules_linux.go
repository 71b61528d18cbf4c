package main

import (
	"cmp"
	"time"

	"github.com/deliberd/deliberd/jepsen"
)

// schedules are those that a mutant's check can name.
var schedules = map[string]string{
	"registers":    `workloads: [acp, agora], clients: 8, duration: 2s`,
	"resubmission": `workloads: [resubmit], clients: 3, duration: 1s`,
	"log":          `workloads: [queue, proofs], clients: 16, duration: 3s`,
	"rounds":       `workloads: [deliberatic, coalition], clients: 4, duration: 3s`,
	"isolation": `workloads: [stale-read, deliberatic, coalition, coalition], clients: 12, duration: 6s,
		faults: [{at: 2s, for: 4s, nemesis: isolate, target: leader}]`,
	// Three voters, so that Raft elects: under a fixed leader these pauses expose no stale read.
	// A stale read must win a race when the leader resumes, so there are many pauses and many readers.
	"pauses": `nodes: 3, workloads: [stale-read], clients: 24, duration: 24s,
		faults: [{at: 0s, for: 2s, nemesis: pause, target: leader}, {at: 3s, for: 2s, nemesis: pause, target: leader},
			{at: 6s, for: 2s, nemesis: pause, target: leader}, {at: 9s, for: 2s, nemesis: pause, target: leader},
			{at: 12s, for: 2s, nemesis: pause, target: leader}, {at: 15s, for: 2s, nemesis: pause, target: leader},
			{at: 18s, for: 2s, nemesis: pause, target: leader}, {at: 21s, for: 2s, nemesis: pause, target: leader}]`,
	"split":     `workloads: [acp], clients: 1, duration: 4s, faults: [{at: 1s, for: 3s, nemesis: minority}]`,
	"restart":   `workloads: [acp], clients: 4, duration: 2s, faults: [{at: 1s, for: 500ms, nemesis: kill}]`,
	"power-cut": `workloads: [proofs], clients: 4, duration: 10s, faults: [{at: 3s, for: 200ms, nemesis: power-cut-all}]`,
	// cut-pbft also cuts attestations, so clients cannot play a round once two nodes are cut off.
	// The targets delay both cuts until a round is about to freeze.
	"frozen-restart": `workloads: [deliberatic], clients: 6, duration: 4s,
		faults: [{at: 0s, for: 4s, nemesis: cut-pbft, target: primary}, {at: 0s, for: 4s, nemesis: cut-pbft, target: next-primary},
			{at: 3500ms, for: 1s, nemesis: kill-all}]`,
	"equivocation": `workloads: [deliberatic], clients: 3, duration: 4s, faults: [{at: 0s, for: 3s, nemesis: equivocate}]`,
	"junk":         `workloads: [acp], clients: 2, duration: 3s, faults: [{at: 0s, for: 2s, nemesis: junk-entries, target: leader}]`,
	"fork":         `workloads: [writes], clients: 16, duration: 4s, faults: [{at: 1s, for: 3s, nemesis: fork, target: leader}]`,
	// Under seed 236, the generated adversary signs nothing and serves endless frames to a node that catches up.
	"endless-sync": `workloads: [writes], clients: 4, duration: 26s, election: 2s, progress: 10s,
		faults: [{at: 2s, for: 24s, nemesis: adversary, target: follower, seed: 236}, {at: 3s, for: 1s, nemesis: stop, target: correct},
			{at: 7s, for: 1s, nemesis: stop, target: correct}, {at: 11s, for: 1s, nemesis: stop, target: correct}]`,
	// Under seed 261, the generated adversary orders entries of 1 MiB that nobody has signed, without end.
	// The limit is below the usual one, which that attack does not always reach in 30 s.
	"unsigned-entries": `workloads: [writes], clients: 2, duration: 32s, election: 2s, progress: 10s, limits: {disk_mib: 192},
		faults: [{at: 2s, for: 30s, nemesis: adversary, target: leader, seed: 261}]`,
	"quiet-log": `workloads: [writes], clients: 2, duration: 4s, limits: {log_lines: 40}`,
	"idle-leader": `workloads: [writes], clients: 2, duration: 12s, progress: 10s,
		faults: [{at: 1s, for: 11s, nemesis: idle-leader, target: leader}]`,
	"slow-leader": `workloads: [writes], clients: 2, duration: 18s, election: 2s, progress: 10s, throughput: 0.25,
		faults: [{at: 4s, for: 14s, nemesis: slow-leader, target: leader}]`,
}

// adversary is the schedule whose nth run is seed n of the generated adversary, with its usual limits.
// Nothing tells it of the mutant, so it gets seedsPerRun times as many runs.
const (
	adversary   = "adversary"
	seedsPerRun = 20
)

// scheduleOf is a schedule for its nth run. Each run is longer than the one before by
// half of the first, so that a slow machine gets as far as a fast one in the end.
func scheduleOf(name string, run int) (jepsen.Schedule, error) {
	if name == adversary {
		return jepsen.AdversarySchedule(uint64(run), 30*time.Second)
	}
	s, err := jepsen.ParseSchedule([]byte("{think: 20ms, recovery: 10s, " + schedules[name] + "}"))
	stretch := func(d time.Duration) time.Duration { return d * time.Duration(run+1) / 2 }
	s.Seed, s.Duration, s.Recovery = uint64(run), stretch(s.Duration), stretch(s.Recovery)
	for i := range s.Faults {
		f := &s.Faults[i]
		f.Seed, f.At, f.For = cmp.Or(f.Seed, s.Seed), stretch(f.At), stretch(f.For)
	}
	return s, err
}
