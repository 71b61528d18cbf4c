// Package raftpath orders actions: it runs hashicorp/raft over package p2p
// and applies what raft commits to package store.
//
// A [Path] is one node's end. Any node takes actions ([Path.Submit]) and
// forwards them to the leader, who puts many into one entry, stamps it and
// replicates it; the answer comes back once this node has applied it. Any
// node reads what has been decided before the read began ([Path.ReadIndex]).
// The leader proposes an empty entry when the state machine says that time
// alone has something to do.
//
// # Groups
//
// Entries are numbered from 1 across all Raft groups. A [Group] has fixed voters
// and continues the log from a base. With [Config].Provisional an applied entry
// stays in memory until the caller says that it is attested ([Path.Finalize]),
// and the caller starts the next group after a reset or a change of the voters
// ([Path.Begin]), which may revoke entries. [Path.Observe] tells it how long
// the leader lets requests wait (package watch), and [Path.Stale] which entries it
// must not sign. After a restart it calls [Path.Replay], [Path.Begin] and [Path.Start].
//
// A group with a fixed leader ([Group].Leader) has no contested elections: only a
// reset replaces that leader, which it can ask for itself ([Path.Resign]).
//
// A write waits for one append to Raft's log. Final entries reach the store in
// the background, and the log is cut only behind the store. One function deletes
// entries, and keeps those that this node may have signed (package raftlog).
//
// # The parts
//
// Each package under internal/ has one job, and states its invariant in its doc.go. It imports only packages
// that are listed before it.
//
//	wire       the formats, limits and refusals that nodes share
//	tasks      goroutines, and the error that has halted the node
//	peerset    thresholds that f faulty peers cannot reach
//	apply      the state: entries become applied, ordered and final, or are revoked into the tails
//	raftlog    Raft's log on disk, the flush of final entries, and the keeper, which alone deletes
//	dumps      signed snapshots
//	align      bringing the state to the base of a new group
//	transport  Raft's messages, on which package guard rules
//	propose    a leader's queue, and the entries made from it
//	reserve    what a full disk still takes
//	submit     a client's writes and reads, on their way to the leader
//	watch      timing the leader and checking its timestamps
//	catchup    fetching and serving the attested log
//
// A Path connects them (parts.go, view.go), and starts and stops Raft as groups change (group.go, offer.go,
// damage.go, standalone.go). One run of Raft (run.go) checks a leader's entries (incoming.go, intake.go, unpaid.go),
// delivers them (fsm.go, commits.go), and keeps track of who leads (election.go, fixed.go, handover.go).
//
// # From an action to the disk
//
// Package submit takes an action to the leader, where package propose puts it into an entry. Raft syncs that entry
// through package raftlog on each voter, and only then delivers it to fsm.go. Package apply stages it in memory.
// Once it is final, raftlog writes it to the store's file, and may then cut Raft's log behind it.
//
// docs/internals/audit.md lists the files on which durability rests, in the order in which to read them.
//
// # Locks
//
// Locks are taken in this order: the Path's life, the state's Applying, changing and ordering, and the Path's mu.
//
// # How it differs from raft as it comes
//
//   - The transport is our own (package transport): headers come from the
//     authenticated stream, indexes follow from the previous one, no message
//     can change the voters, and a [guard.Guard] sees each one. Raft's fast
//     path for heartbeats stays hidden: it changes term and state beside the
//     main thread, and nodes then disagree about entries (hashicorp/raft
//     issue 695).
//   - A snapshot is only a position (offer.go). A voter that is
//     behind, a joining node and an observer fetch attested state and entries
//     over the sync protocol, beside raft (package catchup).
//   - Raft tells followers of a commit only with the next entry. The leader
//     pushes a notice as it begins to apply (notice.go).
//   - A follower of a fixed leader applies what it has synced, and shows it once it is
//     committed (commits.go).
//   - A linearizable read is confirmed by heartbeats sent after it began
//     (confirm.go). raft.VerifyLeader also counts answers that were under way
//     before.
//   - A log write that does not return silences the node (package raftlog):
//     otherwise a leader with a hung disk would keep its place with heartbeats
//     for ever.
//   - A node steps aside before its disk is full (room.go). Raft would end the
//     process where it cannot note a term.
//
// # The leader's allowance
//
// No quota pays for a malformed entry, or for an action that is malformed, unsigned, repeated, unauthorized, outside
// the time window, over quota or beyond the entry's work. Such an action costs the leader its size, and at least 256
// bytes. An entry with no paid action and no expired deadline costs 2 KiB more. Entries of earlier terms that a
// leader passes on have a separate allowance of 64 MiB. A follower remembers what a leader has used across resets,
// but not across its own restart.
package raftpath
