// Package dumps keeps the signed snapshots from which other nodes catch up.
//
// Invariant: a dump is a copy of final state, so deleting one loses no entry. Applying never waits for a dump.
package dumps
