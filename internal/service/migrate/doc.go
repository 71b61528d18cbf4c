// Package migrate converts a data directory of an older format to the current one when
// its node starts. Format 1 (release 7ac96ee) becomes format 2 (e12b547), and format 2 becomes
// format 3 by gaining checksums, on each node by itself (checksums.go).
//
// The rules of format 1 no longer exist, so none of its log entries may be applied again,
// and every voter has to convert the same state. [Run] therefore proceeds in this order:
//
//  1. It converts keys, state and Raft log into a staging directory and checks the
//     result (convert.go, check.go). The original is only read.
//  2. It compares the result with every other voter's (agree.go). If they differ, or a
//     voter holds entries that it has not applied, it refuses and nothing has changed.
//  3. It commits by renaming the staging directory, and then moves the files into
//     place (install.go). After a crash the next start completes that.
//
// The decision log is copied unchanged. The first entry after the migration logs the hash
// of the converted state, and the voters sign a snapshot there. Joining nodes and
// lagging observers start from that snapshot, because the Raft log before it is gone.
package migrate
