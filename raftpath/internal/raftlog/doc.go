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
package raftlog
