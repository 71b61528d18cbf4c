// Package longrun tests that a cluster does not wear out. Four real processes decide with every
// protocol at a steady rate, with retention, backups and occasional faults, and what they use must
// be flat in the second half of the run.
//
//	go test -timeout 0 -v ./internal/testkit/longrun -args -duration 2h
//
// docs/internals/testing.md describes the measures and the flags.
package longrun
