// Package bftpath drives package pbft: it gives the engines of one node their
// messages and ticks, keeps the journal of what the node has signed, and
// reports decisions. Transport is a function: the node wires it to package p2p.
//
// # One epoch, one key, one journal
//
// A [Driver] serves the instances of the epoch whose key it holds. The key's
// journal is a file apart from the node's data, so that a rebuilt or restored
// node still knows what it has said. A key whose journal is lost signs nothing
// until the next epoch ([ErrNoJournal]); [Config].Create is for the first use
// of a key only.
//
// # A flush
//
// One goroutine owns the engines. It takes what has come in, drops what cannot
// matter, verifies the rest in one batch, and counts it. The votes that follow,
// of however many instances, are signed as one frame (or as few as hold them)
// and go to the disk with one fdatasync on a second goroutine, while the first
// goes on verifying; only then are they sent. Votes that come up meanwhile
// share the next flush, so one disk write serves more instances as load rises
// and nothing waits when there is none. Every signed vote is stored before it
// is sent, a commit together with the prepared certificate behind it. When a
// write fails, what reached the disk is unknown, and the driver signs no more.
//
// A conflict between known values costs two such writes in sequence on each
// node, prepare and commit: replicas know the digest, so the prepares need not
// wait for the primary's pre-prepare (see package pbft). With
// [Driver.PrepareEarly] the first write, and its messages, overlap the wait for
// the digest to become final.
//
// # The journal
//
// An append-only file rather than a database: a flush is one write and one
// fdatasync, where a bbolt transaction needs two of each (BenchmarkJournal
// compares them). Room ahead is filled with zeros and synced, so that an append
// changes no metadata. Records carry sequence numbers and checksums and start at
// multiples of 64 bytes; a torn last record is dropped, since it was never
// acknowledged, and any other damage is refused ([ErrJournalCorrupt]). When
// finished instances fill it, what still matters is written to a new file that
// replaces it. Proofs of guilt stand in it too, one for each voter of an epoch.
//
// # The steps of an early vote
//
//   - When a voter applies a freeze, it stores and sends its acceptance for view 0, unless its journal holds
//     anything of that instance. It takes the committee from attested state. After a start, it casts no PBFT vote
//     until it has caught up with the attested log.
//   - The engine starts once the freeze is attested and that vote is stored. It restores the vote as after a
//     restart, and gets the votes that have arrived meanwhile. Until then the voter has no lock, sends no commit and
//     runs no timer.
//   - If the attested digest is another one, the early vote stands. If fewer than q voters can still accept the new
//     digest in view 0, that view times out after a second, and the next honest primary proposes it.
//
// Messages and the journal's format do not depend on when a voter prepares, so voters that prepare only after
// attestation can take part.
package bftpath
