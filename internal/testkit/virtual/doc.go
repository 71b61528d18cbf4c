// Package virtual runs clusters of whole nodes in virtual time, under seeded faults and a seeded
// adversary, and checks the cluster's promises after every step. It needs the build tag byzantine.
//
// A [Plan] says what happens: [Generate] makes one from a seed, and a directed test writes one
// out. [Run] plays it. A seed fixes the plan, the keys and the distribution of delays, but not how
// goroutines interleave, so a failure prints its trace. The command in the directory seeds runs
// ranges of seeds, and the mutants that they must find. See docs/internals/testing.md.
//
// Each voter has its own operator, and each honest one an agent that writes through it. The agents call their node
// directly, without HTTP. A bbolt commit is atomic and durable at once, and no write is torn. On a full disk, the
// state file can still grow.
//
// # Plans
//
// A plan has faults, and the moves of f Byzantine voters.
//
//   - Faults are power cuts that lose unsynced writes, restarts, links that break in one or both directions, slow disks
//     and links, clock steps, and the removal of a voter.
//   - Moves are legal, and combine freely. A Byzantine voter withholds statements and starts, lies in its status,
//     delays or starves one protocol for some peers, or vanishes. As leader it refuses, delays, repeats and bundles
//     actions, pads the log, chooses timestamps, offers a log, and shuts out a follower. Its operator's principals
//     flood nodes with actions that are expensive, invalid or from the future.
//
// The search draws from a cluster's whole life. A run can grow from one voter, need a relay, and have joins, an
// observer, an upgrade, contested rounds, full disks and a lost state. Byzantine voters also sign false hashes, fork
// the log, refuse any request and stall what they relay. They keep their keys of every epoch, and a founder serves
// peers and clients from a copy of its first disk. Any move can depend on the honest voters' statuses. About a quarter
// of the plans have many short episodes with one or two moves, so that no move hides another's effect.
//
// The search keeps each plan that reaches a new log message, kind of status or length of wait, and varies those with
// the rarest ones. It also changes the episodes with the longest waits, one value at a time. -out saves the failing and
// the slowest plans as JSON, and the test's flag -plan plays one. testdata has the slowest plans and those that find
// the mutants, and .ci/extended virtual plays them.
//
// # Checkers
//
// These are checked every 25 ms:
//
//   - agreement: All voters attest one log, and a response names its action's entry.
//   - durability: Every attested entry is among the synced bytes of f+1 honest voters.
//   - timeliness: An honest agent's action meets the shorter bound. The checker lets the deadline double only for a
//     generation that an honest voter may have failed to lead or to start.
//   - timestamps: An attested entry is at most 5 s ahead of an honest clock, and was at most 5 s + T old when an honest
//     voter first applied it. It also meets its bound when it is attested.
//   - reads, deadlines: A default read includes all that was attested before it. Reads and the state's deadlines meet
//     their bounds.
//   - generations: No honest voter is the first to give up a generation that fewer than f+1 honest voters have
//     promised. The bound rests on that.
//   - proofs: In a grown cluster, each verifying mode of the Go client and an auditor with a trust file accept only the
//     attested log. The SDKs cannot run in virtual time, and check the same rule on shared vectors.
//   - state: No honest node disputes or repairs a state that no fault has touched.
//   - once: An action runs once, and its sender pays once.
//   - blame: No honest voter is cut off or convicted. None is replaced as leader, unless it or more than f voters were
//     faulty within the last 2D + R, or a Byzantine leader has kept the last epoch's end from it.
//   - attestation, recovery: The log never continues without signatures. No honest node stops, and each serves a write
//     again after the faults.
//
// Time counts toward a bound while at most f voters are Byzantine or faulty. After its fault, a voter counts as faulty
// until it has reconnected and caught up, but for at most 3 s.
//
// # Commands
//
//	go run ./internal/testkit/virtual/seeds 1-200         # any seeds; -trace also shows what happens in those that pass
//	go run ./internal/testkit/virtual/seeds -search 10m 7 # search over plans for 10 CPU minutes; also with -mutants
//	go test -tags byzantine ./internal/testkit/virtual    # directed plans, and a control for each checker
package virtual
