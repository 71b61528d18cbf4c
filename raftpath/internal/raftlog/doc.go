// Package raftlog keeps entries on disk, and is the only package that deletes them.
//
// Invariant: an entry that this node may have signed is in Raft's log, in the tails or in the store's file, until
// the final state on disk has reached its number. Keeper.drop enforces that for every deletion.
//
// An append passes the layers in disk.go, and is synced by wal.go or checksums.go before Raft hears of success.
// flush.go later writes the final entry to the store. keeper.go has the rule for deleting, and deletions.go all its
// uses. anchor.go and homes.go say where a log begins. replay.go, recall.go and damage.go recover after a restart
// or a fault.
//
// "The caller holds life" refers to the Path's lock for starting and stopping Raft. It is taken before the state's
// Applying lock.
//
// # What deletes an entry
//
// These are the callers of Keeper.drop, in deletions.go:
//
//   - advanceAnchor and keptLogs, for compaction and erasure: It deletes the beginning of Raft's log. That is safe
//     because the final state on disk has reached its end.
//   - keptLogs, for an elected leader: It deletes the end of Raft's log. That is safe because nothing in it is applied,
//     replayed or committed.
//   - EmptyLog, after a leader's offer and in a migration: It deletes Raft's whole log. That is safe because Raft is
//     stopped, and every applied entry is final and on disk.
//   - replaceHome and dropReplacedHomes, for a new view; EmptyHome, for erasure: It deletes a group's directory. That
//     is safe because its applied entries are final on disk, or in the tails.
//   - DropTails: It deletes tails that do not continue the final state on disk. That is safe because every later base
//     extends that state.
//   - DropRecords, for pruning and erasure: It deletes the raw entries in the store. That is safe because they are
//     final and on disk.
//   - ReplaceState: It deletes the state, for a snapshot. That is safe because that is signed and lies beyond all
//     applied entries; Raft's log and the tails stay.
//   - dropConfigurations, in a migration: It deletes Raft's own entries. That is safe because nobody signs them.
package raftlog
