// Package catchup fetches and serves the attested log, for observers and for voters that Raft leaves behind.
//
// Invariant: with a prover, a node keeps only entries that lead to a signed head, and installs only a signed state
// beyond its own. A server sends only final entries.
//
// # Faulty sources
//
// A node applies entries and stores resets while it downloads a snapshot, and ends the download once it no longer
// needs it.
//
// A faulty member could stall a download by sending slowly, so each source has a time budget: 5 s, and 1 s more for
// each MiB of state or entries that it sends. A source that fails is asked last. Because its link may just be slow,
// it gets twice as long each time, up to 16 times as long. A source that has sent false data is not asked again for
// ten times as long as the check took.
//
// A source could also send the true log late, or claim to have no more. A node therefore moves to the next source,
// voters first, once it has lacked a certified head for 1 s while following this one. If more than f voters have
// failed to bring it level, the node is far behind or its link is slow. That time then doubles, up to 64 s, and no
// longer interrupts the download of a snapshot.
//
// Entries from a peer are applied in memory before their head can be checked. If the state machine fails on them,
// even by a panic, the node drops them and asks another peer. It stops only if the entries of more than f voters
// fail. Where a reset can replace the leader, a voter that cannot apply the leader's entries leaves the Raft group
// and follows the attested log.
//
// A leader's offer of a later position in its log restarts a follower's Raft. A follower allows 3 such restarts at
// once, and then one every 10 s.
//
// A node that is asked for the entries up to a new view's base may send 16 MiB, within 1 s. Both bounds double, up
// to 768 MiB and 64 s, but only when more than f nodes have reached them, because one of those is honest. The
// entries can be verified only by applying them, which gets as long again. That time doubles when the same entries
// come again, and is unlimited once more than f nodes have sent them.
package catchup
