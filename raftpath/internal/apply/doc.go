// Package apply applies entries to the store's overlay, and takes each from applied to ordered to final.
//
// Invariant: a final entry is never revoked, and Revoke writes an entry to the tails on disk before it drops it
// from memory. This package deletes nothing from the disk.
//
// Locks are taken in this order: Applying, changing, ordering. The locks of the position and of the list of
// revocable entries come last.
//
// Read state.go, apply.go, final.go, tails.go and fetched.go, in that order.
package apply
