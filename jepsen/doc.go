// Package jepsen tests real deliberd processes under real faults, on Linux. A
// [Schedule] describes a run, a [Harness] carries it out, and checkers judge what
// the clients and the nodes said. docs/guide/break-a-cluster.md is the guide, and
// docs/internals/testing.md has the details.
//
//	host, network   machines and a switch that can be made to fail
//	cluster         deliberd processes on them, and their operator
//	nemesis         the faults
//	workload        the clients
//	history         what was observed
//	check           what must hold of it
//	report          one HTML file a run
//	mutants         deliberd with one mistake at a time, which the harness must notice
//	pauses          Raft alone under leader pauses, with timeouts too short for a whole node
package jepsen
