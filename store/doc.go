// Package store keeps one node's data: a flat, ordered key space behind
// [machine.Tx] in one bbolt file, and a folder lock around it.
//
// There are two key spaces. The state is what the log's entries make of it:
// the same on every node at the same entry, and the only thing that travels.
// The local space ([Store.Local]) belongs to this node alone: who it is, and
// the raw entries that it keeps for others.
//
// An entry is first applied in memory ([Store.Stage]), where it can be dropped
// again ([Store.Revoke]). Once it is final ([Store.Finalize]), [Store.Flush]
// writes it together with many others. The file therefore holds nothing that
// has to be undone.
//
// State travels as a canonical stream ([Snapshot.Stream], [Store.Replace]):
// sorted keys and values with lengths, ended by their count and a SHA-256
// over all of it. A bbolt file never travels: a crafted one would be parsed
// before anything about it could be checked.
//
// Every read verifies checksums (package internal/sys/checked), and [Store.Scrub] covers
// what nobody reads. Once damage is found the store refuses everything: see [Store.Damage].
//
// The store also knows how much room the disk has, and keeps a reserve for the
// writes that a node cannot do without ([Store.Room], [Store.Insist]).
//
// All methods are safe for concurrent use. Readers see one moment and never
// wait for a writer; there is one writer at a time.
package store
