// Package finality is one node's part in making the cluster's log final. It runs
// a [bftpath.Attester] for one voter epoch after the other, keeps the note that
// closed each, tells who waits for a head that it is attested, and makes the
// proofs that go with answers and exports (package proof).
//
// The entry that changes the voters is the last of its epoch. Its note leads
// verifiers to the next voters, so the next epoch is attested only after it.
// Whoever is an epoch behind gets the note by repeating itself to any member.
//
// A voter has a new attestation key for each epoch, if it had time to name one
// before the voters changed; else the one before serves on. Keys that can sign
// nothing any more are deleted.
//
// The latest signed checkpoint and the equivocation proofs are kept in files of the
// data directory, and verified again when they are loaded.
package finality
