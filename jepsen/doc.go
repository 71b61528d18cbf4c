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
//
// # The generated adversary
//
// Its plan consists of rounds of 15 or 30 seconds, each with at most one episode for each protocol that the node serves.
// An episode has an operator, victims, a direction (streams that the node opens, serves, or both), a share of the frames,
// a size and a rate. It may open up to 250 more streams to each victim, and send recorded or invented frames on them.
//
// In half of the rounds the attacker also lies in every response and withholds its signatures, so that one stalled correct
// node is an outage. In the others it proposes invented entries while it leads. In place of a frame, an operator sends:
//
//	drop, delay         nothing; the frame, up to 6 s late
//	repeat, flood       2 copies; 100 copies
//	replay              an earlier frame of the protocol, its own or a peer's
//	truncate, inflate   a part of it; the frame with up to 8 MiB added to one field or to its end
//	announce            the frame behind a false length
//	change              the frame with one field changed; votes, statements, reports and starts are signed again
//	stall               the beginning of a large frame, and then at most a byte a second
//	endless             plausible frames, for as long as the peer takes them
//	any                 the result of another of these for each frame
//
// The operators, in internal/sys/adversary, know no message. A protocol's dialect tells them how to decode its frames and
// how to invent well-formed ones. A protocol without a dialect is attacked too, as bytes or JSON. The protocol "log" stands
// for the entries that a leader proposes, so that Raft's log stays consistent.
package jepsen
