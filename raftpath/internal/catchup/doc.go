// Package catchup fetches and serves the attested log, for observers and for voters that Raft leaves behind.
//
// Invariant: with a prover, a node keeps only entries that lead to a signed head, and installs only a signed state
// beyond its own. A server sends only final entries.
package catchup
