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
// the leader lets requests wait (watchlist.go), and [Path.Stale] which entries it
// must not sign (timestamps.go). After a restart it calls [Path.Replay], [Path.Begin] and [Path.Start].
//
// A group with a fixed leader ([Group].Leader) has no contested elections: only a
// reset replaces that leader, which it can ask for itself ([Path.Resign]).
//
// A write waits for one append to Raft's log. Final entries reach the store in
// the background, and the log is cut only behind the store. One function deletes
// entries, and keeps those that this node may have signed (keeper.go).
//
// # How it differs from raft as it comes
//
//   - The transport is our own (wire.go, transport.go): headers come from the
//     authenticated stream, indexes follow from the previous one, no message
//     can change the voters, and a [guard.Guard] sees each one. Raft's fast
//     path for heartbeats stays hidden: it changes term and state beside the
//     main thread, and nodes then disagree about entries (hashicorp/raft
//     issue 695).
//   - A snapshot is only a position (anchor.go, offer.go). A voter that is
//     behind, a joining node and an observer fetch attested state and entries
//     over the sync protocol, beside raft (follow.go).
//   - Raft tells followers of a commit only with the next entry. The leader
//     pushes a notice as it begins to apply (notice.go).
//   - A follower of a fixed leader applies what it has synced, and shows it once it is
//     committed (commits.go).
//   - A linearizable read is confirmed by heartbeats sent after it began
//     (read.go). raft.VerifyLeader also counts answers that were under way
//     before.
//   - A log write that does not return silences the node (watchdog.go):
//     otherwise a leader with a hung disk would keep its place with heartbeats
//     for ever.
//   - A node steps aside before its disk is full (room.go). Raft would end the
//     process where it cannot note a term.
package raftpath
