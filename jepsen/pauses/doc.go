// Package pauses tests the Raft plane alone under pauses of its leader. Each node is
// a process made from the test binary, with a trivial state machine, so that timeouts
// can be far shorter and writes far denser than with whole nodes. Its Path is
// configured as a node's is, and the test attests the entries that a majority has applied.
//
// hashicorp/raft's fast path for heartbeats changes term and state beside the
// main thread (its issue 695): when a leader stands still under load and comes
// back, two nodes may hold different entries at one index. Package raftpath
// hides the fast path. TestLeaderPausesCauseNoDivergence stops the leader with
// SIGSTOP, lets it go on with SIGCONT, and compares every entry that every
// node has applied, and every acknowledged write. The default takes half a
// minute; the soak that a release needs is
//
//	go test -tags e2e ./jepsen/pauses -run TestLeaderPausesCauseNoDivergence -pauses 300 -timeout 30m
//
// That the harness would see a divergence is shown with the fast path exposed,
// which finds one within minutes:
//
//	go test -tags e2e ./jepsen/pauses -run TestWithTheFastPathADivergenceIsFound -control 5m -timeout 10m
//
// Flags: -nodes, -clients (per node), -dir (folder for the nodes' data; memory
// by default, since disks are not the subject here), -v for progress.
//
// A long run (-timeout 0 -pauses 2000) also checks that the limits meant for a Byzantine voter do not stop honest
// voters from electing a leader after hundreds of elections.
package pauses
