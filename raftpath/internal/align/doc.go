// Package align brings a node's state to the base of a new Raft group.
//
// Invariant: when Align succeeds, the state contains the base, and every entry that the node has applied or revoked
// is final or on disk. Fetched entries stay applied only if they lead to the base.
//
// The caller holds life, the Path's lock for starting and stopping Raft, and Raft is stopped.
package align
